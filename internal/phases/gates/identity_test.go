package gates

import (
	"strings"
	"testing"
	"time"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

func TestSameIdentity_NamesWhatThePlanDidNotChange(t *testing.T) {
	registers := func(endpoints string) func(*View) {
		return func(v *View) {
			change(&v.Snapshot.Registered, func(list *[]facts.Registration) { (*list)[0].Endpoints = endpoints })
		}
	}
	plans := func(before, after string) func(*View) {
		return func(v *View) {
			v.Step.Baseline.Identity[1] = v.Step.Baseline.Identity[1].Planning([]byte(before), []byte(after))
		}
	}
	inKRaft := func(port uint16) func(*View) {
		return func(v *View) {
			v.Step.Mode = cluster.KRaft
			change(&v.Snapshot.Log, func(l *facts.Log) {
				l.Image.Brokers[1] = kraftlog.Broker{Rack: ptr(v.Step.Baseline.Identity[1].Values[rackAspect]),
					Endpoints: []kraftlog.Endpoint{{Name: "EXTERNAL", Host: "10.0.0.1", Port: port}, {Name: "INTERNAL", Host: "b1", Port: 9092}}}
			})
		}
	}
	moved := registers("INTERNAL://b1:9092,EXTERNAL://10.0.0.2:9094")
	for name, tt := range map[string]struct {
		edits []func(*View)
		want  Result
		says  string
	}{
		"an endpoint moves":   {[]func(*View){moved}, Fail, `the EXTERNAL endpoint of broker 1 changed from "10.0.0.1:9094" to "10.0.0.2:9094"`},
		"a listener is gone":  {[]func(*View){registers("INTERNAL://b1:9092")}, Fail, "EXTERNAL"},
		"the plan moves it":   {[]func(*View){moved, plans("advertised.listeners=external://a:1", "advertised.listeners=external://b:1")}, Pass, ""},
		"it moves another":    {[]func(*View){moved, plans("advertised.listeners=INTERNAL://a:1", "advertised.listeners=INTERNAL://b:1")}, Fail, "EXTERNAL"},
		"a pod gets a new IP": {[]func(*View){moved, func(v *View) { v.Settings.Pods = []int32{1} }}, Pass, ""},
		"the same in KRaft":   {[]func(*View){inKRaft(9094)}, Pass, ""},
		"another in KRaft":    {[]func(*View){inKRaft(9095)}, Fail, "10.0.0.1:9095"},
		"a translation is no change": {[]func(*View){registers("INTERNAL://b1:9092,EXTERNAL://10.0.0.1:9094,PLAINTEXT://x:9092"),
			plans("advertised.host.name=k1", "advertised.listeners=PLAINTEXT://k1:9092")}, Fail, "PLAINTEXT"},
		"the rack": {[]func(*View){func(v *View) {
			change(&v.Snapshot.Registered, func(list *[]facts.Registration) { (*list)[0].Rack = "elsewhere" })
		}}, Fail, "the rack of broker 1"},
		"a directory is gone":         {[]func(*View){func(v *View) { v.Snapshot.LogDirs[1] = known([]string{"/d1"}, moment) }}, Fail, `from "/d1,/d2" to "/d1"`},
		"the directories are unknown": {[]func(*View){func(v *View) { v.Snapshot.LogDirs[1] = unknown[[]string]() }}, Unknown, "log directories"},
		"it is not registered":        {[]func(*View){func(v *View) { v.Snapshot.Registered = known([]facts.Registration{}, moment) }}, Unknown, "not registered"},
	} {
		v := described(moment)
		for _, edit := range tt.edits {
			edit(&v)
		}
		if got := judged(t, SameIdentity, v); got.Result != tt.want || !strings.Contains(got.Evidence, tt.says) {
			t.Errorf("%s: %s: %s\nwant %s with %s", name, got.Result, got.Evidence, tt.want, tt.says)
		}
	}
}

func loggedIn(at time.Time) View {
	v := provisioned(at)
	checks := map[int32]facts.LoginCheck{}
	for _, n := range v.Settings.Inventory.Controllers {
		checks[n.ID] = facts.LoginCheck{Tried: true}
	}
	v.Snapshot.Logins = known(checks, at)
	return v
}

func TestControllerLogins_FailsForAFaultAndForACheckThatCannotRun(t *testing.T) {
	for says, check := range map[string]facts.LoginCheck{"cannot use broker 2": {Tried: true, Faults: []string{"cannot use broker 2"}}, "cannot be checked: no sudo": {NotRun: "no sudo"}} {
		v := loggedIn(moment)
		checks, _ := v.Snapshot.Logins.Get()
		checks[v.Settings.Inventory.Controllers[1].ID] = check
		if got := judged(t, ControllerLogins, v); got.Result != Fail || !strings.Contains(got.Evidence, says) || len(got.Subjects) != 1 {
			t.Errorf("%s: %+v", says, got)
		}
	}
}

func TestTopicIDsStored_AFailingScanCanBeOverriddenOnlyInARevert(t *testing.T) {
	for revert, want := range map[bool]Result{false: Unknown, true: Fail} {
		v := rolling(moment)
		v.Revert, v.Step.NotBefore = revert, moment.Add(-3*time.Minute)
		v.Snapshot.ZKTopics = facts.Unknown[facts.ZKTopics]("invalid JSON", "scan", moment)
		if got := judged(t, TopicIDsStored, v); got.Result != want || (len(got.Subjects) == 1) != revert {
			t.Errorf("in a revert: %t: %+v", revert, got)
		}
	}
}
