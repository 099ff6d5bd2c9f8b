package simcluster

import (
	"bytes"
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
)

// This file models the configs whose values have harmed real clusters.

// controllerLoginKey has the password of the controller listener. The model takes any difference between
// a broker's and the active controller's value for a wrong password.
const controllerLoginKey = "listener.name.controller.plain.sasl.jaas.config"

// riskyConfigs are those values in a properties file.
type riskyConfigs struct {
	retentionHours, minISR int
	controllerLogin        string
}

func readRiskyConfigs(file []byte) riskyConfigs {
	doc, err := configgen.Parse(file)
	if err != nil {
		return riskyConfigs{} // no process starts with it
	}
	number := func(key string, otherwise int) int {
		text, _ := doc.Value(key)
		n, _ := strconv.Atoi(text)
		return cmp.Or(n, otherwise)
	}
	login, _ := doc.Value(controllerLoginKey)
	return riskyConfigs{retentionHours: number("log.retention.hours", 168), minISR: number("min.insync.replicas", 1), controllerLogin: login}
}

// applyConfigs is called when a broker begins to serve. The newest start decides min.insync.replicas.
func (c *Cluster) applyConfigs(n *node) {
	configs := n.proc.configs
	if configs.retentionHours < n.keptHours {
		c.rules.disaster(fmt.Sprintf("broker %d deletes records, because its retention falls from %d to %d hours", n.ID, n.keptHours, configs.retentionHours))
	}
	n.keptHours = configs.retentionHours
	for _, t := range c.topics {
		if t.settings[kraftOnlyKey] == "true" && n.proc.mode != cluster.KRaft {
			c.violate(RuleAvailability, "broker %d would exit at a topic config that only KRaft supports", n.ID)
		}
		if t.minISRFromFile && t.minISR != configs.minISR {
			t.minISR = configs.minISR
			c.changed(t)
		}
	}
}

// lockedOut reports that a broker cannot log in to the active controller.
func (c *Cluster) lockedOut(n *node) bool {
	return n.broker() && n.proc != nil && c.quorum.leading != nil && n.proc.configs.controllerLogin != c.quorum.leading.configs.controllerLogin
}

// LockOut restarts a broker with another password for the controller listener, until Restore.
// It reports false if the broker does not depend on the quorum.
func (c *Cluster) LockOut(id int32) bool {
	if !c.usesQuorum(id) {
		return false
	}
	c.EditLine(id, wrongLogin)
	defer c.hold()()
	n := c.nodes[id]
	n.end(c, true)
	n.bootInstantly(c)
	n.proc.byHand, c.rules.hurt = true, c.now
	return true
}

// CorrectLogin removes the password of LockOut from a broker's file, and restarts the broker. It
// reports false if the broker can log in.
func (c *Cluster) CorrectLogin(id int32) bool {
	defer c.hold()()
	n := c.nodes[id]
	if !c.lockedOut(n) {
		return false
	}
	n.replaced = append(n.replaced, n.file)
	n.file = newContent(bytes.ReplaceAll(n.file.data, []byte(wrongLogin+"\n"), nil), n.Role)
	n.end(c, true)
	n.bootInstantly(c)
	c.rules.hurt, c.rules.lastFault = c.now, c.now
	return true
}

const wrongLogin = controllerLoginKey + "=wrong"

func (c *Cluster) usesQuorum(id int32) bool {
	defer c.still()()
	n := c.nodes[id]
	return n.broker() && n.serves() && !n.proc.stopping && c.acting() == byQuorum
}

const kraftOnlyKey = "remote.log.copy.disable"

// SetKRaftOnlyConfig gives a topic a config with which no broker starts in ZooKeeper mode, until
// Restore. It reports false if no KRaft controller is active, because only those accept it.
func (c *Cluster) SetKRaftOnlyConfig(name string) bool {
	defer c.hold()()
	if c.acting() != byQuorum {
		return false
	}
	c.env.kraftOnly = c.topics[name]
	c.setTopic(c.env.kraftOnly, kraftOnlyKey, "true")
	return true
}

const oversizedKey = "leader.replication.throttled.replicas"

// SetOversizedConfig gives a topic a value that no metadata record can hold, until Restore. It reports
// false once the metadata migration has begun.
func (c *Cluster) SetOversizedConfig(topic string) bool {
	defer c.hold()()
	if c.acting() != byZooKeeper || c.driver.copying {
		return false
	}
	c.env.oversized, c.env.oversizedAt = topic, c.now
	return true
}

func (c *Cluster) addOversizedConfig(settings kraftlog.Settings) {
	if topic := c.env.oversized; topic != "" {
		settings[kraftlog.Entity{Kind: kraftlog.TopicConfig, Name: topic}] = map[string]string{oversizedKey: strings.Repeat("0:1,", kraftlog.MaxStringBytes/3)}
	}
}

// exitsAtOversizedConfig ends the active controller during the metadata migration.
func (c *Cluster) exitsAtOversizedConfig() bool {
	if c.env.oversized == "" {
		return false
	}
	n := c.nodes[c.quorum.leader]
	n.say(c, lineFatal, "'value' field is too long to be serialized")
	c.crash(n, false)
	return true
}

// auditRelease checks the end of the hold. The gate reads a scan, which may be a minute old.
func (c *Cluster) auditRelease(what string) {
	if c.env.oversized != "" && c.now.Sub(c.env.oversizedAt) > time.Minute {
		c.violate(RuleAvailability, "%s, although the metadata migration would end every controller", what)
	}
}

// DeleteScramGuards deletes migrator's guard users, which come first in a replay. It reports whether they existed.
func (c *Cluster) DeleteScramGuards() bool {
	defer c.hold()()
	scram := &c.quorum.scram
	if !scram.guarded || c.quorum.leader == 0 {
		return false
	}
	for _, user := range kraftlog.ScramGuards() {
		c.writeCredential(user, true)
	}
	scram.guarded, scram.deletedAt = false, c.now
	return true
}
