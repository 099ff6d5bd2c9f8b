package quorum

import (
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/test/pastetest"
)

func TestAdvice_IsSafeToPaste(t *testing.T) {
	adviceFor := func(down Assessment) func(string) string {
		return func(v string) string {
			o := working()
			o.Controllers[2].Reach, o.Controllers[2].Assessment = Refused, &down
			var n config.Node
			n.ID, n.Commands.Start = 3, []string{"start-kafka", v}
			return strings.Join(Judge(o).ToDo(Selector{"x", "--config", v}, config.Migration{Nodes: []config.Node{n}}), "\n")
		}
	}
	pastetest.Check(t, "migrator quorum replace", adviceFor(Assessment{Problem: NoMetadataLog}))
	pastetest.Check(t, "start-kafka", adviceFor(Assessment{}))
	pastetest.Check(t, "stop-kafka", func(v string) string {
		var n config.Node
		n.Commands.Stop = []string{"stop-kafka", v}
		return BootAdvice(n)
	})
}
