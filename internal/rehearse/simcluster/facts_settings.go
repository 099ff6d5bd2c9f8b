package simcluster

import (
	"slices"
	"strings"
	"time"

	"migrator/internal/base/lists"
	"migrator/internal/configgen"
	"migrator/internal/engine/observe"
	"migrator/internal/kafka/facts"
)

// settingFacts adds the effective configs of the requested nodes: the properties file as of their
// start, overridden by the dynamic configs.
func (c *Cluster) settingFacts(s *facts.Snapshot, want observe.Want, begun time.Time) {
	s.Settings, s.LogDirs = map[int32]facts.Fact[[]facts.Setting]{}, map[int32]facts.Fact[[]string]{}
	for _, n := range slices.Concat(c.brokers(), c.controllers()) {
		if !slices.Contains(want.Settings, n.ID) || !n.serves() || c.unreachable(n.ID) {
			continue
		}
		if dirs, err := configgen.PartitionDirs(n.proc.file); err == nil {
			s.LogDirs[n.ID] = facts.Known(dirs, "DescribeLogDirs", begun)
		}
		const source = "DescribeConfigs"
		if c.secretive {
			s.Settings[n.ID] = facts.Unknown[[]facts.Setting]("not authorized", source, begun)
		} else if list, err := c.effectiveConfigs(n); err == nil {
			s.Settings[n.ID] = facts.Known(list, source, begun)
		}
	}
}

func (c *Cluster) effectiveConfigs(n *node) ([]facts.Setting, error) {
	doc, err := configgen.Parse(n.proc.file)
	if err != nil {
		return nil, err
	}
	var list []facts.Setting
	for _, d := range configgen.EffectiveDynamic(n.ID, c.dynamic) {
		source := "dynamic-broker"
		if strings.HasSuffix(d.From, "<default>") {
			source = "dynamic-default"
		}
		list = append(list, facts.Setting{Name: d.Key, Value: d.Value, Sensitive: d.Secret, Source: source})
	}
	for _, key := range doc.Keys() {
		if !slices.ContainsFunc(list, func(s facts.Setting) bool { return s.Name == key }) {
			value, _ := doc.Value(key)
			list = append(list, facts.Setting{Name: key, Value: value, Source: "static"})
		}
	}
	if edited, err := configgen.Parse(n.file.data); err == nil { // Kafka also lists the configs that are not set
		known := lists.Map(doc.Keys(), configgen.Counted)
		if !n.broker() {
			known = append(known, edited.Keys()...)
		}
		for _, key := range lists.Without(known, lists.Map(list, func(s facts.Setting) string { return s.Name })) {
			list = append(list, facts.Setting{Name: key, Null: true, Source: "default"})
		}
	}
	return slices.DeleteFunc(list, func(s facts.Setting) bool { return n.proc.lost == s.Name }), nil
}

// LoseSetting makes a broker's next process use Kafka's default for a config, ignoring its file and
// the dynamic configs, until the config is set again.
func (c *Cluster) LoseSetting(id int32, key string) {
	defer c.hold()()
	c.nodes[id].loses = key
}

// TellNoSettings controls whether brokers reject DescribeConfigs requests.
func (c *Cluster) TellNoSettings(refuse bool) {
	defer c.hold()()
	c.secretive = refuse
}

// Misadvertise makes a broker register under another hostname while it runs a Kafka version.
func (c *Cluster) Misadvertise(id int32, version string) {
	defer c.hold()()
	c.nodes[id].misadvertisesOn = version
}

func (n *node) advertisedHost() string {
	if n.misadvertisesOn != "" && n.misadvertisesOn == n.software {
		return "internal." + n.Host
	}
	return n.Host
}
