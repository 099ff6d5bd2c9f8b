package lab

import (
	"strings"
	"testing"
)

// If a request exactly fills the JSON decoder's buffer, its final newline is still unread
// when the supervisor starts to watch for a closed connection.
func TestControl_CompletesRequestsOfAnyLength(t *testing.T) {
	dir := t.TempDir()
	supervised(t, dir, map[string]string{"1": ""})
	for length := range 512 {
		arg := strings.Repeat("x", length)
		_, out, err := Control(t.Context(), dir, verbFormat, "1", arg)
		if err != nil || !strings.HasSuffix(out, " "+arg+"\n") {
			t.Errorf("argument of %d bytes: output %q, error %v", length, out, err)
		}
	}
}
