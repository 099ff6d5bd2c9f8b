package quorum

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/config"
	"migrator/internal/kafka/kraftlog"
)

const (
	holdStill   = "Do not restart a broker, and do not edit the voter list: that can delete every topic."
	newMachines = " List new hosts under `controllers` in migrations.yaml in place of the lost ones, preferably with the same IDs."
)

// adviser writes the advice for one cluster.
type adviser struct {
	Health
	which   string
	cluster config.Migration
}

// ToDo is what the operator does next, in order. which is how commands name the cluster,
// empty where only addresses are known; m has the nodes' commands, if any.
func (h Health) ToDo(which string, m config.Migration) []string {
	a := adviser{h, which, m}
	switch h.Verdict {
	case Healthy:
		if h.CanBeDynamic && len(h.Blockers) == 0 {
			return []string{"No action is needed. To replace controllers without restarts in the future, run " + a.command("rejoin", "--dynamic") + "."}
		}
		return []string{}
	case Degraded:
		return a.degraded()
	case Wedged:
		return a.wedged()
	case TwoLeaders:
		return []string{"Do not change topics or configs now.", "If controllers came back after a recovery, " + a.command("rejoin") + " stops them and lists the changes that only they hold.",
			"Otherwise check that all addresses belong to one cluster, and compare the metadata logs with `migrator quorum inspect`."}
	case HistoryCut:
		return []string{"Do not start or restart any controller or broker: it would truncate its " + kraftlog.Folder + ", which may be the last copy of the topics. `migrator quorum inspect` shows what each copy holds.",
			"To get the topics back, stop all controllers. Then run " + a.command("status") + " for the next step.",
			"Only if the cluster was rebuilt on purpose: move that directory aside on the nodes that have the old one."}
	case Unknown:
		return slices.Concat(a.findings(h.voters(anyone)), []string{"Check the addresses and the credentials (--command-config, or `quorum` in migrations.yaml). Without a leader, controllers answer only principals in super.users.",
			"Try again from a broker's host. With --controllers, add --brokers to check whether brokers still receive metadata. Do not start a recovery on this evidence alone."})
	case Stopped:
		return slices.Concat([]string{holdStill}, a.perController(h.voters(gone)),
			a.plan("Only if they can never run again: "+a.command("recover", "--lost", strings.ReplaceAll(names(h.voters(gone)), " ", ""))+"."))
	}
	return a.majorityGone()
}

func (a adviser) command(verb string, more ...string) string {
	text := "`" + strings.Join(append([]string{"migrator quorum", verb, cmp.Or(a.which, "NAME")}, more...), " ") + "`"
	if a.which == "" {
		text += " (it needs a migrations.yaml: `migrator quorum --help` shows a short one)"
	}
	return text
}

// plan offers a command that changes nodes, unless that command would be refused.
func (a adviser) plan(offer string) []string {
	if len(a.Blockers) > 0 {
		// Those of controllers that do not follow have been named already.
		todo := slices.DeleteFunc(slices.Clone(a.blockers), func(b Blocker) bool {
			return slices.ContainsFunc(a.Controllers, func(c Controller) bool {
				return (!c.Alive || a.Verdict == Wedged) && c.Assessment != nil && c.Assessment.Remedy != "" && c.ID == b.Node && c.Assessment.Problem == b.Problem
			})
		})
		return append(BlockerTexts(todo), "No plan can be made until this is corrected. Then run "+a.command("status")+" again.")
	}
	if len(a.cluster.Nodes) > 0 && !a.cluster.QuorumOnly {
		return []string{offer, "Stop `migrator serve` before you approve that plan, because both restart nodes. Start it again when the plan has finished and every controller follows the leader."}
	}
	return []string{offer}
}

