package steps

import (
	"errors"
	"strings"
	"testing"

	"migrator/internal/kafka/kraftlog/kraftlogtest"
	"migrator/internal/recovery"
)

func TestCheckRunning_RefusesAControllerThatExited(t *testing.T) {
	log := kraftlogtest.Log{}.Elect(1)
	m, err := newRecoveryFixture(t, log, log).member(1)
	if err != nil {
		t.Fatal(err)
	}
	err = m.checkRunning(t.Context())
	if refusal, ok := errors.AsType[*recovery.Refusal](err); !ok || !strings.Contains(refusal.Message, "controller 1 exited after it was started") {
		t.Error(err)
	}
}
