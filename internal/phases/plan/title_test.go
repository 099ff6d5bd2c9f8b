package plan

import "testing"

func TestTitle_ShortensALargeBatch(t *testing.T) {
	s := Step{Sentence: "restart broker 1, 2, 3, 4, 5, 6, 7, 8 in kraft mode", Batch: []int32{1, 2, 3, 4, 5, 6, 7, 8}}
	if got := s.Title(); got != "restart broker 1, 2, 3 and 5 more in kraft mode" {
		t.Error(got)
	}
}
