package zkread

import (
	"context"
	"slices"
	"testing"
	"time"

	"migrator/internal/zkread/zkfake"
)

// Without the probe, a revert would discover read-only credentials only after it has stopped all
// controllers.
func TestRefused_ProbesRevertPermissionsWithoutChanges(t *testing.T) {
	s, err := zkfake.Start()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	state := StatePath("orders", 0)
	for _, path := range []string{"/kafka/controller_epoch", "/kafka/controller", "/kafka" + state} {
		s.Put(path, []byte("as it was"))
	}
	r, err := Open(s.Addr()+"/kafka", 5*time.Second, Login{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Close)
	for _, row := range []struct {
		name      string
		protected []string // znodes that only another user may write
		want      []string
	}{
		{"all znodes are writable", nil, nil},
		{"controller epoch is protected", []string{"/kafka/controller_epoch"}, []string{"set /controller_epoch"}},
		{"root and partition state are also protected", []string{"/kafka", "/kafka" + state}, []string{"set /controller_epoch", "delete /controller", "delete /migration", "set " + state}},
	} {
		for _, path := range row.protected {
			s.Keep(path, "kafka:secret")
		}
		got, err := r.Refused(t.Context(), []string{state})
		if err != nil || !slices.Equal(got, row.want) {
			t.Errorf("%s: denied operations %q, %v; want %q", row.name, got, err, row.want)
		}
	}
	for _, path := range []string{"/kafka/controller_epoch", "/kafka/controller", "/kafka" + state} {
		if data, exists := s.Data(path); !exists || string(data) != "as it was" {
			t.Errorf("%s is %q", path, data)
		}
	}
	s.Freeze(true)
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	if got, err := r.Refused(ctx, nil); err == nil {
		t.Errorf("Refused returned %q for an unresponsive server; want an error", got)
	}
}
