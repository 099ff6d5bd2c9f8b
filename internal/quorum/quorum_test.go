package quorum

import (
	"math/bits"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
)

func TestLosing_MatchesBruteForce(t *testing.T) {
	for n := 1; n <= 9; n++ {
		for lost := range uint(1) << n {
			want := Lossless
			for subset := range uint(1) << n {
				switch {
				case 2*bits.OnesCount(subset) <= n:
				case subset&lost == 0:
					want = GoesOn
				case subset&lost == subset:
					want = MayLose
				}
			}
			if got := Losing(bits.OnesCount(lost), n); got != want {
				t.Fatalf("losing %b of %d: %s, want %s", lost, n, got, want)
			}
		}
	}
}

func TestAnalyze_WeaknessesAndAdvice(t *testing.T) {
	for text, want := range map[string]struct{ weak, first string }{
		"eu-west=2, eu-east=1": {"eu-west has 2 of 3 voters: if it is lost, the quorum stops, and a recovery may lose", "1-1-1"},
		"2-2":                  {"b has 2 of 4 voters: if it is lost, the quorum stops, and a recovery loses nothing", "1-1-1"},
		"2-2-2":                {"waits for 4 voters", "1-1-1-1"},
		"1":                    {"every controller restart", "1-1-1"},
		"1,1,1":                {"", "1-1-1-1"},
	} {
		l, err := ParseLayout(text)
		if err != nil {
			t.Fatal(err)
		}
		a := Analyze(l)
		if weak := strings.Join(a.Weak, "\n"); !strings.Contains(weak, want.weak) || want.weak == "" && weak != "" {
			t.Errorf("%s: weaknesses %q", text, weak)
		}
		if a.Advice[0].Layout != want.first || !slices.IsSortedFunc(a.Advice, func(x, y Advice) int { return x.Voters - y.Voters }) {
			t.Errorf("%s: advice %v", text, a.Advice)
		}
	}
	for _, text := range []string{"", "a=0", "a=1,a=2", "three", "=2", "a=-1", "1-9223372036854775807"} {
		if l, err := ParseLayout(text); err == nil {
			t.Errorf("invalid layout %q was parsed as %v", text, l)
		}
	}
}

func leaderResponse(id int32, highWatermark int64) facts.Quorum {
	q := facts.Quorum{IsLeader: true, HasLeader: true, Leader: id, Epoch: id, HighWatermark: highWatermark, HasHighWatermark: true}
	for voter := range int32(3) {
		q.Voters = append(q.Voters, facts.Replica{ID: voter + 1, LogEndOffset: highWatermark})
	}
	return q
}

func TestJudge_Verdicts(t *testing.T) {
	for name, c := range map[string]struct {
		seen     string // reach/disk of each voter
		o        Observation
		want     Verdict
		recovery Outcome
	}{
		"healthy quorum":                   {"leads answers answers", Observation{Moves: true}, Healthy, ""},
		"a minority lost":                  {"leads answers refused/no-log", Observation{Moves: true}, Degraded, ""},
		"stalled leader":                   {"leads answers answers", Observation{}, Wedged, ""},
		"voters cannot reach each other":   {"answers answers answers", Observation{}, Wedged, ""},
		"paused":                           {"hung hung answers", Observation{}, Wedged, ""},
		"paused for a long time":           {"silent/runs silent/runs answers", Observation{}, Wedged, ""},
		"full disks":                       {"refused/has-log refused/has-log answers", Observation{}, Stopped, ""},
		"one disk lost, one voter stopped": {"refused/no-log refused/has-log answers", Observation{}, Stopped, ""},
		"hosts not inspected":              {"refused refused answers", Observation{}, Down, MayLose},
		"network partition":                {"silent silent answers", Observation{}, OutOfReach, MayLose},
		"migrator is isolated":             {"silent silent silent", Observation{}, Unknown, ""},
		"a broker still receives metadata": {"refused refused answers", Observation{Witnesses: []int32{7}}, Unknown, ""},
		"entire controller site lost":      {"silent silent silent", Observation{Stalled: true}, OutOfReach, MayLose},
		"invalid credentials":              {"denied denied denied", Observation{}, Unknown, ""},
		"two of three lost":                {"refused/no-log refused/no-log answers", Observation{}, Lost, MayLose},
		"two of four lost":                 {"refused/no-log refused/no-log answers answers", Observation{}, Lost, Lossless},
		"two leaders":                      {"leads leads answers", Observation{Moves: true}, TwoLeaders, ""},
	} {
		for i, word := range strings.Fields(c.seen) {
			reach, disk, _ := strings.Cut(word, "/")
			controller := Controller{ID: int32(i + 1), Voter: true, Reach: Reach(reach), Disk: Disk(disk)}
			if reach == "leads" {
				controller.Reach, controller.Answer = Answers, leaderResponse(controller.ID, 50)
			}
			c.o.Controllers = append(c.o.Controllers, controller)
		}
		h := Judge(c.o)
		if h.Verdict != c.want || h.Recovery != c.recovery {
			t.Errorf("%s: %s %q, want %s %q", name, h.Verdict, h.Recovery, c.want, c.recovery)
		}
		if todo := strings.Join(h.ToDo([]string{"x"}, config.Migration{}), " "); strings.Contains(todo, "`migrator quorum recover x`") != (c.recovery != "") {
			t.Errorf("%s: unexpected advice: %s", name, todo)
		}
	}
}

func TestPulse_HealthyRequiresAdvancingHighWatermark(t *testing.T) {
	controllers := []cluster.Node{{ID: 1}, {ID: 2}, {ID: 3}}
	var p Pulse
	for i, c := range []struct {
		highWatermark int64
		want          Verdict
	}{{50, Unknown}, {62, Healthy}, {62, Healthy}, {62, Wedged}, {63, Healthy}} {
		at := time.Unix(int64(6*i), 0)
		follower := facts.Known(facts.Quorum{}, "", at)
		s := facts.Snapshot{Begun: at, Quorum: map[int32]facts.Fact[facts.Quorum]{1: facts.Known(leaderResponse(1, c.highWatermark), "", at), 2: follower, 3: follower}}
		if p = p.See(s, controllers); p.Judge(s, controllers).Verdict != c.want {
			t.Errorf("poll %d: %+v, want %s", i, p.Judge(s, controllers), c.want)
		}
	}
}
