package mirror

import (
	"errors"
	"fmt"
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

// A standby up to 1.2.0 refuses any format but 1.
func TestWriter_RaisesTheFormatOfAnOlderMirror(t *testing.T) {
	a := serve(t, t.TempDir(), t.TempDir())
	a.stamp(t, 1)
	serve(t, a.Mirror, a.Data).current(t)
	if m := must(readManifest(a.Mirror))(t); m.Stamp != journal.OwnStamp() {
		t.Errorf("the manifest is %+v", m)
	}
}
