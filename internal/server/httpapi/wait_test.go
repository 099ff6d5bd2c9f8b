package httpapi

import (
	"encoding/json"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/engine/status"
)

func TestWait_ReturnsOnStateOrTimeout(t *testing.T) {
	for name, row := range map[string]struct {
		query   string
		reached bool
		after   time.Duration
	}{
		"state reached":        {"?for=finished,blocked&timeout=1m", true, 10 * time.Second},
		"timeout":              {"?for=finished&timeout=30s", false, 30 * time.Second},
		"already in the state": {"?for=running", true, 0},
		"default states":       {"", true, 10 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				m := waiting()
				m.now.Story.State = status.StoryWorking
				go func() {
					time.Sleep(10 * time.Second)
					m.publish(func(now *status.Status) { now.Story.State = status.StoryStopped })
				}()
				start := time.Now()
				var got waited
				if err := json.Unmarshal(get(newServer(t, m, nil), "/api/v1/migrations/payments/wait"+row.query).Body.Bytes(), &got); err != nil {
					t.Fatal(err)
				}
				if got.Reached != row.reached || time.Since(start) != row.after {
					t.Errorf("reached %t after %s", got.Reached, time.Since(start))
				}
				time.Sleep(time.Minute)
			})
		})
	}
	for _, wrong := range []string{"?for=soon", "?for=done", "?timeout=1h", "?timeout=x"} {
		if code := get(newServer(t, waiting(), nil), "/api/v1/migrations/payments/wait"+wrong).Code; code != http.StatusBadRequest {
			t.Errorf("%s: HTTP %d", wrong, code)
		}
	}
}
