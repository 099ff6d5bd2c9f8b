package httpapi

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/engine/execute"
	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/engine/status/waves"
	"migrator/internal/rehearse/simcluster"
	"migrator/internal/server/auth"
	"migrator/internal/server/service"
)

// simulatedFleet is a real service in virtual time. Clusters a and b are the first wave, and c follows a.
type simulatedFleet struct {
	*Server
	t      *testing.T
	sims   map[string]*simcluster.Cluster
	tokens map[string]string
}

func withFleet(t *testing.T, configure func(*config.Migration), test func(simulatedFleet)) {
	synctest.Test(t, func(t *testing.T) {
		f := simulatedFleet{t: t, sims: map[string]*simcluster.Cluster{}, tokens: map[string]string{}}
		var file config.File
		for i, name := range []string{"a", "b", "c"} {
			f.sims[name] = simcluster.New(simcluster.Options{Name: name, Domain: "." + name, ClusterID: fmt.Sprintf("simulatedCluster%05dA", i), Soak: time.Second, Speed: 20})
			file.Migrations = append(file.Migrations, f.sims[name].Migration())
			configure(&file.Migrations[i])
		}
		file.Migrations[2].After = []string{"a"}
		svc, err := service.OpenWith(service.Options{File: file, DataDir: t.TempDir(), Log: slog.New(slog.DiscardHandler)},
			func(m config.Migration, read func() ([]journal.Entry, error), blobs execute.Blobs) orchestrate.Deps {
				life := f.sims[m.Name].Live(simcluster.RecordFunc(read), blobs)
				return orchestrate.Deps{Observer: life, Executor: life, Canary: life}
			})
		f.must(err)
		options := Options{Listen: "127.0.0.1:0"}
		for name, role := range map[string]config.Role{"viewer": config.Viewer, "operator": config.Operator, "first": config.Approver, "second": config.Approver} {
			token, hash, err := auth.NewToken(name)
			f.must(err)
			f.tokens[name], options.Users = token.Reveal(), append(options.Users, config.User{Name: name, Role: role, Hash: hash})
		}
		f.Server, err = New(Of(svc), options)
		f.must(err)
		ctx, cancel := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- svc.Run(ctx, nil) }()
		defer func() { cancel(); f.must(<-ended); f.must(svc.Close()) }()
		for name := range f.sims {
			f.await(name, func(s status.Status) bool { return s.State() == status.StateNeedsApproval })
		}
		test(f)
	})
}

func (f simulatedFleet) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f simulatedFleet) await(name string, reached func(status.Status) bool) {
	f.t.Helper()
	ctx, cancel := context.WithTimeout(f.t.Context(), 20*time.Minute)
	defer cancel()
	m, _ := f.service.Machine(name)
	if last, _ := await(ctx, m, reached); !reached(last) {
		f.t.Fatalf("%s: %s", name, last.Detail)
	}
}

func (f simulatedFleet) review() (approval fleetApproval) {
	var review waves.Review
	f.must(json.Unmarshal([]byte(getPageAs(f.Server, fleetPath+"/plans", f.tokens["viewer"])), &review))
	for _, m := range review.Members() {
		approval.Plans = append(approval.Plans, waves.Approval{Name: m.Name, Digest: m.Digest})
	}
	return approval
}

func (f simulatedFleet) expect(user, verb string, body any, want ...string) {
	f.t.Helper()
	text, err := json.Marshal(body)
	f.must(err)
	var results waves.Results
	answer := post(f.Server, fleetPath+"/"+verb, string(text), bearer(f.tokens[user])).Body
	f.must(json.Unmarshal(answer.Bytes(), &results))
	var got []string
	for _, r := range results.Clusters {
		got = append(got, strings.TrimSpace(fmt.Sprint(r.Name, " ", r.Outcome, " ", r.Code)))
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		f.t.Fatalf("%s by %s: got %q, want %q\n%s", verb, user, got, want, answer)
	}
}

func TestFleet_EachClusterAnswersForItself(t *testing.T) {
	withFleet(t, func(*config.Migration) {}, func(f simulatedFleet) {
		approval := f.review()
		for path, button := range map[string]string{"/review?wave=1": "start", "/review?wave=2": "schedule", "/plan?name=a": "start", "/plan?name=c": "schedule"} {
			if !strings.Contains(getPageAs(f.Server, path, f.tokens["operator"]), ">Approve and "+button+"<") {
				f.t.Errorf("the button of %s does not say %s", path, button)
			}
		}
		f.expect("operator", "pause", fleetSelection{Wave: 1}, "a paused", "b paused")
		f.expect("operator", "advance", approval, "a rejected paused", "b rejected paused", "c scheduled")
		f.expect("operator", "resume", fleetSelection{}, "a resumed", "b resumed", "c unchanged")

		approval.Plans[1].Digest = approval.Plans[0].Digest
		f.expect("operator", "advance", approval, "a started", "b rejected stale-digest", "c rejected scheduled")

		approval = f.review()
		f.sims["b"].Crash(1, true)
		f.await("b", func(s status.Status) bool { return s.Story.Problem == status.NodeDown })
		f.expect("operator", "advance", approval, "b rejected unhealthy")
		if fixes := f.readiness().Fixes; len(fixes) != 1 || fixes[0].ID != string(status.NodeDown) {
			f.t.Errorf("one stopped broker needs the fixes %+v", fixes)
		}
	})
}

