package startcheck

import (
	"slices"
	"testing"
)

func TestInterpretLogins_PassesOnlyACompleteAnswerWithoutFaults(t *testing.T) {
	if got, _ := interpretLogins("SLF4J: no binding\nend\n"); !got.Tried || len(got.Faults) > 0 || got.NotRun != "" {
		t.Errorf("a clean answer: %+v", got)
	}
	if got, rejected := interpretLogins("rejected\tkafka@R:/k:1\njava.lang.OutOfMemoryError\n"); got.Tried || got.NotRun == "" || len(rejected) != 1 {
		t.Errorf("an answer without an end: %+v", got)
	}
	got, rejected := interpretLogins("rejected\tkafka@R:/k:1\nfault\tzookeeper\tno key\nfault\t3\trefused\nfault\t1\trefused\nend\n")
	if want := []string{"cannot use ZooKeeper: no key", "cannot use brokers 1, 3: refused"}; !slices.Equal(got.Faults, want) || !slices.Equal(rejected, []string{"kafka@R:/k:1"}) {
		t.Errorf("%+v", got)
	}
}
