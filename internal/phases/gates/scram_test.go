package gates

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kraftlog"
)

const scram256, scram512 = "SCRAM-SHA-256", "SCRAM-SHA-512"

// withScram is a roll whose batch has loaded the credentials of the metadata log.
func withScram(now time.Time) View {
	v := rolling(now)
	change(&v.Snapshot.Log, func(l *facts.Log) {
		l.Image.Carried = kraftlog.Settings{{Kind: kraftlog.Scram, Name: "app"}: {scram256: "x", scram512: "y"}}
		l.Image.DeletedCredentials = map[kraftlog.UserCredential]bool{{User: "old", Mechanism: scram512}: true, {User: "other", Mechanism: scram256}: true}
	})
	v.Snapshot.Scram = map[int32]facts.Fact[facts.ScramUsers]{v.Step.Batch[0]: known(facts.ScramUsers{"app": {scram256, scram512}}, now)}
	return v
}

func TestScramLoaded_ComparesTheBatchWithTheMetadataLog(t *testing.T) {
	describes := func(users facts.ScramUsers) func(*View) {
		return func(v *View) { v.Snapshot.Scram[v.Step.Batch[0]] = known(users, moment) }
	}
	run(t, []row{
		{name: "loaded", from: withScram, gate: ScramLoaded, want: Pass},
		{name: "one mechanism is lost", from: withScram, edit: describes(facts.ScramUsers{"app": {scram256}}), gate: ScramLoaded, want: Fail,
			says: "no SCRAM-SHA-512 credential for app", doing: "(users: old)"},
		{name: "the user was not asked for", from: withScram, edit: describes(facts.ScramUsers{}), gate: ScramLoaded, want: Unknown},
		{name: "no response", from: withScram, edit: func(v *View) { v.Snapshot.Scram = nil }, gate: ScramLoaded, want: Unknown},
	})
}

func TestScramSample_CoversEachMechanism(t *testing.T) {
	image := kraftlog.Image{Carried: kraftlog.Settings{{Kind: kraftlog.Scram, Name: "z"}: {scram512: "x"}, {Kind: kraftlog.Quota, Name: "a"}: {"rate": "1"}}}
	for i := range 100 {
		image.Carried[kraftlog.Entity{Kind: kraftlog.Scram, Name: fmt.Sprintf("u%02d", i)}] = map[string]string{scram256: "x"}
	}
	if got, want := ScramSample(image), []string{"u00", "u01", "u02", "u03", "u04", "z"}; !slices.Equal(got, want) {
		t.Errorf("sample %v, want %v", got, want)
	}
}
