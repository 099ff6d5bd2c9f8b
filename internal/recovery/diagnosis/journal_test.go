package diagnosis

import (
	"os"
	"strings"
	"testing"

	"migrator/internal/datadir/journal"
)

func TestApplyJournal_AnUnreadableJournalPrecedesTheAdvice(t *testing.T) {
	const advice = "Start controller 3001."
	dir := t.TempDir()
	if err := os.WriteFile(journal.File(dir), []byte("damaged"), 0o600); err != nil {
		t.Fatal(err)
	}
	var result Result
	result.ToDo = []string{advice}
	Checker{Dir: dir}.ApplyJournal(&result)
	if len(result.ToDo) != 2 || result.ToDo[1] != advice {
		t.Fatalf("got %q, want a warning and then %q", result.ToDo, advice)
	}
	for _, want := range []string{"Before you start any node", dir} {
		if !strings.Contains(result.ToDo[0], want) {
			t.Errorf("%q lacks %q", result.ToDo[0], want)
		}
	}
}
