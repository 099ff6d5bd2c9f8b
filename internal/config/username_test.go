package config_test

import (
	"strings"
	"testing"

	"migrator/internal/config"
)

func TestValidUser_AcceptsRealNamesAndNothingUnsafe(t *testing.T) {
	for _, name := range []string{"ann", "o'admin@example.com", "Prüfer Eins", "运维", "ann_example.org#EXT#@example.com"} {
		if !config.ValidUser(name) {
			t.Errorf("%q is rejected", name)
		}
	}
	for _, name := range []string{"", "migrator", "-ann", " ann", "ann ", "a  b", "ann\n", "a\tb", "a\x1b[2J", "a<b>", `a"b`, "a|b", "a`b`", "a$b", "a\xff",
		"a\u200bnn", "a\u202enn", "ann\u3164", "ann\ufe0f", strings.Repeat("ü", 61)} {
		if config.ValidUser(name) {
			t.Errorf("%q is accepted", name)
		}
	}
}

// Two spellings of one name would count as two approvers.
func TestLoadUsers_RejectsTwoSpellingsOfOneName(t *testing.T) {
	entry := func(name string) string {
		return `- {name: "` + name + `", role: approver, hash: "` + testHash + "\"}\n"
	}
	for first, second := range map[string]string{"pr\u00fcfer": "PRU\u0308FER", "o'admin": "o\u2019admin"} {
		if _, err := loadUsers(t, entry(first)+entry(second)); err == nil || !strings.Contains(err.Error(), "is listed twice") {
			t.Errorf("%q and %q: %v", first, second, err)
		}
	}
}
