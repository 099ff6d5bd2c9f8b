package journal

import (
	"errors"
	"strings"
	"testing"
)

// writtenBy returns a data directory whose last entry has the given writer.
func writtenBy(t *testing.T, writer Stamp) string {
	t.Helper()
	dir := t.TempDir()
	s := mustOpen(t, dir)
	s.stamp = writer
	mustAppend(t, s, "m", "intent", nil)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestOpen_NamesTheReleaseOfANewerFormat(t *testing.T) {
	_, err := OpenShared(writtenBy(t, Stamp{Format + 1, "9.1.0"}), anyKind)
	if !errors.Is(err, ErrNewer) || !strings.Contains(err.Error(), "9.1.0") || !strings.Contains(err.Error(), OwnStamp().Release) {
		t.Errorf("error %v", err)
	}
}

// Releases up to 1.2.0 refuse a file whose format is above 1.
func TestAppend_RaisesTheFormatOfAnOlderJournal(t *testing.T) {
	s := mustOpen(t, writtenBy(t, Stamp{Format: 1}))
	stored := func() int {
		stamp, _ := s.Stamp() // a failure leaves 0
		return stamp.Format
	}
	if got := stored(); got != 1 {
		t.Errorf("opening has changed the format to %d", got)
	}
	if e := mustAppend(t, s, "m", "intent", nil); e.Format != Format || stored() != Format {
		t.Errorf("the entry has format %d, and the file %d", e.Format, stored())
	}
}
