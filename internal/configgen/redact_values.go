package configgen

import (
	"cmp"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// jaasOption is one option of a JAAS entry, also of one that does not parse.
var jaasOption = regexp.MustCompile(`([\w.$-]+)\s*=\s*(?:"((?:[^"\\]|\\.)*)"|'((?:[^'\\]|\\.)*)'|([^\s;"']+))`)

// RedactValues hides the secret values among the configs wherever a text quotes them: as they
// are, as JSON, or as a single option of a JAAS entry.
func RedactValues(text string, configs map[string]string) string {
	hidden := map[string]string{}
	for key, value := range configs {
		shown := Redact(key, value)
		if shown == value {
			continue
		}
		quoted, _ := json.Marshal(value) // a string always encodes
		hidden[value], hidden[string(quoted[1:len(quoted)-1])] = shown, shown
		for _, option := range jaasOption.FindAllStringSubmatch(value, -1) {
			hidden[option[2]] = shown
		}
	}
	delete(hidden, "")
	// The longest goes first, because one secret may contain another.
	var pairs []string
	for _, secret := range slices.SortedFunc(maps.Keys(hidden), func(a, b string) int { return cmp.Compare(len(b), len(a)) }) {
		pairs = append(pairs, secret, hidden[secret])
	}
	return strings.NewReplacer(pairs...).Replace(text)
}
