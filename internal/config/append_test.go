package config_test

import (
	"strings"
	"testing"

	"migrator/internal/config"
)

func TestAppendMigrations_KeepsBothFilesAndIsSafeToRepeat(t *testing.T) {
	const installed = "# ours\nmigrations:\n- name: payments  # edited\n  soak: []\nservice: {max_rolling: 1}\n"
	const added = "# generated\nmigrations:\n  - name: orders\n    kafka:\n      # a note\n      version: 3.9.2"
	const want = "# ours\nmigrations:\n- name: orders\n  kafka:\n    # a note\n    version: 3.9.2\n" +
		"- name: payments  # edited\n  soak: []\nservice: {max_rolling: 1}\n"
	for _, to := range []string{installed, want} {
		if got, err := config.AppendMigrations(to, added); got != want || err != nil {
			t.Errorf("%v:\n%s", err, got)
		}
	}
	if got, err := config.AppendMigrations(added, installed); err == nil {
		t.Errorf("the key service was dropped or repeated:\n%s", got)
	}
}

func TestParse_RejectsAnEmptyPlaceholderOfAnOptionalKey(t *testing.T) {
	const start = "migrations:\n  - name: payments\n    after: # FILL IN: another cluster\n"
	for rest, empty := range map[string]bool{"    soak: []\n": true, "": true, "      - orders\n": false, "    - orders\n": false} {
		if _, err := config.Parse("m.yaml", []byte(start+rest)); strings.Contains(err.Error(), "not filled in") != empty {
			t.Errorf("before %q: %v", rest, err)
		}
	}
}
