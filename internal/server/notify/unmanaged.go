package notify

import (
	"context"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/config"
	"migrator/internal/engine/status"
)

// Unmanaged alerts about clusters that no service is managing. Its alerts have their own state
// and incident key, so that resolving one cannot close an incident of the cluster itself.
type Unmanaged struct {
	File    config.File
	DataDir string
	Log     *slog.Logger

	clusters map[string]*unmanagedCluster
	running  sync.WaitGroup
}

type unmanagedCluster struct {
	cause  string
	status atomic.Pointer[status.Status]
	news   chan struct{}
	stop   context.CancelFunc
}

const unmanagedPrefix = "unmanaged-"

// Report replaces the set of unmanaged clusters. Calls must not overlap.
func (u *Unmanaged) Report(ctx context.Context, found map[string]status.Unmanaged) {
	names := slices.Collect(maps.Keys(found))
	if u.clusters == nil {
		u.clusters = map[string]*unmanagedCluster{}
		earlier, _ := fs.Glob(os.DirFS(u.DataDir), unmanagedPrefix+"*.json") // their alerts may still be open
		for _, file := range earlier {
			names = append(names, strings.TrimSuffix(strings.TrimPrefix(file, unmanagedPrefix), ".json"))
		}
	}
	for _, name := range names {
		if u.clusters[name] == nil {
			u.clusters[name] = u.start(ctx, name)
		}
	}
	for name, c := range u.clusters {
		if c.cause == found[name].Cause {
			continue
		}
		if c.cause = found[name].Cause; c.cause != "" {
			u.Log.Error("no service is managing a cluster", "cluster", name, "why", c.cause, "action", found[name].Action)
		}
		c.status.Store(new(found[name].Status(name, time.Now())))
		select {
		case c.news <- struct{}{}:
		default:
		}
	}
}

// Stop ends all deliveries. A later Report resumes them.
func (u *Unmanaged) Stop() {
	for _, c := range u.clusters {
		c.stop()
	}
	u.running.Wait()
	u.clusters = nil
}

func (u *Unmanaged) start(ctx context.Context, name string) *unmanagedCluster {
	c := &unmanagedCluster{news: make(chan struct{}, 1)}
	c.status.Store(new(status.Unmanaged{}.Status(name, time.Now())))
	ctx, c.stop = context.WithCancel(panics.WithHandler(ctx, func(_ any, stack []byte) {
		u.Log.Error("internal error in a notification", "cluster", name, "stack", string(stack))
	}))
	n := New(config.Migration{Name: name, Notify: config.Notify{Receivers: u.receivers(name)}}, u.DataDir, u.Log)
	n.statePath, n.incident = stateFile(filepath.Join(u.DataDir, unmanagedPrefix+name+".json")), "unmanaged"
	u.running.Go(func() {
		defer panics.Contain(ctx)
		n.Run(ctx, c.news, func() status.Status { return *c.status.Load() })
	})
	return c
}

// receivers of a cluster that the file lacks are those of the other clusters, each name once.
func (u *Unmanaged) receivers(name string) (all []config.Receiver) {
	for _, m := range u.File.Migrations {
		if m.Name == name {
			return m.Notify.Receivers
		}
		for _, r := range m.Notify.Receivers {
			if !slices.ContainsFunc(all, func(other config.Receiver) bool { return other.Name == r.Name }) {
				all = append(all, r)
			}
		}
	}
	return all
}
