package gates

import (
	"maps"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
)

// ScramLoaded detects a broker that has dropped all credentials of a mechanism although ScramReplay
// passed, for example because a user was deleted while the broker was starting.
const ScramLoaded = "scram-loaded"

var scramLoadedGate = aboutBatch("broker", permanent(availability(ScramLoaded, "MIG198", "The restarted brokers have loaded the SCRAM credentials of the metadata log.",
	"is missing SCRAM credentials.", judgeScramLoaded, Running, NoControllerFault, Restarted, CaughtUp)))

// scramSampleSize is per mechanism. The defect drops a whole mechanism, so a few users show it.
const scramSampleSize = 5

// ScramSample returns the users that ScramLoaded checks: the first of each mechanism by name.
func ScramSample(image kraftlog.Image) []string {
	byMechanism := map[string][]string{}
	for entity, credentials := range image.Carried {
		if entity.Kind != kraftlog.Scram {
			continue
		}
		for mechanism := range credentials {
			first := byMechanism[mechanism]
			if at, _ := slices.BinarySearch(first, entity.Name); at < scramSampleSize {
				byMechanism[mechanism] = slices.Insert(first, at, entity.Name)[:min(len(first)+1, scramSampleSize)]
			}
		}
	}
	users := slices.Concat(slices.Collect(maps.Values(byMechanism))...)
	slices.Sort(users)
	return slices.Compact(users)
}

func judgeScramLoaded(l *look) {
	l.todo = l.scramAdvice(nil)
	lg, ok := use(l, "metadata log", l.v.Snapshot.Log)
	if !l.needStep() || !ok {
		return
	}
	sample := ScramSample(lg.Image)
	for _, n := range l.batch() {
		if n.Role == cluster.Broker && len(sample) > 0 {
			l.compareScram(n, sample, lg.Image)
		}
	}
	l.pass("the sampled SCRAM credentials are present")
}

func (l *look) compareScram(n cluster.Node, sample []string, image kraftlog.Image) {
	loaded, ok := use(l, n.Name()+"'s SCRAM credentials", l.v.Snapshot.Scram[n.ID])
	if !ok {
		return
	}
	missing := map[string][]string{}
	for _, user := range sample {
		mechanisms, asked := loaded[user]
		if !asked {
			l.unsure("the SCRAM credentials of a new user on %s", n.Name())
			continue
		}
		for mechanism := range image.Carried[kraftlog.Entity{Kind: kraftlog.Scram, Name: user}] {
			if !slices.Contains(mechanisms, mechanism) {
				missing[mechanism] = append(missing[mechanism], sanitize.Line(user))
			}
		}
	}
	for _, mechanism := range slices.Sorted(maps.Keys(missing)) {
		l.bad(n.Name(), "%s has no %s credential for %s", n.Name(), mechanism, listed(missing[mechanism], ", "))
	}
	lost := len(missing) > 0
	maps.DeleteFunc(missing, func(mechanism string, _ []string) bool { return image.Scram.Guarded(mechanism) })
	if lost && len(missing) == 0 {
		l.restart = &n.ID
		l.todo = advice{"The broker rejects these logins, because it replayed the deletion of a credential before the users migrator-guard-* existed.",
			"Restart the broker with its current configuration."}
	}
	var deleted []string
	for credential, write := range image.Scram.Last {
		if write.Deleted && len(missing[credential.Mechanism]) > 0 {
			deleted = append(deleted, sanitize.Line(credential.User))
		}
	}
	if len(deleted) > 0 {
		l.todo = l.scramAdvice(slices.Compact(slices.Sorted(slices.Values(deleted))))
	}
}

func (l *look) scramAdvice(deleted []string) advice {
	users := ""
	if len(deleted) > 0 {
		users = " (users: " + listed(deleted, ", ") + ")"
	}
	return advice{"The broker rejects these logins. Kafka can drop all credentials of a mechanism when it replays the deletion of one.",
		"First create each deleted credential again with a random password" + users + ". Then restart the broker with " + cmdline.For(l.migration(), "migrator node restart --node ID").Code() + "."}
}
