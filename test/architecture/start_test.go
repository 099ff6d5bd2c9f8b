package architecture

import "testing"

// A start command reaches a node only through sendStart, which applies the guard.
func TestStart_HasOnePathThroughTheGuard(t *testing.T) {
	in := func(dir string, functions ...string) []string {
		for i := range functions {
			functions[i] = dir + functions[i]
		}
		return functions
	}
	checkUses(t, []useRule{
		{"StartPermit{}", "", in("internal/", "engine/execute/quorum_start.go start", "phases/emptied.go permitByReplicas", "phases/gates/emptied.go ControllerStart")},
		{"gates.ControllerStart", "", in("internal/", "engine/execute/drill.go giveStart", "phases/emptied.go PermitStart")},
		{"phases.PermitStart", "", in(orchestratePackage, "act.go spawn")},
		// Manual starts are guarded in the decision, so whatever replaces its actions guards them again.
		{"x.askFor", orchestratePackage, in(orchestratePackage, "act.go act")},
		{" WithoutUnsafeStarts()", "", in("internal/phases/", "decide.go Decide")},
		{"phases.WithoutUnsafeStarts", "", in(orchestratePackage, "act.go onlyStarts")},
		// startControllers and byHand only show the command to an operator.
		{"Commands.Start", "internal/engine/execute/", in(executePackage, "drill.go giveStart", "drill.go startControllers", "person.go byHand", "quorum_start.go start")},
		{" sendStart()", "", in(executePackage, "command.go obeyed", "drill.go giveStart", "node.go start", "quorum_start.go start")},
		{" checkData()", executePackage, in(executePackage, "start_guard.go sendStart")},
		{" guardStart()", "", in(executePackage, "start_guard.go checkData")},
		// A new caller must not pass a start command. given refuses one.
		{" command()", executePackage, in(executePackage, "archive.go archive", "archive.go archiveContents", "archive.go probeMkdir", "command.go given", "disrupt.go sendStop",
			"install.go preserveProperties", "ownership.go chownPath", "quorum.go run", "reboot.go disable", "reboot.go enable", "start_guard.go resetsFailedUnit", "start_guard.go sendStart")},
	})
}
