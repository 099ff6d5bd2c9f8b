package gates

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

// parityToDo is what to do about differences between the two stores.
func parityToDo(migration string) advice {
	return advice{"While ZooKeeper and the KRaft metadata log differ, a revert would lose the changes that are missing in ZooKeeper.",
		"Compare the named entities on both sides. " +
			"If dual write is working, restart the active controller with " + cmdline.For(migration, "migrator node restart --node ID").Code() + ": its successor compares everything (KAFKA-15010) and writes the missing changes to ZooKeeper. " +
			"To tolerate a difference in a config, credential or ACL, override the gate: " + cmdline.For(migration, "migrator gate override --gate parity --reason TEXT").Code() + "."}
}

// Comparison is what both stores say about everything that the copy carries
// and dual write keeps.
type Comparison struct {
	Counts []Count
	// Topics and Settings are the differences, each with what both sides say, and
	// no secret. Those in Topics are of topics and their partitions.
	Topics, Settings []string
	// Pending are differences in what changed during the scan, or had not reached ZooKeeper before it.
	Pending []Pending

	found []difference // Topics, Settings and Pending
	// head is the offset of the metadata log, and reached is the one in ZooKeeper before the scan.
	head, reached int64
	epoch         int32 // of the active controller

	inFlight inFlight
	zk, log  kraftlog.Settings
}

// Differences are all of them.
func (c Comparison) Differences() []string { return append(slices.Clone(c.Topics), c.Settings...) }

// Count is how many of one thing were compared.
type Count struct {
	What   string `json:"what"`
	Number int    `json:"number"`
}

// Counted says what was compared.
func (c Comparison) Counted() string {
	parts := make([]string, 0, len(c.Counts))
	for _, n := range c.Counts {
		parts = append(parts, fmt.Sprintf("%d %s", n.Number, n.What))
	}
	return strings.Join(parts, ", ")
}

// Compare takes a scan of ZooKeeper and what the metadata log held at about the
// same moment. Settings that could not be read are not compared: who asks
// looks whether they are known. The canary's topic is left out of configs,
// since its own writes change it all the time; gate metadata-write follows them.
// before is the comparison of the scan before, or zero: it tells what is under way.
func Compare(zk facts.ZKTopics, log kraftlog.Image, deleting []string, canary string, before Comparison) Comparison {
	out := Comparison{Counts: []Count{{"topics", len(log.Topics)}}, inFlight: inFlightOf(zk, log), head: log.Offset}
	if zk.Offset != nil {
		out.reached = *zk.Offset
	}
	out.compareTopics(zk, log.Topics, deleting)
	inZK, ok := zk.Settings.Get()
	if !ok {
		return out
	}
	own := kraftlog.Entity{Kind: kraftlog.TopicConfig, Name: canary}
	inLog, numbers := log.Settings(), map[kraftlog.Kind]int{}
	out.zk, out.log = inZK, inLog
	for of, settings := range inLog {
		if of != own {
			numbers[of.Kind] += len(settings)
		}
	}
	for _, kind := range kraftlog.Kinds() {
		out.Counts = append(out.Counts, Count{counted(kind), numbers[kind]})
	}
	for _, of := range differing(inZK, inLog) {
		// Topics themselves are compared above; configs that outlived their topic are not copied.
		if _, exists := log.Topics[of.Name]; of.Kind == kraftlog.TopicConfig && !exists || of == own {
			continue
		}
		var parents []kraftlog.Subject
		if of.Kind == kraftlog.TopicConfig {
			parents = append(parents, kraftlog.TopicSubject(of.Name)) // a deletion removes the configs without a record
		}
		for _, d := range out.settingDifferences(of, before) {
			if len(inLog[of]) == 0 {
				d.staleQuota = zk.ClientQuotas[of]
			}
			d.onlyInLog = d.onlyInLog && !mayBeDeletedByTool(of, zk)
			out.triage(d, parents...)
		}
	}
	out.compareProducerIDs(zk, log)
	out.compareTokens(zk, log)
	return out
}

