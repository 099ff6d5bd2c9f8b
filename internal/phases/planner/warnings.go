package planner

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/configdef"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

// places gathers where the same thing is so: sixty brokers have one file.
type places map[string][]string

func (p places) add(what, where string) { p[what] = append(p[what], sanitize.Line(where)) }

// mostPlaces are named for one thing; preflight names all.
const mostPlaces = 20

func (p places) said() []string {
	var out []string
	for _, what := range slices.Sorted(maps.Keys(p)) {
		where := p[what]
		if more := len(where) - mostPlaces; more > 0 {
			where = append(where[:mostPlaces], fmt.Sprintf("and %d more", more))
		}
		out = append(out, fmt.Sprintf("%s (%s)", sanitize.Line(what), strings.Join(where, ", ")))
	}
	return out
}

// on4 names what Kafka 4.x reads differently. What it refuses in a file is an error;
// elsewhere a gate watches that, for it can be set at any time.
func (b *Builder) on4() ([]string, error) {
	version := b.In.Migration.Installs(cluster.Series4)
	differs, refused, set := places{}, places{}, map[string]int{}
	for _, n := range b.In.Migration.Nodes {
		_, after, _, err := b.Edited(n, configgen.ForKafka4)
		if err != nil {
			return nil, err
		}
		doc, err := configgen.Parse(b.Contents[after])
		if err != nil {
			return nil, err
		}
		for _, key := range doc.Keys() {
			value, _ := doc.Value(key)
			if d, ok := configdef.On4(version, configdef.Broker, key, value); d.Refused {
				refused.add(key+" "+d.What, n.Name())
			} else if ok {
				differs.add(key+" "+d.What, n.Name())
			}
			if n.Role == cluster.Broker {
				set[key]++
			}
		}
	}
	if len(refused) > 0 {
		return nil, fmt.Errorf("on Kafka 4.x, %s: set a different value under the node's `settings` in migrations.yaml, and restart the service", strings.Join(refused.said(), "; "))
	}
	l, _ := b.In.Snapshot.Log.Get()
	for _, d := range gates.DifferentOn4(version, l.Image) {
		differs.add(d.Key+" "+d.What, d.Of)
	}
	brokers := len(b.In.Migration.Inventory().Brokers)
	for key := range l.Image.BrokerDefaults {
		set[key] = brokers
	}
	return slices.Insert(configdef.Changes4(set, brokers), 1, differs.said()...), nil
}

// NewDefaults describes the defaults that change when the brokers get Kafka 3.9.
func NewDefaults(m config.Migration, snap facts.Snapshot) []string {
	brokers, set := m.Inventory().Brokers, map[string]int{}
	for _, n := range brokers {
		file, _ := snap.Files[n.ID].Get()
		values, _ := configgen.Values(file.Content) // an unreadable file sets nothing
		for key := range values {
			set[key]++
		}
	}
	dynamic, _ := snap.Dynamic.Get()
	for key := range dynamic[configdef.Default] {
		set[key] = len(brokers)
	}
	return configdef.NewDefaultsSince(m.Kafka.Version, set, len(brokers))
}

// oldFormats repeats what preflight found of message formats, where it begins to count.
func (b *Builder) oldFormats() []string {
	p, _ := b.In.Snapshot.Preflight.Get()
	found := places{}
	for _, f := range p.Found {
		for _, place := range f.Places {
			if f.Code == OldFormats {
				found.add(place.Seen, place.Where)
			}
		}
	}
	return found.said()
}

// OldFormats is the code of that finding.
const OldFormats = "MIG444"
