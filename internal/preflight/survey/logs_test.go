package survey

import (
	"strings"
	"testing"

	"migrator/internal/config"
)

func TestALogCommandIsTried(t *testing.T) {
	for _, tt := range []struct {
		name string
		argv []string
		says string
	}{
		{"one that follows", []string{"sh", "-c", "exec tail -n 0 -f /dev/null"}, ""},
		{"one that may begin with old lines", []string{"tail", "-f", "/dev/null"}, "make it start at the end"},
		{"one without the right to read", []string{"sh", "-c", "echo 'No journal files were opened due to insufficient permissions.' >&2; exit 1", "-n", "0"}, "insufficient permissions"},
		{"one that prints and does not follow", []string{"echo", "-n", "0"}, "exited with code 0"},
		{"one that the node does not have", []string{"/no/such/journalctl", "-f", "-n", "0"}, "/no/such/journalctl"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			got, err := logEnds(t.Context(), config.Node{Access: config.Access{Kind: "local"}, Logs: config.Logs{Argv: tt.argv}})
			if err != nil || (got == "") != (tt.says == "") || !strings.Contains(got, tt.says) {
				t.Errorf("%q, %v; want %q", got, err, tt.says)
			}
		})
	}
	away := config.Node{Access: config.Access{Kind: "ssh", Host: "127.0.0.1", SSH: config.SSH{Port: 1, Config: "/dev/null"}}, Logs: config.Logs{Argv: []string{"journalctl", "-f", "-n", "0"}}}
	if got, err := logEnds(t.Context(), away); err == nil {
		t.Errorf("of a node that is not reached it is said %q", got)
	}
}
