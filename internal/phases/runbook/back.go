package runbook

import (
	"fmt"

	"migrator/internal/base/cmdline"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// lookBack are gates that only a way back has, and those that close a phase.
func (w *writer) lookBack(gate string, _ plan.Step) ([]look, bool) {
	t := w.tools
	switch gate {
	case gates.Drained:
		return []look{{t.quorum("--status"), "note the current HighWatermark"}, {t.zkGet("/migration"), "kraft_metadata_offset is at or past the noted HighWatermark"}}, true
	case gates.NoKRaftBroker:
		return []look{{t.zk("ls", "/brokers/ids"), "lists every running broker. **Do not continue if one is missing,** because it is in KRaft mode. " + gates.StrandedImpact}}, true
	case gates.StoresAgree:
		return []look{{t.zk("ls", "/brokers/topics"), "exactly the topics in topics-before.txt"},
			{t.zk("get", "/brokers/topics/TOPIC/partitions/0/state"), "for the most recently changed topics, leader, leader_epoch and isr match partitions-before.txt"}}, true
	case gates.Follows:
		return w.lines(w.of(cluster.Broker), "Recorded new (ZK|KRaft) controller", "the last line on every broker says ZK and names the broker that holds /controller; a broker that logs neither has never followed a KRaft controller"), true
	case gates.NoZKCommits:
		return []look{{w.tools.zk("ls", "-R", "/consumers"), "no offset znode, or `stat` shows an mtime of more than an hour ago for each. KRaft brokers reject such commits"}}, true
	case gates.SoakWhole:
		return []look{{want: fmt.Sprintf("the required soak of %s in dual-write has completed, with no gap in monitoring", w.in.Migration.Soak(cluster.DualWrite))}}, true
	case gates.DrillPassed:
		return []look{{want: fmt.Sprintf("every configured drill (%v) was run, and metadata writes resumed within %s", w.in.Migration.Drill.Kinds, w.in.Migration.Drill.MaxUnavailable)}}, true
	case gates.WayBack:
		return []look{{t.zkGet("/controller_epoch"), "the znode exists and is writable, so a revert is possible until the last moment"}}, true
	default:
		return nil, false
	}
}

func (w *writer) sameTopics() []look {
	return []look{{w.tools.topics("--list"), "the topic list, for comparison"}, {w.tools.zk("ls", "/brokers/topics"), "the same topics"},
		{w.tools.topics("--describe"), "partitions, replicas, ISRs and leaders; for the most recently changed topics, compare them with `get /brokers/topics/TOPIC/partitions/N/state`"}}
}

// aroundBack is what a step of a way back needs said before its actions.
func (w *writer) aroundBack(s plan.Step) {
	switch s.Kind {
	case plan.Drain:
		w.para("Dual write is asynchronous: changes that have not reached ZooKeeper are lost when the controllers stop. Do not create, delete or change topics, configs, ACLs or users from now until the step `follow` is done.")
		w.para("Skip the checks of this step only if Kafka has not completed the metadata migration: /controller names a broker, or /migration has no offset and the controllers are in PRE_MIGRATION.")
	case plan.StopControllers:
		w.para("Note LeaderId and LeaderEpoch now; you need the epoch later. Stop the active controller last: if LeaderId is not the controller that is stopped separately below, change the order. No controller may be running when the znodes are deleted, because it would claim /controller again.")
		w.code(w.tools.quorum("--status"))
	case plan.Compare:
		w.para("After the last controller stops, the cluster has no controller. Work quickly, but do not skip the comparison. If a committed change is missing in ZooKeeper, move the log directories back, start the controllers, wait for dual write, and repeat from `drain`.")
		w.para("If you skipped `drain`, read /controller and /migration again, because the metadata migration may have completed since. Skip the comparison only if /controller names a broker or /migration still has no offset.")
	case plan.Follow:
		w.para("A broker that is stopped before it follows the new controller hangs in controlled shutdown. Wait until all brokers follow it, which can take a minute. The period without a controller ends when a metadata write is accepted:")
		w.code(w.tools.writeMetadata(w.topic()))
	}
}

// znodes is what gives /controller back, by hand.
func (w *writer) znodes() {
	w.para("**Do this quickly**, in one ZooKeeper shell session. Until you finish, there is no controller, so leader elections and metadata changes are stopped.")
	w.code(cmdline.New("zookeeper-shell.sh %v", w.tools.zookeeper).String())
	w.para("Run these four commands and save their output:")
	w.code("get -s /controller_epoch", "get -s /controller", "get -s /migration", "get /brokers/topics/TOPIC/partitions/0/state")
	w.para("The largest epoch in use is the maximum of these values: the LeaderEpoch that you noted before the controllers stopped, kraftControllerEpoch in /controller, kraft_controller_epoch in /migration, and controller_epoch in any partition state. %s", w.epochsThen())
	w.para("1. **Only if /controller_epoch + 1 is less than the largest epoch in use**, raise it to that epoch. Otherwise, leader elections are rejected although the cluster looks healthy (KAFKA-20488). Never lower it.")
	w.code("set /controller_epoch LARGEST_EPOCH")
	w.para("2. Only if /controller has a kraftControllerEpoch other than -1 (do not delete a /controller that a broker holds):")
	w.code("delete /controller")
	w.para("3. If /migration exists, delete it. A leftover /migration would make a later migration delete every topic:")
	w.code("delete /migration")
	w.para("4. If the metadata migration was still on hold:")
	w.code("delete " + cluster.HoldZnode)
	w.para("5. When a broker is the controller again, list /config/users, and delete each child named migrator-guard-*.")
	w.para("Afterward, a partition's ISR may be stuck, or it may have no leader although its brokers are running. In that case, the brokers know a partition epoch that is higher than the znode's version and reject the new controller's updates (`already at a newer partition epoch`). Restart the broker that is next to lead the partition.")
	w.para("If /controller has a KRaft epoch afterward, a controller was started: stop it and repeat this step.")
}

// epochsThen is what was known as the page was made: a help, never the answer.
func (w *writer) epochsThen() string {
	s := w.in.Snapshot
	zk, ok := s.ZKEpoch.Get()
	if !ok || !zk.Present {
		return "(/controller_epoch was unknown when this runbook was generated.)"
	}
	largest, seen := int64(0), false
	note := func(epoch int64) { largest, seen = max(largest, epoch), true }
	if h, ok := s.Holder.Get(); ok && h.KRaftEpoch != nil {
		note(int64(*h.KRaftEpoch))
	}
	if m, ok := s.Migration.Get(); ok && m.ControllerEpoch != nil {
		note(int64(*m.ControllerEpoch))
	}
	if l, ok := s.Log.Get(); ok {
		note(int64(l.Epoch))
	}
	if topics, ok := s.ZKTopics.Get(); ok {
		for _, t := range topics.Topics {
			for _, p := range t.Partitions {
				if p.HasState {
					note(int64(p.ControllerEpoch))
				}
			}
		}
	}
	if !seen {
		return fmt.Sprintf("(When this runbook was generated, /controller_epoch was %d and the largest epoch was unknown.)", zk.Value)
	}
	verdict := "so no change was needed"
	if int64(zk.Value)+1 < largest {
		verdict = "so it would have had to be raised"
	}
	return fmt.Sprintf("(When this runbook was generated, /controller_epoch was %d and the largest epoch was %d, %s. Every election since then has changed both.)", zk.Value, largest, verdict)
}
