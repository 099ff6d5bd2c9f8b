package gates

import "slices"

const OwnCommand = "own-command"

var ownCommandGate = availability(OwnCommand, "MIG148", "gates.command allows the restart of the batch.",
	"gates.command is blocking the next restart.", judgeOwnCommand)

// judgeOwnCommand holds a batch back for reasons that only the operator knows. Anything
// but a clear yes or no is unknown.
func judgeOwnCommand(l *look) {
	l.todo = advice{"The command in gates.command of migrations.yaml rejected the restart.",
		"Fix the cause that it reports, and the rolling restart continues automatically."}
	said, ok := use(l, "the result of gates.command", l.v.Snapshot.Own)
	switch {
	case !l.needStep() || !ok:
	case !slices.Equal(said.Batch, l.v.Step.Batch):
		l.unsure("gates.command has not run for %s yet", idList(l.v.Step.Batch))
	case said.Exit == 0:
		l.pass("exit code 0: %s", said.Said)
	case said.Exit == 1:
		l.bad("nodes "+idList(said.Batch), "exit code 1: %s", said.Said)
	default:
		l.unsure("exit code %d, which means neither allow (0) nor block (1): %s", said.Exit, said.Said)
	}
}
