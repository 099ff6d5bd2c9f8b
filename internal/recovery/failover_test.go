package recovery

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"migrator/internal/kafka/cluster"
)

func TestMayDiscardDirectChanges_OnlyIfAWorkingControllerRestartsInDualWrite(t *testing.T) {
	for name, tt := range map[string]struct {
		dynamic, newID bool
		state          cluster.MigrationState
		want           bool
	}{
		"a new voter list":    {false, true, cluster.StateMigration, true},
		"the same voter list": {false, false, cluster.StateMigration, false},
		"a dynamic quorum":    {true, true, cluster.StateMigration, false},
		"after finalize":      {false, true, cluster.StatePostMigration, false},
	} {
		s := degraded(t, 3, 2, tt.dynamic)
		if tt.newID {
			s.withNewID()
		}
		p, err := Replace(s.Survey, s.opts)
		if p.state = tt.state; err != nil || p.MayDiscardDirectChanges(s.Observation) != tt.want {
			t.Errorf("%s: want %t (%v)", name, tt.want, err)
		}
	}
}

func TestWithDirectChanges_NeedsAConfirmationUnlessThereAreNone(t *testing.T) {
	if p := WithDirectChanges(Plan{}, nil, nil); len(p.Sentences)+len(p.Price) > 0 {
		t.Errorf("without changes: %+v", p)
	}
	changed, unknown := WithDirectChanges(Plan{}, []string{"retention.ms"}, nil), WithDirectChanges(Plan{}, nil, errors.New("timeout"))
	if !slices.Contains(changed.Sentences, DiscardsDirectChanges) || !strings.Contains(changed.Price[0], "retention.ms") {
		t.Errorf("with a change: %+v", changed)
	}
	if !slices.Contains(unknown.Sentences, DiscardsDirectChanges) || unknown.Digest == changed.Digest {
		t.Errorf("without a comparison: %+v", unknown)
	}
}
