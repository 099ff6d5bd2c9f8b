package rehearse

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"time"

	"migrator/internal/kafka/canary"
	"migrator/internal/kafka/churn"
)

// ChurnInterval is the time between two rounds of --churn.
const ChurnInterval = 2 * time.Second

// ChurnBrokerConfigs let a temporary cluster store ACLs.
func ChurnBrokerConfigs() []string {
	return []string{"authorizer.class.name=kafka.security.authorizer.AclAuthorizer", "super.users=User:ANONYMOUS"}
}

func churnKept(r churn.Result) Promise {
	return Promise{Text: "every acknowledged metadata change was kept", Kept: r.Checked > 0 && len(r.Lost) == 0, Seen: r.String()}
}

// endChurn cleans up even after an interrupt. What it cannot delete is no failure of the migration.
func endChurn(ctx context.Context, c *churn.Churn, stderr io.Writer) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), teardownLimit)
	defer cancel()
	if err := c.Close(ctx); err != nil {
		fmt.Fprintf(stderr, "warning: %v\n", err)
	}
	if c.KeepCredentials {
		fmt.Fprintf(stderr, "note: the SCRAM users %s* were not deleted, because Kafka 3.9 can lose all SCRAM credentials after a deletion in KRaft mode; their passwords are random and were not stored\n", churn.Prefix)
	}
}

// probesKept needs both features to have worked, and still to work at the end.
func probesKept(s canary.Stats) Promise {
	p := Promise{Text: "transactions and committed offsets kept their guarantees", Kept: s.Transactions > 0 && s.OffsetCommits > 0 && s.Violations == 0,
		Seen: cmp.Or(s.Describe(), "nothing was checked")}
	for _, state := range s.ProbeStates {
		for _, problem := range []string{state.Violation, state.Skipped, state.Error} {
			if problem != "" {
				p.Kept, p.Seen = false, p.Seen+"; "+state.Name+": "+problem
			}
		}
	}
	return p
}