func TestFleetWithdraw_LeavesTheWaveApprovable(t *testing.T) {
	withFleet(t, func(*config.Migration) {}, func(f simulatedFleet) {
		approval := f.review()
		approval.At, approval.Plans[0].Digest = time.Now().Add(time.Minute), approval.Plans[0].Digest[:12]
		f.expect("operator", "advance", approval, "a scheduled", "b scheduled", "c scheduled")
		f.expect("operator", "withdraw", fleetSelection{Wave: 2}, "c withdrawn")
		if page := getPageAs(f.Server, "/all", f.tokens["operator"]); !strings.Contains(page, ">Withdraw 2 approvals<") {
			f.t.Errorf("no button in %s", page)
		}
		f.expect("operator", "withdraw", fleetSelection{}, "a withdrawn", "b withdrawn", "c unchanged")
		f.expect("operator", "withdraw", fleetSelection{}, "a unchanged", "b unchanged", "c unchanged")
		time.Sleep(time.Until(approval.At) + 10*time.Second)
		f.expect("operator", "advance", f.review(), "a started", "b started", "c scheduled")
	})
}

func TestFleet_NamesTheClusterThatHoldsOthers(t *testing.T) {
	chain := func(m *config.Migration) { m.After = map[string][]string{"b": {"c"}}[m.Name] }
	withFleet(t, chain, func(f simulatedFleet) {
		for path, want := range map[string]string{"/all": ">a</a> <span>holds 2 clusters", fleetPath: `"holders":[{"name":"a","holds":["b","c"]`} {
			if page := getPageAs(f.Server, path, f.tokens["viewer"]); !strings.Contains(page, want) {
				f.t.Errorf("%s lacks %s: %s", path, want, page)
			}
		}
	})
}

func TestFleet_FinalizeNeedsTheRoleEachNameAndTwoApprovers(t *testing.T) {
	withFleet(t, func(m *config.Migration) { m.Approve, m.Approvals = nil, 2 }, func(f simulatedFleet) {
		approval := f.review()
		approval.Plans[0].Confirm, approval.Plans[1].Confirm = "a", "a"
		for _, verb := range []string{"advance", "pause", "resume", "withdraw"} {
			if code := post(f.Server, fleetPath+"/"+verb, "{}", bearer(f.tokens["viewer"])).Code; code != http.StatusForbidden {
				f.t.Errorf("%s by a viewer: HTTP %d", verb, code)
			}
		}
		f.expect("operator", "advance", approval, "a rejected role", "b rejected wrong-name", "c rejected role")
		for range 2 {
			f.expect("first", "advance", approval, "a approval-pending", "b rejected wrong-name", "c rejected confirm")
		}
		if form := getPageAs(f.Server, reviewPage, f.tokens["first"]); strings.Contains(form, `"confirm.a"`) || !strings.Contains(form, `"confirm.b"`) {
			f.t.Errorf("the first approver gets the form %s", form)
		}
		approval.Plans[1].Confirm = "b"
		f.expect("second", "advance", approval, "a started", "b approval-pending", "c rejected confirm")
		f.await("a", func(s status.Status) bool { return !s.Uncommitted })
		f.expect("operator", "withdraw", fleetSelection{}, "a unchanged", "b rejected role", "c unchanged")
		f.expect("first", "withdraw", fleetSelection{}, "a unchanged", "b withdrawn", "c unchanged")
	})
}

func TestFleet_AnInvalidRequestChangesNoCluster(t *testing.T) {
	const valid = `{"name":"payments","digest":"d1"}`
	for verb, bodies := range map[string][]string{
		"advance": {"", `{"plans":[` + valid + `,{"name":"other","digest":"d1"}]}`, `{"plans":[` + valid + "," + valid + "]}", "digest.payments=", "digest.payments=d1&at=tonight", "digest=d1"},
		"pause":   {"wave=2", "wave=", "wave=-1", `{"waves":1}`, "digest.payments=d1"},
	} {
		for _, body := range bodies {
			m := waiting()
			if w := post(newServer(t, m, nil), fleetPath+"/"+verb, body, withContentType(formType)); w.Code != http.StatusBadRequest || len(m.commands()) > 0 {
				t.Errorf("%s %q: HTTP %d, commands %v", verb, body, w.Code, m.commands())
			}
		}
	}
}

func TestFleet_AFormShowsEachFailure(t *testing.T) {
	m := waiting()
	m.do = func(orchestrate.Command) error { return context.DeadlineExceeded }
	w := post(newServer(t, m, nil), fleetPath+"/advance", "digest.payments=d1&confirm.payments=payments&at=2027-01-09T21:00", withContentType(formType))
	if w.Code != http.StatusUnprocessableEntity || !strings.Contains(w.Body.String(), ">"+string(waves.Unknown)+"<") {
		t.Errorf("HTTP %d: %s", w.Code, w.Body)
	}
	if c := m.commands()[0]; !c.Fleet || c.Confirm != "payments" || !c.At.Equal(time.Date(2027, 1, 9, 21, 0, 0, 0, time.UTC)) {
		t.Errorf("%+v", c)
	}
}

func TestComparePage_ListsTheDifferences(t *testing.T) {
	m := waiting()
	if w := post(newServer(t, m, nil), "/compare/payments", "", withContentType(formType)); !strings.Contains(w.Body.String(), m.Audit(t.Context()).Differences[0]) {
		t.Errorf("HTTP %d: %s", w.Code, w.Body)
	}
}
