package phases

import (
	"slices"
	"strings"
	"time"

	"migrator/internal/phases/gates"
)

// firstPolls is how long a gate may be unknown before that is reported as a problem.
const firstPolls = 10 * time.Second

// waitingFor is notPassing for the gates of a step. Some of their facts are polled only
// once the step is next, so they start out unknown, which must not read as a failure.
func waitingFor(in Situation, key string) string {
	var pending []string
	for _, v := range in.Judgement.Verdicts {
		if v.Result == gates.Pass || !slices.Contains(v.Sets, key) {
			continue
		}
		if v.Result == gates.Fail || v.Since.IsZero() || in.Snapshot.Begun.Sub(v.Since) >= firstPolls {
			return notPassing(in, key)
		}
		pending = append(pending, v.Gate)
	}
	if len(pending) == 0 {
		return notPassing(in, key)
	}
	return "polling the cluster for the gates " + strings.Join(pending, ", ")
}
