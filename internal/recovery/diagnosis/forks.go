package diagnosis

import (
	"context"
	"fmt"
	"slices"

	"migrator/internal/base/humanize"
	"migrator/internal/quorum"
	"migrator/internal/recovery/quorumread"
)

// addForks reports brokers that hold a history which a recovery has dropped. One that
// runs degrades the verdict, however well the controllers work.
func (c Checker) addForks(ctx context.Context, result *Result) {
	forks, err := c.Source.Forks(ctx, result.Health)
	if err != nil {
		result.ToDo = append(result.ToDo, "This quorum was recovered, and its brokers could not be checked for a forked history: "+err.Error()+".")
		return
	}
	c.reportForks(result, forks)
}

func (c Checker) reportForks(result *Result, forks quorumread.Forks) {
	command := c.Selector.Command("rejoin").Code()
	var todo []string
	var running []int32
	for _, f := range forks.Found {
		if f.Running {
			running = append(running, f.Node)
			todo = append(todo, fmt.Sprintf("Broker %d runs on a forked history: %s. Clients that connect to it can lose writes. Run %s now.", f.Node, f.Evidence, command))
		} else {
			todo = append(todo, fmt.Sprintf("Do not start broker %d: %s. Run %s first.", f.Node, f.Evidence, command))
		}
	}
	if len(forks.Unread) > 0 {
		todo = append(todo, fmt.Sprintf("The hosts of brokers %s are unreachable. If they were lost before the recovery, boot them without starting Kafka, and run %s first.", humanize.Numbers(forks.Unread), command))
	}
	result.ForkedBrokers, result.ToDo = forks.Found, slices.Concat(todo, result.ToDo)
	if len(running) > 0 {
		result.Conclude(quorum.Degraded, fmt.Sprintf("The quorum works, but these brokers run on a forked history: %s.", humanize.Numbers(running)))
	}
}
