package httpapi

import (
	"net/http"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
)

func TestRevertPage_PausesOnlyWithItsButton(t *testing.T) {
	unattended := func(m *config.Migration) {
		if m.Name == "b" {
			m.Approve = []cluster.Phase{cluster.Initial}
		}
	}
	withFleet(t, unattended, func(f simulatedFleet) {
		const page = "/back?name=b&to=initial"
		shows := func(user, path, text string) bool {
			return strings.Contains(getPageAs(f.Server, path, f.tokens[user]), text)
		}
		m, _ := f.service.Machine("b")
		f.expect("operator", "advance", f.review(), "a started", "b started", "c scheduled")
		f.await("b", func(s status.Status) bool { return s.RevertAwaitsStep() && s.Step.StoppedNode() })
		if !shows("operator", page, ">Pause for this revert<") || shows("viewer", page, "/pause") || m.Status().Pause != nil {
			f.t.Fatalf("pause %+v after %s", m.Status().Pause, getPageAs(f.Server, page, f.tokens["operator"]))
		}
		w := post(f.Server, "/api/v1/migrations/b/pause", "page=/back&to=initial", func(r *http.Request) {
			withContentType(formType)(r)
			bearer(f.tokens["operator"])(r)
		})
		if next := w.Header().Get("Location"); next != page {
			f.t.Fatalf("HTTP %d to %q", w.Code, next)
		}
		f.await("b", func(s status.Status) bool { return s.RunStatus == status.Paused })
		if !shows("first", page, `id="approve"`) || !shows("first", "/?name=b", `id="review-revert"`) {
			f.t.Errorf("the revert is not offered: %+v", m.Status().Story)
		}
	})
}
