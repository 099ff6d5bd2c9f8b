package status

import (
	"fmt"
	"strings"

	"migrator/internal/base/shellquote"
	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
)

// afterFinish says what is wrong now before it says that the migration is finished:
// nobody else may be looking, and a quorum without majority lets clients go on.
func afterFinish(in Input) (headline, next string) {
	headline, next = "finished: the cluster runs without ZooKeeper", "you can stop ZooKeeper; keep the evidence report"
	if retired(in) {
		next = "ZooKeeper is stopped; keep the evidence report"
	}
	if len(in.Config.Pods()) > 0 {
		next = "before the next helm upgrade, apply the values from `migrator export " + in.Name + " --format helm`; then " + next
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
		todo = []string{"do not start a controller manually; run `migrator quorum status " + in.Name + "`"}
	case controllers > 0 && 2*answering <= controllers:
		wrong = append([]string{fmt.Sprintf("the controller quorum has no majority (%d of %d controllers are reachable): topic creation and leader elections have stopped", answering, controllers)}, wrong...)
		todo = append([]string{"first run `migrator quorum status " + in.Name + "`"}, todo...)
	case answering == controllers && !led:
		wrong = append([]string{"there is no active controller: topic creation and leader elections have stopped"}, wrong...)
		todo = append(todo, "check the controllers' server logs")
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
		return "is running but does not respond"
	default:
		return "is unreachable"
	}
}

// remedy is how a node comes back, now and after the next reboot.
func remedy(n config.Node) string {
	text := "start " + n.Name()
	if len(n.Commands.Start) > 0 {
		text += fmt.Sprintf(" (`%s` on %s)", shellquote.Join(n.Commands.Start), n.Host)
	}
	enable := n.Commands.Enable
	if m, ok := n.Manager(); ok && len(enable) == 0 {
		enable = m.Enable()
	}
	if len(enable) > 0 {
		text += fmt.Sprintf(" and enable it at boot (`%s`)", shellquote.Join(enable))
	}
	return text
}
