package mirror

import (
	"archive/zip"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"migrator/internal/datadir/journal"
)

// stamp lets the mirror of a stopped service look like that of another release.
func (a *active) stamp(t *testing.T, format int) {
	t.Helper()
	a.add(t, "one")
	a.current(t)
	text := fmt.Appendf(nil, `{"format":%d,"release":"9.1.0","store":%q}`, format, a.store.ID())
	a.stop()
	check(t, os.WriteFile(filepath.Join(a.Mirror, "mirror.json"), text, fileMode))
}

func TestStandby_NamesTheReleaseOfANewerMirror(t *testing.T) {
	a := serve(t, t.TempDir(), t.TempDir())
	a.stamp(t, journal.Format+1)
	standby := Pair{a.Mirror, t.TempDir(), anyKind}
	_, restoreErr := standby.Restore()
	for name, err := range map[string]error{"Check": standby.Check(), "Prefetch": standby.Prefetch(), "Restore": restoreErr} {
		if !errors.Is(err, journal.ErrNewer) || !strings.Contains(err.Error(), "9.1.0") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestWriter_LeavesANewerMirrorAlone(t *testing.T) {
	a := serve(t, t.TempDir(), t.TempDir())
	a.stamp(t, journal.Format+1)
	w := &Writer{dir: a.Mirror, data: a.Data, store: must(journal.Open(a.Data, anyKind))(t)}
	if err := errors.Join(w.sync(), w.store.Close()); !errors.Is(err, journal.ErrNewer) {
		t.Errorf("error %v", err)
	}
}

// Releases up to 1.2.0 refuse any format but 1. If one can still serve the journal, its standby must work too.
func TestWriter_RaisesTheFormatWithTheFirstNewEntry(t *testing.T) {
	fixtures := must(zip.OpenReader("../../server/service/testdata/datadirs-9467a68b.zip"))(t)
	data := t.TempDir()
	check(t, errors.Join(os.CopyFS(data, must(fs.Sub(fixtures, "scheduled"))(t)), fixtures.Close()))
	a := serve(t, t.TempDir(), data)
	a.current(t)
	if m := must(readManifest(a.Mirror))(t); m.Format != 1 {
		t.Errorf("before an entry, the manifest is %+v", m)
	}
	a.add(t, "new")
	a.current(t)
	if m := must(readManifest(a.Mirror))(t); m.Stamp != journal.OwnStamp() {
		t.Errorf("the manifest is %+v", m)
	}
}
