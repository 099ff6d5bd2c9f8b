package httpapi

import (
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/iotest"

	"migrator/internal/engine/status"
)

const formType = "application/x-www-form-urlencoded"

func withContentType(kind string) func(*http.Request) {
	return func(r *http.Request) { r.Header.Set("Content-Type", kind) }
}

func TestPost_RejectsBadBodyAndExecutesNothing(t *testing.T) {
	long := strings.Repeat("x", maxBody)
	for name, row := range map[string]struct {
		kind, body string
		status     int
	}{
		"oversized form":              {formType, "reason=" + long, 413},
		"oversized JSON":              {"application/json", `{"reason":"` + long + `"}`, 413},
		"JSON with oversized padding": {"application/json", "{}" + strings.Repeat(" ", maxBody), 413},
		"oversized multipart form":    {"multipart/form-data; boundary=b", "--b\r\n" + long, 413},
		"bad escape in a form":        {formType, "digest=%zz", 400},
		"semicolon in a form":         {formType, "digest=d1;confirm=payments", 400},
		"repeated form field":         {formType, "digest=&digest=d1", 400},
		"unknown form field":          {formType, "digets=d1", 400},
		"truncated JSON as a form":    {formType, `{"digest":`, 400},
		"truncated JSON":              {"application/json", `{"digest":`, 400},
		"text after the JSON object":  {"application/json", `{} {"digest":"d1"}`, 400},
	} {
		t.Run(name, func(t *testing.T) {
			m := waiting()
			m.now.RunStatus = status.Executing // so that a command that gets through returns at once
			s := newServer(t, m, nil)
			for _, verb := range verbs() {
				if w := post(s, "/api/v1/migrations/payments/"+string(verb), row.body, withContentType(row.kind)); w.Code != row.status {
					t.Errorf("%s: HTTP %d, want %d", verb, w.Code, row.status)
				}
			}
			if got := m.commands(); len(got) > 0 {
				t.Errorf("executed %+v", got)
			}
		})
	}
}

func TestPost_ExplainsAnOversizedBody(t *testing.T) {
	w := post(newServer(t, waiting(), nil), pausePath, strings.Repeat(" ", maxBody+1), withContentType("application/json"))
	if p := problemIn(t, w); p.Code != "too-large" || !strings.Contains(p.Detail, "nothing was executed") {
		t.Errorf("got %+v", p)
	}
}

func TestPost_RejectsInterruptedBody(t *testing.T) {
	m := waiting()
	w := post(newServer(t, m, nil), "/api/v1/migrations/payments/pause", "", func(r *http.Request) {
		r.Header.Set("Content-Type", formType)
		r.Body = io.NopCloser(io.MultiReader(strings.NewReader("reason=a"), iotest.ErrReader(errors.New("connection reset"))))
	})
	if w.Code != http.StatusBadRequest || len(m.commands()) > 0 {
		t.Errorf("HTTP %d, commands %+v", w.Code, m.commands())
	}
}

func TestPost_AcceptsBodyAtTheLimit(t *testing.T) {
	m := waiting()
	reason := strings.Repeat("x", maxBody-len("reason="))
	w := post(newServer(t, m, nil), "/api/v1/migrations/payments/pause", "reason="+reason, withContentType(formType))
	if got := m.commands(); w.Code != http.StatusSeeOther || len(got) != 1 || got[0].Reason != reason {
		t.Errorf("HTTP %d, %d commands", w.Code, len(got))
	}
}

// `curl -d` sends this content type by default.
func TestPost_ReadsJSONThatIsLabeledAsAForm(t *testing.T) {
	m := waiting()
	w := post(newServer(t, m, nil), "/api/v1/migrations/payments/pause", `{"actor":"deploy-job"}`, withContentType(formType))
	if got := m.commands(); w.Code != http.StatusOK || len(got) != 1 || got[0].Actor != "deploy-job" {
		t.Errorf("HTTP %d, commands %+v", w.Code, got)
	}
}
