package gates

import "slices"

const OwnCommand = "own-command"

var ownCommandGate = availability(OwnCommand, "MIG148", "gates.command allows the restart of the batch.",
	"gates.command is blocking the next restart.", judgeOwnCommand)

// judgeOwnCommand lets gates.command block a batch for site-specific reasons. Any exit code other
// than 0 or 1 makes the verdict unknown.
func judgeOwnCommand(l *look) {
	l.todo = advice{"The command in gates.command of migrations.yaml rejected the restart.",
		"Fix the cause that it reports, and the rolling restart continues automatically."}
	result, ok := use(l, "the result of gates.command", l.v.Snapshot.Own)
	switch {
	case !l.needStep() || !ok:
	case !slices.Equal(result.Batch, l.v.Step.Batch):
		l.unsure("gates.command has not run for %s yet", idList(l.v.Step.Batch))
	case result.Exit == 0:
		l.pass("exit code 0: %s", result.Said)
	case result.Exit == 1:
		l.bad("nodes "+idList(result.Batch), "exit code 1: %s", result.Said)
	default:
		l.unsure("exit code %d, which means neither allow (0) nor block (1): %s", result.Exit, result.Said)
	}
}
