package survey

import (
	"context"
	"fmt"
	"sync"

	"migrator/internal/base/panics"
	"migrator/internal/config"
	"migrator/internal/preflight/findings"
	"migrator/internal/remote"
)

// StaysOff checks whether each node starts at boot, with one service manager query per node. The
// result has a message with a remedy for a node that does not, and "" for the others. It omits
// nodes whose manager did not respond.
func StaysOff(ctx context.Context, nodes []config.Node) map[int32]string {
	out := map[int32]string{}
	sem := make(chan struct{}, machinesAtOnce)
	var wg sync.WaitGroup
	var mu sync.Mutex
	for _, n := range nodes {
		wg.Go(func() {
			defer panics.Contain(ctx)
			inTurn(sem, func() {
				if text, known := checkStartsAtBoot(ctx, n); known {
					mu.Lock()
					defer mu.Unlock()
					out[n.ID] = text
				}
			})
		})
	}
	wg.Wait()
	return out
}

func checkStartsAtBoot(ctx context.Context, n config.Node) (text string, known bool) {
	if _, ok := findings.ManagerOf(n); !ok {
		return "", true // there is no service manager to query
	}
	conn, err := remote.Open(n.Access)
	if err != nil {
		return "", false
	}
	seen, ok := fact(ctx, "the service manager of "+n.Name(), looker{machine: conn, node: n}.manager).Get()
	if !ok {
		return "", false
	}
	why, fix := findings.StaysOff(n, seen.Managed)
	if why == "" {
		return "", true
	}
	return fmt.Sprintf("%s on %s does not start at boot: %s. On its host: %s", n.Name(), n.Host, why, fix), true
}
