package phases

import (
	"strings"
	"testing"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
)

// What is waited for is a line to read at three in the morning; what blocks is
// said whole, once.
func TestWhatIsWaitedForIsShortAndWhatBlocksIsWhole(t *testing.T) {
	in := look(cluster.Initial)
	in.Judgement = refuses(in.Judgement, EnterKey("initial"), gates.NoReassign, gates.Fail)
	last := len(in.Judgement.Verdicts) - 1
	in.Judgement.Verdicts[last].Evidence = "begins " + strings.Repeat("a long list ", 100) + "ends"
	short, whole := notPassing(in, EnterKey("initial")), notPassingWhole(in, EnterKey("initial"))
	if len(short) > 500 || !strings.Contains(short, "begins a long list") || !strings.HasSuffix(short, "...") {
		t.Errorf("waits for %q", short)
	}
	if !strings.HasSuffix(whole, "ends") {
		t.Errorf("blocks for %q", whole)
	}
}
