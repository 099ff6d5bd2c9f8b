package release

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/configdef"
)

// Exposure collects where a cluster meets the conditions of faults. The zero value meets none.
type Exposure struct{ places map[Condition][]string }

func (e *Exposure) add(c Condition, place string) {
	if e.places == nil {
		e.places = map[Condition][]string{}
	}
	e.places[c] = append(e.places[c], sanitize.Line(place))
}

// AddNode looks at a properties file. A listener that selects BrokerJwtValidator verifies tokens.
func (e *Exposure) AddNode(name string, keys []string, value func(key string) string) {
	const handler, validator = "sasl.server.callback.handler.class", "sasl.oauthbearer.jwt.validator.class"
	if slices.ContainsFunc(keys, func(key string) bool {
		prefix, ok := strings.CutSuffix(key, handler)
		chosen := strings.TrimSpace(cmp.Or(value(prefix+validator), value(validator)))
		return ok && strings.HasSuffix(strings.TrimSpace(value(key)), ".OAuthBearerValidatorCallbackHandler") && (chosen == "" || strings.HasSuffix(chosen, ".DefaultJwtValidator"))
	}) {
		e.add(OAuth, name)
	}
}

// AddTopic looks at a topic's configs.
func (e *Exposure) AddTopic(name string, configs map[string]string) {
	for _, key := range slices.Sorted(maps.Keys(configs)) {
		_, was := configdef.Find(configdef.Topic, key)
		if _, is := configdef.Find4(configdef.Topic, key); was && !is {
			e.add(RemovedTopicConfig, key+" of topic "+name)
		}
	}
}

// Exposed is a fault that affects a cluster.
type Exposed struct {
	Fault
	Text string // names the version, the effect and the places
}

// Faults are those of a version whose conditions the cluster meets.
func (e *Exposure) Faults(version string) []Exposed {
	var out []Exposed
	for _, f := range FaultsOf(version) {
		text := fmt.Sprintf("on Kafka %s, %s (%s)", version, f.Effect, f.ID)
		if places := slices.Sorted(slices.Values(e.places[f.When])); len(places) > 0 {
			out = append(out, Exposed{f, text + ": " + humanize.List(places, 5)})
		} else if f.When == Always {
			out = append(out, Exposed{f, text})
		}
	}
	return out
}

// Remedy returns the recommended action for the fault.
func (f Fault) Remedy() string {
	if f.When == RemovedTopicConfig {
		return "Delete the config with kafka-configs.sh --delete-config, or install Kafka " + f.Use + " or later."
	}
	return "Install Kafka " + f.Use + " or later."
}

// Unknown explains why Known is false for a version.
func Unknown(version string) string {
	v := parsed(version)
	if v.Patch == cluster.UnknownPatch {
		text := "it is not known which fixes of Apache Kafka " + v.Release() + " the build " + version + " contains"
		for _, f := range FaultsOf(v.Release() + ".0") {
			text += "; check for " + f.ID
		}
		return text
	}
	return "Kafka " + version + " is newer than the releases that this migrator knows, such as " + cmp.Or(LatestPatch(v.Release()), Newest)
}
