package mirror

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"syscall"
	"testing"
	"time"

	"migrator/internal/datadir/journal"
)

func anyKind(string) bool { return true }

func must[T any](v T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

type active struct {
	Pair
	store  *journal.Store
	writer *Writer
}

func serve(t *testing.T, dir, data string) *active {
	t.Helper()
	a := &active{Pair: Pair{dir, data, anyKind}, store: must(journal.Open(data, anyKind))(t)}
	a.writer = Start(dir, data, a.store)
	t.Cleanup(a.stop)
	return a
}

func (a *active) stop() {
	a.writer.Close()
	_ = a.store.Close() // may be the second time
}

func (a *active) add(t *testing.T, body any) {
	t.Helper()
	must(a.store.Append("payments", "intent", "service", 1, body, time.Now()))(t)
}

// current waits until the writer reports that the mirror has everything.
func (a *active) current(t *testing.T) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); a.writer.Behind() != nil; time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal(a.writer.Behind())
		}
	}
}

func takeOver(t *testing.T, dir, data string) {
	t.Helper()
	c := must(Pair{dir, data, anyKind}.Restore())(t)
	check(t, errors.Join(c.Claim(), c.Close()))
}

func (a *active) sameAs(t *testing.T, data string) *journal.Store {
	t.Helper()
	other := must(journal.Open(data, anyKind))(t)
	t.Cleanup(func() { _ = other.Close() })
	want, got := must(a.store.Read("payments", 0))(t), must(other.Read("payments", 0))(t)
	if len(want) == 0 || !reflect.DeepEqual(want, got) || other.ID() != a.store.ID() {
		t.Fatalf("the copy has %d entries of store %s, want the %d of %s", len(got), other.ID(), len(want), a.store.ID())
	}
	return other
}

func TestTakeOver_HasEveryEntryAndBlobAndEndsTheOldOwner(t *testing.T) {
	a := serve(t, t.TempDir(), t.TempDir())
	a.add(t, "first\nline")
	blob := must(a.store.Blobs().Put([]byte("password=x")))(t)
	a.add(t, strings.Repeat("large", 1<<19))
	a.current(t)
	slow := must(Pair{a.Mirror, t.TempDir(), anyKind}.Restore())(t)

	standby := Pair{a.Mirror, filepath.Join(t.TempDir(), "new"), anyKind}
	if must(standby.Active())(t) {
		t.Fatal("an empty data directory is active beside the owner")
	}
	takeOver(t, a.Mirror, standby.Data)
	if !must(standby.Active())(t) {
		t.Error("the standby is not active after its takeover")
	}
	if got := must(a.sameAs(t, standby.Data).Blobs().Get(blob))(t); string(got) != "password=x" {
		t.Errorf("the blob is %q", got)
	}
	if err := errors.Join(slow.Claim(), slow.Close()); !errors.Is(err, ErrTakenOver) {
		t.Errorf("a second standby took over too: %v", err)
	}
	a.add(t, "too late")
	<-a.writer.TakenOver()
	a.stop()
	if must(a.Active())(t) {
		t.Error("the old owner is active again")
	}
}

func TestAppend_ReturnsWithTheEntryInTheMirrorOrTheMirrorBehind(t *testing.T) {
	a := serve(t, t.TempDir(), t.TempDir())
	log := generation{a.Mirror, 1}.path("payments.log")
	mirrored := 0
	for seq := uint64(1); seq <= 20; seq++ {
		if a.add(t, seq); a.writer.Behind() == nil {
			if mirrored++; must(readLog(log, func([]byte) error { return nil }))(t).seq != seq {
				t.Fatalf("entry %d is not in the mirror, which does not count as behind", seq)
			}
		}
	}
	if mirrored == 0 {
		t.Fatal("the mirror was never current")
	}

	away := a.Mirror + ".away"
	check(t, os.Rename(a.Mirror, away))
	if a.add(t, "unmounted"); a.writer.Behind() == nil {
		t.Error("a missing mirror is not behind")
	}
	check(t, os.Rename(away, a.Mirror))
	a.current(t)

	// Reading a FIFO hangs as a dead NFS server does.
	owner := generation{a.Mirror, 1}.path("owner")
	token := must(os.ReadFile(owner))(t)
	check(t, errors.Join(syscall.Mkfifo(owner+".fifo", 0o600), os.Link(owner+".fifo", owner+".hung"), os.Rename(owner+".fifo", owner)))
	if a.add(t, "hung"); a.writer.Behind() == nil {
		t.Error("a hanging mirror is not behind")
	}
	fifo := must(os.OpenFile(owner+".hung", os.O_WRONLY, 0))(t)
	check(t, errors.Join(os.WriteFile(owner+".new", token, 0o600), os.Rename(owner+".new", owner)))
	must(fifo.Write(token))(t)
	check(t, fifo.Close())
	a.current(t)
	data := t.TempDir()
	takeOver(t, a.Mirror, data)
	a.sameAs(t, data)
}