// mayBeDeletedByTool reports whether a missing value counts as a direct change: a failover would bring
// back a short retention or a revoked ACL. Kafka itself can drop all SCRAM credentials from ZooKeeper,
// and a topic that it has failed to write there has no configs.
func mayBeDeletedByTool(of kraftlog.Entity, zk facts.ZKTopics) bool {
	_, hasZnode := zk.Topics[of.Name]
	return of.Kind != kraftlog.Scram && (of.Kind != kraftlog.TopicConfig || hasZnode)
}

// said is what a store says of one setting.
type said struct {
	value string
	ok    bool
}

func saying(s kraftlog.Settings, of kraftlog.Entity, key string) said {
	value, ok := s[of][key]
	return said{value, ok}
}

// underWay: somebody who writes a setting again and again would make the stores
// differ at every scan. What changed in the log since the last one, and in
// ZooKeeper follows or agreed until then, is no difference yet.
func (c Comparison) underWay(of kraftlog.Entity, key string, before Comparison) bool {
	if before.log == nil || c.inFlight != nil { // offsets tell that exactly
		return false
	}
	oldZK, oldLog := saying(before.zk, of, key), saying(before.log, of, key)
	return saying(c.log, of, key) != oldLog && (saying(c.zk, of, key) != oldZK || oldZK == oldLog)
}

func counted(kind kraftlog.Kind) string {
	switch kind {
	case kraftlog.TopicConfig:
		return "topic configs"
	case kraftlog.BrokerConfig:
		return "broker configs"
	case kraftlog.Quota:
		return "quotas"
	case kraftlog.Scram:
		return "SCRAM credentials"
	case kraftlog.ACL:
		return "ACLs"
	default:
		return string(kind)
	}
}

// differing are the entities that the two sides do not describe alike, in order.
func differing(zk, log kraftlog.Settings) []kraftlog.Entity {
	var out []kraftlog.Entity
	for of, settings := range zk {
		if !maps.Equal(settings, log[of]) {
			out = append(out, of)
		}
	}
	for of := range log {
		if _, ok := zk[of]; !ok {
			out = append(out, of)
		}
	}
	slices.SortFunc(out, func(a, b kraftlog.Entity) int {
		return strings.Compare(string(a.Kind)+a.Name, string(b.Kind)+b.Name)
	})
	return out
}

func (c Comparison) settingDifferences(of kraftlog.Entity, before Comparison) []difference {
	all := maps.Clone(c.zk[of])
	if all == nil {
		all = map[string]string{}
	}
	maps.Copy(all, c.log[of])
	var out []difference
	for _, key := range keys(all) {
		inZK, inLog := saying(c.zk, of, key), saying(c.log, of, key)
		if inZK == inLog || c.underWay(of, key, before) {
			continue
		}
		says := fmt.Sprintf(" is %s in ZooKeeper and %s in the metadata log", sanitize.Line(inZK.value), sanitize.Line(inLog.value))
		switch {
		case !inLog.ok:
			says = valued(inZK.value) + " is only in ZooKeeper"
		case !inZK.ok:
			says = valued(inLog.value) + " is only in the metadata log"
		}
		logMoved := before.log != nil && saying(before.zk, of, key) == inZK && saying(before.log, of, key) == inZK
		out = append(out, difference{logMoved: logMoved, id: differenceID{kraftlog.Subject{Entity: of}, key}, inZK: fmt.Sprint(inZK), setting: true, onlyInLog: !inZK.ok,
			text: fmt.Sprintf("%s %s: %s%s", of.Kind, sanitize.Line(of.Name), sanitize.Line(key), says)})
	}
	return out
}

// valued shows a value that there is: an ACL has none.
func valued(value string) string {
	if value == "" {
		return ""
	}
	return "=" + sanitize.Line(value)
}
