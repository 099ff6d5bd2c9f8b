package quorum

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/kraftlog"
)

// ToDo is what a person does next, in order. which is how commands name the cluster,
// empty where only addresses are known; m has the nodes' commands, if any.
func (h Health) ToDo(which string, m config.Migration) []string {
	run := func(verb string, more ...string) string {
		text := "`" + strings.Join(append([]string{"migrator quorum", verb, cmp.Or(which, "NAME")}, more...), " ") + "`"
		if which == "" {
			text += " (it needs a migrations.yaml: `migrator quorum --help` shows a short one)"
		}
		return text
	}
	const hold = "Do not restart a broker, and do not edit the list of voters: that can wipe every topic."
	const replace = " New machines go under `controllers` in migrations.yaml, in place of the lost ones and best with their ids."
	switch h.Verdict {
	case Healthy:
		if h.CanBeDynamic {
			return []string{"Nothing is needed. To replace controllers without restarts in future: " + run("return", "--dynamic") + "."}
		}
		return []string{}
	case Degraded:
		var todo []string
		if stuck := h.voters(func(c Controller) bool { return !c.Alive && !gone(c) }); len(stuck) > 0 {
			todo = append(todo, "Read the log of "+called(stuck)+", and check the network to the leader.")
		}
		if outside := h.outsiders(); len(outside) > 0 {
			todo = append(todo, "Do not start "+called(outside)+" yourself: an old log and an old list can make a second quorum.")
		}
		return slices.Concat(todo, h.starts(m), []string{"For a controller that is new, lost its disk or cannot vote, once its machine is up: " + run("return") + "." + replace})
	case Wedged:
		return slices.Concat([]string{"Never force this quorum: its majority is not lost. " + hold,
			"Check the network, DNS and certificates between the controllers, their disks, and whether a process is paused. It heals by itself when the cause is gone."}, h.starts(m),
			[]string{"If nothing shows, restart the controllers one at a time, the leader last. Stop one that was started on an empty disk, and ask again.",
				"With metadata.max.idle.interval.ms=0 an idle quorum looks like this too."})
	case TwoLeaders:
		return []string{"Change no topic or setting now.", "If controllers came back after a recovery: " + run("return") + " stops them and lists what only they hold.",
			"Otherwise check that all addresses are of one cluster, and compare the logs with `migrator quorum inspect`."}
	case HistoryCut:
		return []string{"Start or restart no controller and no broker: it would cut its " + kraftlog.Folder + " to fit, and that may be the last copy of the topics. `migrator quorum inspect` shows what each holds.",
			"To get them back, stop all controllers. Then " + run("status") + " leads on.",
			"Only if the cluster was built anew on purpose: move that folder away on the nodes that have the old one."}
	case Unknown:
		return []string{"Check the addresses, and the login (--login, or `quorum` in migrations.yaml). Without a leader only super.users get an answer.",
			"Ask again from a broker's machine; with --controllers, name --brokers as witnesses. Recover nothing on this evidence."}
	case Stopped:
		return slices.Concat([]string{hold}, h.starts(m), []string{"Only if they can never run again: " + run("recover", "--lost", strings.ReplaceAll(names(h.voters(gone)), " ", "")) + "."})
	}
	todo := []string{hold}
	if h.Verdict != Lost {
		mayHaveLogs := h.voters(func(c Controller) bool { return gone(c) && c.Disk != NoLog })
		todo = append(todo, "First try to bring back "+called(mayHaveLogs)+": power, network, a full disk. With their disks the quorum goes on by itself, and nothing is lost.")
	}
	price := "It loses nothing: the survivors hold every committed record."
	if h.Recovery == MayLose {
		price = "It may lose the last changes, if they reached no survivor and no broker."
	}
	return append(todo, "If they are gone for good: "+run("recover")+" shows a plan and changes nothing yet. "+price+replace)
}

// starts say how each voter is started that may still have its log.
func (h Health) starts(m config.Migration) []string {
	var todo []string
	for _, c := range h.voters(func(c Controller) bool { return !c.Alive && gone(c) && c.Disk != NoLog }) {
		text := "See that the disk of controller " + c.Name() + " has room, and start it"
		if n, ok := m.Node(c.ID); ok && len(n.Commands.Start) > 0 {
			text += fmt.Sprintf(" (`%s` on %s)", strings.Join(n.Commands.Start, " "), n.Host)
		}
		todo = append(todo, text+".")
	}
	return todo
}

// State says what was found of a controller.
func (c Controller) State() string {
	text := map[Reach]string{Silent: "no connection", Refused: "connection refused", Hung: "takes connections and does not answer",
		Denied: "does not answer our question", Answers: "answers, does not lead", Unasked: "not asked"}[c.Reach]
	switch {
	case c.Answer.IsLeader:
		text = "leads"
	case c.Alive && c.Lag != nil && c.Reach == Answers:
		text = fmt.Sprintf("follows, lag %d", *c.Lag)
	case c.Alive && c.Lag != nil:
		text += ", but fetches from the leader"
	case c.Voter && !c.Alive && c.Reach == Answers:
		text = "answers, does not follow the leader"
	}
	if !c.Voter && c.ID != NoID {
		text += "; no voter"
	}
	text += map[Disk]string{Runs: "; its process exists", HasLog: "; its log is there"}[c.Disk]
	if c.Evidence != "" {
		text += " (" + c.Evidence + ")"
	}
	return text
}
