package gates

import (
	"strings"
	"testing"
	"time"
)

func TestEvidence_AnOutdatedAnswerIsNotCalledUnreachable(t *testing.T) {
	v := loaded(time.Unix(1e9, 0))
	v.Now = v.Now.Add(time.Hour)
	if leader := freshLeader(&v); leader.Known() || strings.Contains(leader.Cause(), "unreachable") {
		t.Errorf("leader: known %t, cause %q", leader.Known(), leader.Cause())
	}
}
