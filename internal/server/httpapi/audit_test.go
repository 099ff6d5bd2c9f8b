package httpapi

import (
	"net/http"
	"strings"
	"testing"
)

// That both stores differ is an answer: a refusal would hide what differs.
func TestAnAuditAnswersWithItsDifferences(t *testing.T) {
	s := newServer(t, waiting(), nil)
	w := post(s, "/api/v1/migrations/payments/audit", "", nil)
	if w.Code != http.StatusOK || !strings.Contains(w.Body.String(), `"agree":false`) || !strings.Contains(w.Body.String(), "topic a is only in ZooKeeper") {
		t.Errorf("HTTP %d: %s", w.Code, w.Body)
	}
	if w := post(s, "/api/v1/migrations/orders/audit", "", nil); w.Code != http.StatusNotFound {
		t.Errorf("a migration that does not exist: HTTP %d", w.Code)
	}
}