func TestRestore_IgnoresAnInterruptedLineAndRejectsACorruptOne(t *testing.T) {
	a := serve(t, t.TempDir(), t.TempDir())
	a.add(t, "one")
	a.current(t)
	a.stop()
	log := generation{a.Mirror, 1}.path("payments.log")
	whole := must(os.ReadFile(log))(t)
	check(t, os.WriteFile(log, []byte(strings.Replace(string(whole), "one", "two", 1)), 0o600))
	if _, err := (Pair{a.Mirror, t.TempDir(), anyKind}).Restore(); err == nil || !strings.Contains(err.Error(), "entry 1 fails its checksum") {
		t.Errorf("a corrupt entry: %v", err)
	}
	check(t, os.WriteFile(log, append(whole, strings.Repeat("0", 500)...), 0o600))
	a = serve(t, a.Mirror, a.Data)
	a.add(t, "two")
	a.current(t)
	data := t.TempDir()
	takeOver(t, a.Mirror, data)
	a.sameAs(t, data)
}

func TestActive_AnOlderCopyOfTheOwnerNeverOverwritesTheMirror(t *testing.T) {
	a := serve(t, t.TempDir(), t.TempDir())
	a.add(t, "one")
	a.current(t)
	old := Pair{a.Mirror, filepath.Join(t.TempDir(), "old"), anyKind}
	check(t, os.CopyFS(old.Data, os.DirFS(a.Data)))
	a.add(t, "two")
	a.current(t)
	if must(old.Active())(t) {
		t.Fatal("the older copy is active")
	}
	check(t, old.Check())
	takeOver(t, a.Mirror, old.Data)
	a.sameAs(t, old.Data)
	if kept := must(filepath.Glob(journal.File(old.Data) + ".replaced-*"))(t); len(kept) != 1 {
		t.Errorf("the replaced journal: %v", kept)
	}
	foreign := Pair{a.Mirror, t.TempDir(), anyKind}
	check(t, must(journal.Open(foreign.Data, anyKind))(t).Close())
	if err := foreign.Check(); err == nil {
		t.Error("a data directory with another journal may become a standby")
	}
}

func TestSnapshot_RestoresWithTar(t *testing.T) {
	a := serve(t, t.TempDir(), t.TempDir())
	a.add(t, strings.Repeat("large", 1<<19))
	backup := filepath.Join("backups", "payments", "load.znodes")
	check(t, os.MkdirAll(filepath.Dir(filepath.Join(a.Data, backup)), 0o700))
	check(t, os.WriteFile(filepath.Join(a.Data, backup), []byte("znodes"), 0o600))
	s := must(TakeSnapshot(a.Data, a.store))(t)
	restored := t.TempDir()
	must(exec.CommandContext(t.Context(), "tar", "-xzf", s.File, "-C", restored).Output())(t)
	a.sameAs(t, restored)
	if got := must(os.ReadFile(filepath.Join(restored, backup)))(t); string(got) != "znodes" {
		t.Errorf("the znode backup is %q", got)
	}
	if mode := must(os.Stat(s.File))(t).Mode(); mode != 0o600 {
		t.Errorf("the snapshot has mode %s", mode)
	}
}

func TestRestore_OpensFormat1(t *testing.T) {
	dir, data := t.TempDir(), t.TempDir()
	check(t, os.CopyFS(dir, os.DirFS("testdata/format-1")))
	takeOver(t, dir, data)
	a := serve(t, dir, data)
	entries := must(a.store.Read("payments", 0))(t)
	if a.store.ID() != "FIXTURE" || len(entries) != 2 || string(entries[0].Body) != `"small"` || string(entries[1].Body) != `"large"` {
		t.Errorf("store %s has %+v", a.store.ID(), entries)
	}
}

func TestClaim_KeepsOneRedundantJournalAndEveryOtherOne(t *testing.T) {
	a := serve(t, t.TempDir(), t.TempDir())
	a.add(t, "mirrored")
	a.current(t)
	a.writer.Close()
	a.add(t, "only here")
	a.stop()
	for range 4 {
		takeOver(t, a.Mirror, a.Data)
	}
	if kept := must(filepath.Glob(journal.File(a.Data) + ".replaced-*"))(t); len(kept) != 2 {
		t.Errorf("the replaced journals: %v", kept)
	}
}

func TestInherit_HasOneWinnerAndEndsTheOldOwner(t *testing.T) {
	a := serve(t, t.TempDir(), t.TempDir())
	a.add(t, "one")
	a.current(t)
	check(t, a.CountStart())
	g, winner := generation{a.Mirror, 1}, t.TempDir()
	check(t, g.inherit(winner, "first"))
	if err := g.inherit(t.TempDir(), "second"); !errors.Is(err, ErrTakenOver) {
		t.Errorf("the second standby: %v", err)
	}
	<-a.writer.TakenOver()
	if !must(generation{a.Mirror, 2}.ownedBy(winner))(t) || a.Starts() != 0 {
		t.Errorf("the winner does not own the mirror, or has inherited %d starts", a.Starts())
	}
}
