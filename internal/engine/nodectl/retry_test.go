package nodectl

import (
	"errors"
	"io/fs"
	"testing"
	"testing/synctest"

	"migrator/internal/remote"
)

// A host whose sudo refused had a hundred refusals in its log, and a start
// Run with a typing error kept its node down for twenty seconds more.
func TestWhatIsNotTriedAgain(t *testing.T) {
	_, mistyped := remote.NewLocal().Run(t.Context(), []string{"/no/such/kafka-start"})
	for _, tt := range []struct {
		name        string
		err         error
		least, most int
	}{
		{"sudo refuses", &remote.NotStartedError{Err: &remote.BecomeError{Err: errors.New("sudo on c1 refuses")}}, 1, 1},
		{"no such program", mistyped, 1, 1},
		{"no such file", fs.ErrNotExist, 1, 1},
		{"a broken way is, less and less often", &remote.NotStartedError{Err: errors.New("ssh c1: connection refused")}, 5, 15},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := 0
			if err := Persist(t.Context(), func() error { n++; return tt.err }); !errors.Is(err, tt.err) || n < tt.least || n > tt.most {
				t.Errorf("%s: tried %d times: %v", tt.name, n, err)
			}
		})
	}
}
