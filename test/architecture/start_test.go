package architecture

import "testing"

// A start command reaches a node only through SendStart, which applies the guard.
func TestStart_HasOnePathThroughTheGuard(t *testing.T) {
	checkUses(t, []useRule{
		{"StartPermit{}", "", in("internal/", "phases/emptied.go permitByReplicas", "phases/gates/emptied.go ControllerStart",
			"recovery/steps/start.go start")},
		{"gates.ControllerStart", "", in("internal/", "engine/execute/drill.go giveStart", "phases/emptied.go PermitStart")},
		{"phases.PermitStart", "", in(orchestratePackage, "act.go spawn")},
		// Manual starts are guarded in the decision, so whatever replaces its actions guards them again.
		{"x.askFor", orchestratePackage, in(orchestratePackage, "act.go act")},
		{" WithoutUnsafeStarts()", "", in("internal/phases/", "decide.go Decide")},
		{"phases.WithoutUnsafeStarts", "", in(orchestratePackage, "act.go onlyStarts")},
		// startControllers and byHand only show the command to an operator.
		{"Commands.Start", executePackage, in(executePackage, "drill.go giveStart", "drill.go startControllers", "person.go byHand")},
		{"Commands.Start", nodectlPackage, nil},
		{"Commands.Start", stepsPackage, in(stepsPackage, "start.go start")},
		{"nodectl.SendStart", "", append(in(executePackage, "drill.go giveStart", "node.go start"), stepsPackage+"start.go start")},
		{" SendStart()", "", in(nodectlPackage, "command.go AwaitStart")},
		{" checkData()", nodectlPackage, in(nodectlPackage, "start_guard.go SendStart")},
		{" guardStart()", "", in(nodectlPackage, "start_guard.go checkData")},
		// A new caller must not pass a start command. Send refuses one.
		{"nodectl.Run", "", append(in(executePackage, "archive.go archive", "archive.go archiveContents", "archive.go probeMkdir",
			"install.go preserveProperties", "install.go removePermissions", "reboot.go disable", "reboot.go enable",
			"restrict.go restrictMetadataLog", "restrict.go restrictProperties"), stepsPackage+"steps.go run")},
		{" Run()", nodectlPackage, in(nodectlPackage, "command.go runOrLose", "ownership.go Chown",
			"start_guard.go SendStart", "start_guard.go resetsFailedUnit")},
		{" runOrLose()", "", in(nodectlPackage, "command.go Send", "disrupt.go SendStop")},
	})
}
