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

// StaysOff asks what manages each of the nodes whether it comes back when its
// machine reboots, in one command each. The text says what to type there, and is
// empty where all is well; a node whose manager did not answer is left out.
func StaysOff(ctx context.Context, nodes []config.Node) map[int32]string {
	out := map[int32]string{}
	turns := make(chan struct{}, machinesAtOnce)
	var wg sync.WaitGroup
	var mu sync.Mutex
	for _, n := range nodes {
		wg.Go(func() {
			defer panics.Contain(ctx)
			inTurn(turns, func() {
				if text, known := staysOff(ctx, n); known {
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

func staysOff(ctx context.Context, n config.Node) (text string, known bool) {
	if _, ok := findings.ManagerOf(n); !ok {
		return "", true // nobody can be asked
	}
	machine, err := remote.Open(n.Access)
	if err != nil {
		return "", false
	}
	seen, ok := fact(ctx, "the service manager of "+n.Name(), looker{machine: machine, node: n}.manager).Get()
	if !ok {
		return "", false
	}
	why, fix := findings.StaysOff(n, seen.Managed)
	if why == "" {
		return "", true
	}
	return fmt.Sprintf("%s on %s does not start at boot: %s. On its host: %s", n.Name(), n.Host, why, fix), true
}
