package configgen

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/configdef"
)

// Difference is a broker's setting that counts otherwise from one of the
// migration's restarts on. Preflight and the notes of a plan's files say it in
// the same words.
type Difference struct {
	Keys   []string
	Says   string // what is so then
	Do     string // KEY and VALUE stand for the setting's own
	Source string // a class of Kafka's, or a KIP
	// Mode is that of the file with whose restart it begins.
	Mode cluster.Mode
	// Lost: something that works now stops, which is more than a remark.
	Lost bool
	// Answers are controllers' settings by which somebody has decided it already.
	Answers []string
	// Dynamic: it is so only of a value that Kafka keeps beside the file.
	Dynamic bool

	when func(doc *Document, value string) bool // nil: of any value but the default
	from func(Dynamic) bool                     // nil: wherever a dynamic value is from
}

// Different is a difference that a broker's settings have.
type Different struct {
	Difference
	Key string // as it is written; one of Keys
	Now string // the setting, as it may be shown
}

// Text is one line for a person, with what to do.
func (d Different) Text() string {
	return d.Now + ": " + d.Says + ". " + d.Remedy()
}

// Remedy is what to do, as a sentence without its full stop.
func (d Different) Remedy() string { return strings.ToUpper(d.Do[:1]) + d.Do[1:] }

// DifferencesOf lists what counts otherwise of a broker's file and of the dynamic
// settings in force for it. given are the keys that migrations.yaml sets on every
// controller.
func DifferencesOf(doc *Document, dynamic []Dynamic, given []string) []Different {
	var out []Different
	for _, row := range Differences() {
		if slices.ContainsFunc(row.Answers, func(key string) bool { return slices.Contains(given, key) }) {
			continue
		}
		for _, key := range row.Keys {
			if value, from, ok := row.differs(doc, dynamic, key); ok {
				out = append(out, row.of(key, value, from))
			}
		}
	}
	return out
}

// differs answers the value of a key that a row speaks of, and where a dynamic
// one is from.
func (r Difference) differs(doc *Document, dynamic []Dynamic, key string) (value, from string, ok bool) {
	if !r.Dynamic {
		value, ok = doc.Value(key)
		s, _ := configdef.Find(configdef.Broker, key)
		return value, "", ok && !Alike(value, s.Default) && (r.when == nil || r.when(doc, value))
	}
	i := slices.IndexFunc(dynamic, func(d Dynamic) bool { return d.Key == key && !d.Secret })
	if i < 0 {
		return "", "", false
	}
	d, without := dynamic[i], InEffect(doc.Value, key)
	if d.Below != nil && r.from != nil {
		without = *d.Below
	}
	return d.Value, d.From, !Alike(d.Value, without) && (r.from == nil || r.from(d))
}

func (r Difference) of(key, value, from string) Different {
	shown := strconv.Quote(bounded(Redact(key, strings.TrimSpace(value))))
	r.Do = strings.NewReplacer("KEY", key, "VALUE", shown).Replace(r.Do)
	now := key + "=" + shown
	if from != "" {
		now += " from " + from
	}
	return Different{Difference: r, Key: key, Now: now}
}

// differenceNotes are those that begin with the restart which takes this file.
func differenceNotes(mode cluster.Mode, in input) []string {
	if in.node.Role != cluster.Broker {
		return nil
	}
	var out []string
	for _, d := range DifferencesOf(in.doc, in.settings.Dynamic, in.settings.ControllerKeys) {
		if d.Mode == mode {
			out = append(out, d.Text())
		}
	}
	return out
}

// above is a whole number that is greater; a placeholder is none.
func above(limit int64) func(*Document, string) bool {
	return func(_ *Document, value string) bool {
		n, err := strconv.ParseInt(strings.TrimSpace(value), 10, 64)
		return err == nil && n > limit
	}
}

// isForeignKey is a class that somebody else made.
func isForeignKey(_ *Document, value string) bool {
	return slices.ContainsFunc(list(value), func(class string) bool { return !strings.HasPrefix(class, "org.apache.kafka.") })
}

func ofOneBroker(d Dynamic) bool { return d.From != dynamicRoot+allBrokers }

// toControllers is what to write where controllers need a setting.
func toControllers(key, value string) string {
	return fmt.Sprintf("add {key: %s, value: %s} to controller_defaults.settings in migrations.yaml", key, value)
}
