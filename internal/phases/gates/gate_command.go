package gates

import "slices"

const OwnCommand = "own-command"

var ownCommandGate = availability(OwnCommand, "MIG148", "The operator's own command lets the batch be restarted.",
	"Your own command holds the next restart.", judgeOwnCommand)

// judgeOwnCommand holds a batch back for reasons that only the operator knows. Anything
// but a clear yes or no is unknown.
func judgeOwnCommand(l *look) {
	l.todo = "It is gates.command of migrations.yaml that says so. Remove the cause that it names; the roll then goes on by itself."
	said, ok := use(l, "what gates.command says", l.v.Snapshot.Own)
	switch {
	case !l.needStep() || !ok:
	case !slices.Equal(said.Batch, l.v.Step.Batch):
		l.unsure("gates.command was not asked about %s yet", idList(l.v.Step.Batch))
	case said.Exit == 0:
		l.pass("it exited 0: %s", said.Said)
	case said.Exit == 1:
		l.bad("nodes "+idList(said.Batch), "it exited 1: %s", said.Said)
	default:
		l.unsure("it exited %d, which is neither yes (0) nor no (1): %s", said.Exit, said.Said)
	}
}
