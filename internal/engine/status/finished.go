package status

import (
	"fmt"
	"strings"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
)

// afterFinish says what is wrong now before it says that the migration is finished:
// nobody else may be looking, and a quorum without majority lets clients go on.
func afterFinish(in Input) (headline, next string) {
	headline, next = "finished: the cluster runs without ZooKeeper", "ZooKeeper can be stopped; keep the evidence"
	if retired(in) {
		next = "ZooKeeper is off; keep the evidence"
	}
	if !in.Seen {
		return headline, next
	}
	var wrong, todo []string
	answering, controllers := 0, len(in.Inventory.Controllers)
	for _, n := range in.Config.Nodes {
		what := trouble(in, n)
		if what != "" {
			wrong, todo = append(wrong, fmt.Sprintf("%s on %s %s", n.Name(), n.Host, what)), append(todo, remedy(n))
		}
		if what == "" && n.Role == cluster.Controller {
			answering++
		}
	}
	leader, led := in.leader.Get()
	switch {
	case led && len(leader.Voters) > 0 && len(leader.Voters) < controllers:
		wrong = append([]string{fmt.Sprintf("only %d of %d controllers are voters", len(leader.Voters), controllers)}, wrong...)
		// After a recovery, a lost controller that is simply started may form a second quorum.
		todo = []string{"start no controller yourself: `migrator quorum status " + in.Name + "`"}
	case controllers > 0 && 2*answering <= controllers:
		wrong = append([]string{fmt.Sprintf("the metadata quorum has no majority (%d of %d controllers answer): no topic can be created and no leader elected", answering, controllers)}, wrong...)
		todo = append([]string{"first ask `migrator quorum status " + in.Name + "`"}, todo...)
	case answering == controllers && !led:
		wrong = append([]string{"no controller leads: no topic can be created and no leader elected"}, wrong...)
		todo = append(todo, "read the controllers' logs")
	}
	if len(wrong) == 0 {
		return headline, next
	}
	return strings.Join(wrong, "; ") + ". The migration is " + headline, strings.Join(todo, "; ")
}

// trouble is empty for a node that answers, and for one of which too little is known.
func trouble(in Input, n config.Node) string {
	running, known := in.Snapshot.Running[n.ID].Get()
	answers := in.Snapshot.API[n.ID].Known()
	if n.Role == cluster.Controller {
		answers = in.Snapshot.Quorum[n.ID].Known()
	}
	switch {
	case answers:
		return ""
	case known && !running:
		return "is down"
	case known:
		return "runs and does not answer"
	default:
		return "does not answer"
	}
}

// remedy is how a node comes back, now and after the next reboot.
func remedy(n config.Node) string {
	text := "start " + n.Name()
	if len(n.Commands.Start) > 0 {
		text += fmt.Sprintf(" (`%s` on %s)", strings.Join(n.Commands.Start, " "), n.Host)
	}
	enable := n.Commands.Enable
	if m, ok := n.Manager(); ok && len(enable) == 0 {
		enable = m.Enable()
	}
	if len(enable) > 0 {
		text += fmt.Sprintf(" and let it come back after a reboot (`%s`)", strings.Join(enable, " "))
	}
	return text
}
