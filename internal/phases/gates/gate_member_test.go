package gates

import (
	"testing"
	"time"

	"migrator/internal/phases/plan"
)

func spareBroker(at time.Time) View {
	v := dualWriting(at)
	v.Member = &plan.Member{Node: 9}
	return v
}

func TestMemberGates_FailForAServingBrokerAndAllowNoOverride(t *testing.T) {
	v := spareBroker(moment)
	v.Member.Node = 1
	for _, gate := range []string{NotInISR, NoReplicas, BrokerGone, Unregistered} {
		if got := judged(t, gate, v); got.Result != Fail || len(got.Subjects) > 0 {
			t.Errorf("%s is %s, with the subjects %v", gate, got.Result, got.Subjects)
		}
	}
}
