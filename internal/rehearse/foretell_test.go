package rehearse

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/preflight/findings"
)

// A topic that no controller can read kept the workload's topics from being made:
// the double ended with a time-out, and nobody heard of the topic.
func TestPreflightSpeaksBeforeAnythingIsMade(t *testing.T) {
	broken := findings.Finding{Row: findings.Row{Code: "MIG211", Severity: findings.Block, Title: "A topic znode cannot be parsed."}, Verdict: findings.Found,
		Items: []findings.Item{{Where: "/brokers/topics/bad", Seen: "no JSON"}}}
	young := findings.Finding{Row: findings.Row{Code: "MIG216", Severity: findings.Block}, Verdict: findings.Found}
	for name, test := range map[string]struct {
		looks []findings.Finding // one each, the last one for ever; without a code: all is clear
		ends  string
	}{
		"what heals while brokers are young": {[]findings.Finding{young, young, {}}, ""},
		"what does not":                      {[]findings.Finding{young, broken}, "/brokers/topics/bad"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var said strings.Builder
				looks := 0
				found, err := unblocked(t.Context(), &said, time.Minute, func() ([]findings.Finding, error) {
					now := test.looks[min(looks, len(test.looks)-1)]
					looks++
					if now.Code == "" {
						return nil, nil
					}
					return []findings.Finding{now}, nil
				})
				var block *BlockedError
				if got := errors.As(err, &block); got != (test.ends != "") || got && !strings.Contains(err.Error(), test.ends) {
					t.Errorf("found %v, %v", found, err)
				}
				if n := strings.Count(said.String(), "Preflight"); n != 2 {
					t.Errorf("it spoke %d times, want once for each change:\n%s", n, said.String())
				}
			})
		})
	}
}

func TestAMistypedBackupLeavesTheFolderFreeForTheNextTry(t *testing.T) {
	o := Defaults()
	o.Out, o.FromBackup, o.Stderr = t.TempDir(), "absent.znodes", logTo{t}
	for range 2 {
		if err := Run(t.Context(), o); exitOf(err) != 2 || !strings.Contains(err.Error(), "--from-backup") {
			t.Fatalf("exit %d: %v", exitOf(err), err)
		}
	}
}
