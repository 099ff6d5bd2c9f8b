package gates

import (
	"testing"

	"migrator/internal/kafka/kraftlog"
	"migrator/test/pastetest"
)

func TestOldKinds_CommandIsSafeToPaste(t *testing.T) {
	pastetest.Check(t, "kafka-client-metrics.sh", func(v string) string {
		return deleteCommandHint(kraftlog.Foreign{Type: "client-metrics", Name: v})
	})
}