func (a adviser) degraded() []string {
	missing, outside := a.voters(absent), a.outsiders()
	todo := a.perController(missing)
	if unexplained := a.voters(func(c Controller) bool { return !c.Alive && !gone(c) && !c.explained() }); len(unexplained) > 0 {
		todo = append(todo, "No cause was found for "+called(unexplained)+". Read the server log, and check the network to the leader.")
	}
	if len(outside) > 0 {
		todo = append(todo, "Do not start "+called(outside)+" yourself: an old metadata log and an old voter list can form a second quorum.")
		if down := slices.DeleteFunc(slices.Clone(outside), func(c Controller) bool { return !c.uninspected() }); len(down) > 0 {
			todo = append(todo, a.boot(down)...)
		}
	}
	for _, c := range a.misadvertised() {
		todo = append(todo, fmt.Sprintf("Set advertised.listeners of controller %s to an address that all nodes can reach, such as LISTENER_NAME://%s, and restart it while all other voters follow the leader. Do not restart brokers before that.", c.Name(), c.Address))
	}
	if straying := Straying(a.Brokers); len(straying) > 0 && len(a.misadvertised()) == 0 {
		todo = append(todo, "Read the server log of broker "+fmt.Sprint(straying[0].ID)+". From its host, check the leader's address"+a.leaderAddress()+
			", and that its controller.quorum.voters or controller.quorum.bootstrap.servers names the current controllers. Do not restart brokers before you know the cause: they may not come back.")
		for _, c := range a.voters(func(c Controller) bool {
			return c.Answer.IsLeader && c.Advertised != "" && !strings.EqualFold(c.Advertised, c.Address)
		}) {
			todo = append(todo, fmt.Sprintf("The leader advertises %s instead of %s. If brokers cannot reach that address, set advertised.listeners on the controllers and restart them one at a time.", c.Advertised, c.Address))
		}
	}
	switch {
	case len(missing) == 1 && len(outside) == 0:
		todo = append(todo, a.plan(a.replaceOne(missing[0]))...)
	case len(missing) > 0 || len(outside) > 0 || a.Headroom == 0:
		todo = append(todo, a.plan("To add controllers that are new, have lost their disks or cannot vote, run "+a.command("rejoin")+" once their hosts are up."+newMachines)...)
	}
	return todo
}

func (a adviser) replaceOne(c Controller) string {
	when := "Only if controller " + c.Name() + " cannot be repaired, replace it: "
	if c.unfit() && c.Assessment.NeedsRebuild() {
		when = "Replace controller " + c.Name() + ": "
	}
	id := c.Name()
	if c.ID == NoID {
		id = "ID"
	}
	return when + a.command("replace", "--node", id) + ". For a new host, first update its entry in migrations.yaml; for a new ID, add --with NEWID."
}

func (a adviser) leaderAddress() string {
	for _, c := range a.Controllers {
		if c.Answer.IsLeader {
			return " (" + cmp.Or(c.Advertised, c.Address) + ")"
		}
	}
	return ""
}

func (a adviser) wedged() []string {
	todo := slices.Concat([]string{"Never force this quorum: its majority is not lost. " + holdStill}, a.perController(a.voters(anyone)))
	if len(a.voters(func(c Controller) bool { return !gone(c) && c.explained() })) > 0 {
		return append(todo, "Then run "+a.command("status")+" again.")
	}
	todo = append(todo, "No cause was found on the running controllers. Read their server logs. Check the network, DNS and certificates between them, their disks, and whether a process is paused.")
	if len(a.Blockers) == 0 && len(a.voters(func(c Controller) bool { return !gone(c) && (c.Assessment == nil || !c.Assessment.MayStart()) })) == 0 {
		todo = append(todo, "If you find no cause, restart the running controllers one at a time, the leader last.")
	} else {
		todo = append(todo, "Stop a controller that was started on an empty disk. Restart a controller only after "+a.command("status")+" has inspected its host.")
	}
	return append(todo, "With metadata.max.idle.interval.ms=0, an idle quorum looks like this too.")
}

func (a adviser) majorityGone() []string {
	todo := []string{holdStill}
	if unseen := a.voters(func(c Controller) bool { return gone(c) && c.uninspected() }); len(unseen) > 0 && a.Verdict != Lost {
		todo = append(todo, "First try to bring back "+called(unseen)+": check power, network and disk space. With their original disks, the quorum resumes and nothing is lost.")
	}
	price := "It loses nothing: the survivors hold every committed metadata record."
	if a.Recovery == MayLose {
		price = "It may lose the latest metadata changes, if they reached no survivor and no broker."
	}
	return slices.Concat(todo, a.perController(a.voters(gone)),
		a.plan("If they are permanently lost, "+a.command("recover")+" shows a plan and changes nothing yet. "+price+newMachines))
}

