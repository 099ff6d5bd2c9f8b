package journal

import (
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"
)

func openAnyKind(t *testing.T, dir string) *Store {
	t.Helper()
	s, err := Open(dir, func(string) bool { return true })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func TestAppendIf_AcceptSeesEntryAsReadBack(t *testing.T) {
	s := openAnyKind(t, t.TempDir())
	var seen []Entry
	for _, body := range []string{"invalid UTF-8 \xff", strings.Repeat("x", maxBody+1)} {
		_, err := s.AppendIf("payments", "note", "actor \xff", 1, body, time.Now(), func(e Entry) error { seen = append(seen, e); return nil })
		if err != nil {
			t.Fatal(err)
		}
	}
	if read, err := s.Read("payments", 0); err != nil || len(read) != 2 || !reflect.DeepEqual(read, seen) {
		t.Errorf("accept saw other entries than the %d that Read returns (error: %v)", len(read), err)
	}
}

func TestAppendIf_WritesNothingOnErrorOrPanic(t *testing.T) {
	dir := t.TempDir()
	s := openAnyKind(t, dir)
	cause := errors.New("does not apply")
	_, err := s.AppendIf("payments", "note", "a", 1, "rejected", time.Now(), func(Entry) error { return cause })
	if !errors.Is(err, ErrRejected) || !errors.Is(err, cause) {
		t.Errorf("error = %v, want ErrRejected with its cause", err)
	}
	func() {
		defer func() { _ = recover() }()
		_, _ = s.AppendIf("payments", "note", "a", 1, "panics", time.Now(), func(Entry) error { panic("bug") })
	}()
	if _, err := s.Append("payments", "note", "a", 1, "accepted", time.Now()); err != nil {
		t.Fatal(err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	read, err := openAnyKind(t, dir).Read("payments", 0)
	if err != nil || len(read) != 1 || read[0].Seq != 1 || string(read[0].Body) != `"accepted"` {
		t.Errorf("entries = %+v, %v; want only the accepted one, with sequence number 1", read, err)
	}
}
