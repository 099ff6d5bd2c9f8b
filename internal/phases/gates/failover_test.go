package gates

import (
	"slices"
	"testing"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/phases/plan"
)

var ordersConfig = kraftlog.Entity{Kind: kraftlog.TopicConfig, Name: "orders"}

// beforeStop returns two scans with these settings, before the restart of a controller. 3002 is active.
func beforeStop(id int32, zk, log kraftlog.Settings) (views []View) {
	for _, at := range []time.Time{moment.Add(-2 * time.Second), moment} {
		v := loaded(at)
		withSettings(&v, zk, log)
		v.Step = &Step{Kind: plan.Roll, Batch: []int32{id}}
		views = append(views, v)
	}
	return views
}

func TestFailoverSafe_HoldsForChangesThatOnlyZooKeeperHas(t *testing.T) {
	short, long := kraftlog.Settings{ordersConfig: {"retention.ms": "1"}}, kraftlog.Settings{ordersConfig: {"retention.ms": "9"}}
	broker := kraftlog.Entity{Kind: kraftlog.BrokerConfig, Name: "1"}
	acl := kraftlog.Settings{kraftlog.RulesOf("Topic", "orders", false): {kraftlog.Rule("User:eve", "Allow", "Read", "*"): ""}}
	login := kraftlog.Settings{{Kind: kraftlog.Scram, Name: "app"}: {scram256: "digest"}}
	for name, tt := range map[string]struct {
		zk, log kraftlog.Settings
		want    Result
		applies []string
	}{
		"no difference":             {short, short, Pass, nil},
		"a raised retention":        {long, short, Fail, []string{"retention.ms"}},
		"a deleted retention":       {nil, short, Fail, []string{"retention.ms"}},
		"a new ACL":                 {acl, nil, Fail, nil},
		"a revoked ACL":             {nil, acl, Fail, nil},
		"a new login":               {login, nil, Fail, nil},
		"logins that Kafka dropped": {nil, login, Pass, nil},
		"two broker configs":        {kraftlog.Settings{broker: {"a": "1", "b": "2"}}, nil, Fail, []string{"a", "b"}},
		"a config beside a secret":  {kraftlog.Settings{broker: {"a": "1", "ssl.key.password": kraftlog.Hidden}}, nil, Fail, nil},
	} {
		views := beforeStop(3002, tt.zk, tt.log)
		var memory Memory
		for _, v := range views {
			_, memory = Judge(memory, v, nil)
		}
		var applies []string
		for _, c := range memory.Resync(views[1].Snapshot, nil).Configs {
			applies = append(applies, c.Keys...)
		}
		if got := judged(t, FailoverSafe, views...); got.Result != tt.want || !slices.Equal(applies, tt.applies) {
			t.Errorf("%s: %s (%s), and the repair applies %v", name, got.Result, got.Evidence, applies)
		}
	}
}

func TestFailoverSafe_HoldsOnlyAStopThatCausesAnElection(t *testing.T) {
	for name, tt := range map[string]struct {
		stopped int32
		edit    func(*View)
		want    Result
	}{
		"a follower":        {3001, func(*View) {}, Pass},
		"the last follower": {3001, func(v *View) { v.Snapshot.API[3003] = unknown[facts.API]() }, Fail},
		"an unknown leader": {3001, func(v *View) { v.Snapshot.Quorum = nil }, Fail},
		"a drill":           {3001, func(v *View) { v.Step = &Step{Kind: plan.DrillStep} }, Fail},
		"a failed leader":   {3002, func(v *View) { v.Snapshot.Running[3002] = known(false, moment) }, Pass},
	} {
		views := beforeStop(tt.stopped, kraftlog.Settings{ordersConfig: {"retention.ms": "9"}}, nil)
		tt.edit(&views[1])
		if got := judged(t, FailoverSafe, views...); got.Result != tt.want {
			t.Errorf("%s: %s: %s", name, got.Result, got.Evidence)
		}
	}
}

func TestFailoverSafe_NeedsANewAndCompleteComparison(t *testing.T) {
	opened := func(v *View, ago time.Duration) { v.Step.Opened, v.Step.OpenedAt = true, moment.Add(-ago) }
	unreadable := func(v *View) {
		change(&v.Snapshot.ZKTopics, func(z *facts.ZKTopics) { z.Settings = unknown[kraftlog.Settings]() })
	}
	for name, tt := range map[string]struct {
		edit func(first, last *View)
		want Result
	}{
		"a new scan":             {func(_, v *View) { opened(v, time.Second) }, Pass},
		"a scan before the step": {func(first, v *View) { opened(v, time.Second); v.Snapshot.ZKTopics = first.Snapshot.ZKTopics }, Unknown},
		"a change in one scan":   {func(_, v *View) { withSettings(v, kraftlog.Settings{ordersConfig: {"retention.ms": "9"}}, nil) }, Unknown},
		"no log":                 {func(_, v *View) { v.Snapshot.Log = unknown[facts.Log]() }, Unknown},
		"unreadable configs":     {func(_, v *View) { unreadable(v) }, Unknown},
		"for minutes, which an operator can override": {func(first, v *View) {
			unreadable(first)
			unreadable(v)
			first.Now = moment.Add(-2 * unscannedLimit)
		}, Fail},
	} {
		views := beforeStop(3002, nil, nil)
		tt.edit(&views[0], &views[1])
		if got := judged(t, FailoverSafe, views...); got.Result != tt.want || got.Result == Fail && len(got.Subjects) == 0 {
			t.Errorf("%s: %s: %s", name, got.Result, got.Evidence)
		}
	}
}
