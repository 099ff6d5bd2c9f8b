package status

import (
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
)

func TestAnOutageAfterFinalizeIsAsOldAsItsCause(t *testing.T) {
	in := threeBrokerInput(cluster.Finalize)
	in.State.Finished = true
	in.Now = moment.Add(15 * time.Minute)
	began := in.Now.Add(-11 * time.Second)
	removeFromISR(&in, 3)
	failGate(&in, gates.ISRFull, "3 under-replicated partitions")
	in.Judgement.Verdicts[len(in.Judgement.Verdicts)-1].Since = began

	if story := Build(in).Story; story.Since == nil || !story.Since.Equal(began) {
		t.Errorf("%q since %v, want %v", story.Headline, story.Since, began)
	}
}
