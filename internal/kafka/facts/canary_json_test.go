package facts

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestCanary_MarshalsBothReleasedNames(t *testing.T) {
	text, err := json.Marshal(Canary{Client: Client{Lost: 3, LongestStall: 5}})
	for _, want := range []string{`"lost":3`, `"Lost":3`, `"longest_stall":5`, `"LongestStall":5`} {
		if !strings.Contains(string(text), want) {
			t.Errorf("%s lacks %s: %v", text, want, err)
		}
	}
}
