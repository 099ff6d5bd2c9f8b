package recoveryrun

import (
	"encoding/json"
	"errors"
	"fmt"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/datadir/journal"
	"migrator/internal/kafka/cluster"
	"migrator/internal/recovery"
)

// The entries are spelled out as the release before hooks, replace and abort wrote them.
func TestGoOn_ResumesJournalOfEarlierRelease(t *testing.T) {
	n := config.Node{Node: cluster.Node{ID: 1, Role: cluster.Controller}, Access: config.Access{Kind: config.Wrapper, Argv: []string{"env"}}, Commands: config.Commands{Running: []string{"false"}}}
	plan := fmt.Sprintf(`{"verb":"recover","digest":"0123456789abcdef","cluster_id":"ours","dynamic":false,"listener":"CONTROLLER","found":null,"held":null,"price":null,
		"sentences":["lose at least 3 records"],"off":null,"source":1,"epoch":2000000,"places":{"1":{"bound":%q,"dirs":["/data"],"keep":"/data.migrator-quorum"}},
		"steps":[{"kind":"stop","node":1,"text":"stop"},{"kind":"stop","node":1,"text":"stop"}],"left":null}`, recovery.Bound(n))
	dir := t.TempDir()
	store, err := journal.Open(dir, func(string) bool { return true })
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range [][2]string{{"quorum-approved", plan}, {"quorum-abandoned", `{"step":0}`}, {"quorum-approved", plan},
		{"quorum-step-begun", `{"step":0}`}, {"quorum-step-done", `{"step":0}`}, {"quorum-step-failed", `{"step":1,"detail":"no route"}`}} {
		_, appendErr := store.AppendIf("quorum", e[0], "operator", 1, json.RawMessage(e[1]), time.Now(), func(journal.Entry) error { return nil })
		err = errors.Join(err, appendErr)
	}
	if err := errors.Join(err, store.Close()); err != nil {
		t.Fatal(err)
	}
	j, err := Open(dir, "operator")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = j.Close() }()
	var told []string
	err = j.Resume(t.Context(), config.Migration{Nodes: []config.Node{n}, Gates: config.Gates{StepTimeout: time.Minute}}, nil, func(line string) { told = append(told, line) })
	if err != nil || j.Last().Open() || !j.Runs[0].GivenUp || fmt.Sprint(told) != "[[2/2] stop]" {
		t.Errorf("%v: told %q, runs %+v", err, told, j.Runs)
	}
}
