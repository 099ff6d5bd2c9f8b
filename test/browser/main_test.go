// Package browser tests the dashboard end to end, with a real browser, the real service and a
// simulated cluster.
package browser

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"testing"
	"time"

	"github.com/chromedp/cdproto"
	"github.com/chromedp/chromedp"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/rehearse/lab/porttest"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/server/service"
	"migrator/internal/server/serving"
)

const name = "payments"

// testService is a service that can be killed and restarted at the same address.
type testService struct {
	t       *testing.T
	sim     *simcluster.Cluster
	dataDir string
	listen  string
	kill    func()

	users        []config.User // empty disables token authentication
	twoApprovals bool          // irreversible plans and reverts need two approvals

	pages config.Service // service.url and service.login
}

func serve(t *testing.T, o simcluster.Options, more ...func(*testService)) *testService {
	t.Helper()
	if testing.Short() {
		t.Skip("needs a browser")
	}
	t.Parallel()
	o.Name, o.Seed = name, 1
	s := &testService{t: t, sim: simcluster.New(o), dataDir: t.TempDir(), listen: porttest.Reserve(t)}
	for _, change := range more {
		change(s)
	}
	s.start()
	t.Cleanup(func() { s.kill() })
	return s
}

func (s *testService) start() {
	s.t.Helper()
	m := s.sim.Migration()
	m.Gates.PollInterval, m.Gates.GoodPolls = 100*time.Millisecond, 1
	if s.twoApprovals {
		m.Approvals = 2
	}
	svc, err := service.OpenWith(service.Options{File: config.File{Migrations: []config.Migration{m}}, DataDir: s.dataDir, Log: slog.New(slog.DiscardHandler)},
		func(_ config.Migration, record func() ([]journal.Entry, error), blobs execute.Blobs) orchestrate.Deps {
			process := s.sim.Live(simcluster.RecordFunc(record), blobs)
			return orchestrate.Deps{Observer: process, Executor: process, Canary: process}
		})
	if err != nil {
		s.t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended, listening := make(chan error, 1), make(chan struct{})
	go func() {
		ended <- serving.Run(ctx, svc, serving.Options{Listen: s.listen, Users: s.users, Pages: s.pages, Log: slog.New(slog.DiscardHandler), Listening: func(string) { close(listening) }})
	}()
	select {
	case <-listening:
	case err := <-ended:
		s.t.Fatal(err)
	}
	killed := false
	s.kill = func() {
		if killed {
			return
		}
		killed = true
		cancel()
		if err := <-ended; err != nil && !errors.Is(err, context.Canceled) {
			s.t.Log("the service exited:", err)
		}
	}
}

func (s *testService) url(path string) string { return "http://" + s.listen + path }

// browse starts a separate browser and opens a tab.
func browse(t *testing.T, width, height int, more ...chromedp.ExecAllocatorOption) context.Context {
	t.Helper()
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.WindowSize(width, height), chromedp.NoSandbox, chromedp.Flag("no-proxy-server", true), chromedp.Env("TMPDIR="+shortTempDir(t)))
	if os.Getenv("MIGRATOR_SEE_BROWSER") != "" {
		options = append(options, chromedp.Flag("headless", false))
	}
	allocated, stop := chromedp.NewExecAllocator(t.Context(), append(options, more...)...)
	t.Cleanup(stop)
	tab, closeTab := chromedp.NewContext(allocated)
	t.Cleanup(closeTab)
	tab, cancel := context.WithTimeout(tab, 12*time.Minute)
	t.Cleanup(cancel)
	return tab
}

// shortTempDir creates a temporary directory. The path of t.TempDir is too long for the browser's
// Unix socket.
func shortTempDir(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "tab") //nolint:usetesting // see above
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) }) // an exiting browser may still be writing files
	return dir
}

func do(t *testing.T, tab context.Context, actions ...chromedp.Action[chromedp.Void]) {
	t.Helper()
	if err := chromedp.Do(tab, actions...); err != nil {
		t.Fatal(err)
	}
}

// evalJS evaluates a JavaScript expression in the page.
func evalJS[T any](t *testing.T, tab context.Context, expression string) T {
	t.Helper()
	value, err := chromedp.Run(tab, chromedp.Evaluate[T](expression))
	if err != nil {
		t.Fatalf("%s: %v", expression, err)
	}
	return value
}

// submit clicks a form's button and waits for the response page to load.
func submit(t *testing.T, tab context.Context, button string) {
	t.Helper()
	evalJS[bool](t, tab, `window.answered = false, true`)
	do(t, tab, chromedp.Click(button))
	waitUntil(t, tab, "a response to "+button, `window.answered === undefined && document.readyState === "complete"`)
}

// waitUntil polls a JavaScript expression until it is true.
func waitUntil(t *testing.T, tab context.Context, description, expression string) {
	t.Helper()
	timeout := time.After(90 * time.Second)
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		holds, err := chromedp.Run(tab, chromedp.Evaluate[bool](expression))
		// The browser rejects an evaluation while the tab navigates. An exception has another type.
		if _, rejected := errors.AsType[*cdproto.Error](err); err != nil && !rejected {
			t.Fatalf("%s: %v", description, err)
		}
		if holds {
			return
		}
		select {
		case <-tick.C:
		case <-timeout:
			t.Fatalf("%s: timed out after 90 s (last error: %v); page text:\n%s", description, err, evalJS[string](t, tab, `document.body.innerText.slice(0, 1500)`))
		}
	}
}

func isNightly() bool { return os.Getenv("MIGRATOR_NIGHTLY") != "" }

// nightly keeps an expensive test out of `make test`.
func nightly(t *testing.T) {
	t.Helper()
	if !isNightly() {
		t.Skip("runs in the browser suite, or with MIGRATOR_NIGHTLY=1")
	}
}
