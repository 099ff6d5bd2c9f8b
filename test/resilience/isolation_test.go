package resilience

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"migrator/internal/config"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/observe"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/facts"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/server/notify"
)

// twoClusters is a service with the migrations "faulty" and "healthy", and a webhook.
func twoClusters(t *testing.T) (setup, <-chan notify.Message) {
	messages := make(chan notify.Message, 100)
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, req *http.Request) {
		var m notify.Message
		if err := json.NewDecoder(req.Body).Decode(&m); err != nil {
			t.Error(err)
		}
		messages <- m
	}))
	t.Cleanup(hook.Close)
	s := setup{dir: t.TempDir(), receiver: config.Receiver{Name: "pager", Kind: config.Webhook, URL: hook.URL}}
	for _, name := range []string{"faulty", "healthy"} {
		s.clusters = append(s.clusters, simcluster.New(simcluster.Options{Name: name, Seed: 1, Speed: 100}))
	}
	return s, messages
}

// changingObserver changes each snapshot.
type changingObserver struct {
	orchestrate.Observer
	change func(*facts.Snapshot)
}

func (o changingObserver) Round(ctx context.Context, want observe.Want) facts.Snapshot {
	s := o.Observer.Round(ctx, want)
	o.change(&s)
	return s
}

// rename gives a simulated cluster an id of its own: a service rejects two of one id.
func rename(s *facts.Snapshot) {
	s.ClusterID = facts.Known("AAAAAAAAAAAAAAAAAAAAAg", "test", s.Begun)
}

// onlyFaultyIsBroken checks what an operator sees, and that the other migration works on.
func onlyFaultyIsBroken(t *testing.T, r *running, messages <-chan notify.Message, cause string) {
	t.Helper()
	s := r.await("faulty", 2*time.Minute, broken)
	if !s.Critical() || s.RunStatus != status.Blocked || !strings.Contains(s.Story.Why, cause) {
		t.Errorf("severity %s, run status %s, cause %q; want a cause with %q", s.Severity, s.RunStatus, s.Story.Why, cause)
	}
	for notified := false; !notified; {
		select {
		case m := <-messages:
			notified = m.Migration == "faulty" && m.Kind == "critical" && strings.Contains(m.Why, cause)
		case <-time.After(2 * time.Minute):
			t.Fatal("no critical notification")
		}
	}
	var refusal *orchestrate.Refusal
	if err := r.do("faulty", orchestrate.Command{Verb: orchestrate.Retry}); !errors.As(err, &refusal) || refusal.Code != "broken" {
		t.Errorf("retry: %v", err)
	}
	r.renderAll("faulty")
	r.render("/back?name=faulty")
	if body := r.get("/metrics").Body.String(); !strings.Contains(body, `migrator_severity{migration="faulty",severity="critical"} 1`) {
		t.Error("the metrics do not report it")
	}
	if err := r.do("healthy", orchestrate.Command{Verb: orchestrate.Pause}); err != nil || r.status("healthy").Critical() {
		t.Errorf("the other migration: %v, %+v", err, r.status("healthy").Conditions())
	}
}

type panickingExecutor struct{ orchestrate.Executor }

func (panickingExecutor) Do(context.Context, execute.Task) (execute.Result, error) { panic("boom") }

func TestService_PanicBreaksOnlyItsMigration(t *testing.T) {
	for where, inject := range map[string]func(*orchestrate.Deps){
		"observer": func(d *orchestrate.Deps) {
			d.Observer = changingObserver{d.Observer, func(*facts.Snapshot) { panic("boom") }}
		},
		"action": func(d *orchestrate.Deps) { d.Executor = panickingExecutor{d.Executor} },
		"loop":   func(d *orchestrate.Deps) { d.Canary = panickingCanary{d.Canary} },
	} {
		t.Run(where, func(t *testing.T) {
			t.Parallel()
			s, messages := twoClusters(t)
			s.wrap = func(name string, deps *orchestrate.Deps) {
				if name == "faulty" {
					inject(deps)
				} else {
					deps.Observer = changingObserver{deps.Observer, rename}
				}
			}
			onlyFaultyIsBroken(t, start(t, s), messages, "panic: boom")
		})
	}
}

type panickingCanary struct{ orchestrate.Canary }

func (panickingCanary) Quiet(bool) { panic("boom") }

func TestService_UnreadableJournalBreaksOnlyItsMigration(t *testing.T) {
	t.Parallel()
	s, messages := twoClusters(t)
	s.wrap = func(name string, deps *orchestrate.Deps) {
		if name == "healthy" {
			deps.Observer = changingObserver{deps.Observer, rename}
		}
	}
	r := start(t, s)
	for _, name := range r.Names() {
		r.await(name, time.Minute, func(s status.Status) bool { return s.Seq > 0 })
	}
	r.stop()
	flipByte(t, filepath.Join(s.dir, "journal.db"), "faulty")
	onlyFaultyIsBroken(t, start(t, s), messages, "fails its checksum")
}

// flipByte damages the first journal entry of one migration.
func flipByte(t *testing.T, path, migration string) {
	t.Helper()
	db, err := bbolt.Open(path, 0o600, nil)
	if err != nil {
		t.Fatal(err)
	}
	err = db.Update(func(tx *bbolt.Tx) error {
		bucket := tx.Bucket([]byte("migrations")).Bucket([]byte(migration))
		key, value := bucket.Cursor().First()
		value = append([]byte(nil), value...)
		value[len(value)/2] ^= 1
		return bucket.Put(key, value)
	})
	if err := errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}
}
