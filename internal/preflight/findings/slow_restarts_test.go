package findings

import (
	"strings"
	"testing"
	"time"

	"migrator/internal/kafka/facts"
)

func TestSlowTopicConfigs(t *testing.T) {
	for config, key := range map[string]string{
		`"flush.messages":"1"`:                             "flush.messages",
		`"flush.messages":"100000"`:                        "",
		`"flush.ms":"0"`:                                   "flush.ms",
		`"segment.bytes":"1024"`:                           "segment.bytes",
		`"segment.bytes":"52428800"`:                       "",
		`"segment.ms":"1000"`:                              "segment.ms",
		`"segment.ms":"1000","retention.ms":"60000"`:       "",
		`"segment.ms":"600000","retention.ms":"-1"`:        "",
		`"segment.ms":"1000","cleanup.policy":"compact"`:   "",
		`"segment.ms":"3600866","retention.ms":"86400866"`: "",
	} {
		f := judged(t, withZnodes(map[string]*string{"/config/topics/orders": new(`{"version":1,"config":{` + config + `}}`)}), "MIG228")
		if (f.Verdict == Found) != (key != "") || key != "" && !strings.HasSuffix(f.Items[0].Fix, "--delete-config "+key) {
			t.Errorf("%s: %+v", config, f)
		}
	}
}

func TestLoweredBrokerConfigs(t *testing.T) {
	for dynamic, want := range map[string]Verdict{"1": Found, "4": Clear, "8": Clear} {
		s := withZnodes(map[string]*string{"/config/brokers/<default>": settings(`"num.replica.fetchers":"` + dynamic + `"`)})
		f := judged(t, withFile(s, 1, "num.replica.fetchers=4\n"), "MIG229")
		if f.Verdict != want || want == Found && !strings.HasSuffix(f.Items[0].Fix, "--entity-default --alter --delete-config num.replica.fetchers") {
			t.Errorf("%s: %+v", dynamic, f)
		}
	}
}

func TestADeletionThatHasJustStartedIsNoFinding(t *testing.T) {
	s := withZnodes(map[string]*string{"/admin/delete_topics/orders": nil}) // created at time 0
	tree, _ := s.Tree.Get()
	s.Tree = facts.Known(tree, "test", time.Unix(5, 0))
	if f := judged(t, s, "MIG225"); f.Verdict != Clear {
		t.Errorf("%+v", f)
	}
}