// perController says what is wrong with each controller. It is the only place that advises starting one.
func (a adviser) perController(some []Controller) []string {
	todo := a.findings(some)
	var unseen []Controller
	for _, c := range some {
		switch {
		case !gone(c):
		case c.uninspected():
			unseen = append(unseen, c)
		case c.Assessment.MayStart() && c.Cause == nil && a.Verdict != Lost:
			text := "Start controller " + c.Name()
			if n, ok := a.cluster.Node(c.ID); ok && len(n.Commands.Start) > 0 {
				text += fmt.Sprintf(" (`%s` on %s)", strings.Join(n.Commands.Start, " "), n.Host)
			}
			todo = append(todo, text+": its metadata log and configuration were checked.")
		}
	}
	if len(unseen) > 0 {
		todo = append(todo, "The disk and configuration of "+called(unseen)+" could not be checked. Starting a controller is safe only with its original disk and voter list, and if no recovery has run since it stopped. "+
			a.command("status")+" checks this once it reaches the host.")
		todo = append(todo, a.boot(unseen)...)
	}
	return todo
}

// findings name what the assessment and the server log have found.
func (a adviser) findings(some []Controller) []string {
	var todo []string
	for _, c := range some {
		var text string
		switch {
		case c.unfit() && gone(c):
			text = fmt.Sprintf("Do not start controller %s: %s. %s", c.Name(), c.Assessment.Reason, c.Assessment.Remedy)
		case c.unfit() && c.Assessment.NeedsRebuild() && a.Verdict == Wedged:
			text = fmt.Sprintf("Stop controller %s: %s.", c.Name(), c.Assessment.Reason)
		case c.unfit():
			text = fmt.Sprintf("Do not restart controller %s as it is: %s. %s", c.Name(), c.Assessment.Reason, c.Assessment.Remedy)
		case c.Cause != nil && gone(c):
			text = fmt.Sprintf("Controller %s exited because %s. %s", c.Name(), c.Cause.Summary, c.Cause.Remedy)
			if c.Cause.Kind != "truncation" {
				text += " Then start it again."
			}
		case c.Cause != nil:
			text = fmt.Sprintf("Controller %s reports that %s. %s", c.Name(), c.Cause.Summary, c.Cause.Remedy)
		case c.LogUnread != "":
			text = fmt.Sprintf("The server log of controller %s was not read: %s.", c.Name(), c.LogUnread)
		default:
			continue
		}
		if text = strings.TrimSpace(text); c.Cause != nil {
			text += fmt.Sprintf(" Kafka logged %q (%s).", c.Cause.Quote, strings.TrimSuffix(c.Cause.Source+", "+c.Cause.Time, ", "))
		}
		todo = append(todo, text)
	}
	return todo
}

// boot says how to power on hosts without starting their controllers, once for hosts that are alike.
func (a adviser) boot(some []Controller) []string {
	var texts []string
	alike := map[string][]Controller{}
	for _, c := range some {
		n, _ := a.cluster.Node(c.ID)
		text := BootAdvice(n)
		if alike[text] = append(alike[text], c); len(alike[text]) == 1 {
			texts = append(texts, text)
		}
	}
	for i, text := range texts {
		texts[i] = "Powering on a host may start its controller. To prevent that for " + called(alike[text]) + ", " + text
	}
	return texts
}

func (c Controller) uninspected() bool {
	return c.Assessment == nil || c.Assessment.Problem == NotInspected
}
func (c Controller) unfit() bool     { return !c.uninspected() && !c.Assessment.MayStart() }
func (c Controller) explained() bool { return c.unfit() || c.Cause != nil }

// State says what was found of a controller.
func (c Controller) State() string {
	text := map[Reach]string{Silent: "no connection", Refused: "connection refused", Hung: "accepts connections but does not respond",
		Denied: "rejected the DescribeQuorum request", Answers: "responds, is not the leader", Unasked: "not queried"}[c.Reach]
	switch {
	case c.Answer.IsLeader:
		text = "leader"
	case c.Alive && c.Lag != nil && c.Reach == Answers:
		text = fmt.Sprintf("follows, lag %d", *c.Lag)
	case c.Alive && c.Lag != nil:
		text += ", but fetches from the leader"
	case c.Voter && !c.Alive && c.Reach == Answers:
		text = "responds, does not follow the leader"
	}
	if !c.Voter && c.ID != NoID {
		text += "; not a voter"
	}
	text += map[Disk]string{Runs: "; its process is running", HasLog: "; its metadata log is present"}[c.Disk]
	if c.AddressProblem != "" {
		text += "; advertises " + c.Advertised + ", which " + c.AddressProblem
	}
	if c.Evidence != "" {
		text += " (" + c.Evidence + ")"
	}
	return text
}
