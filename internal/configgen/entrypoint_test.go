package configgen

import (
	"strings"
	"testing"
)

func TestEntrypointFaults(t *testing.T) {
	const planned = "node.id=1\nprocess.roles=broker\nlistener.security.protocol.map=A:SSL,B:SSL\nssl.key.password=Secret\nplugin.url=x\n"
	for edit, want := range map[string]string{
		"":                   "",
		"broker.id=1":        "",
		"heap.opts=-Xmx1g":   "",
		"zookeeper.connect=": "",
		"listener.security.protocol.map=B:SSL, A:SSL": "",
		"node.id=":                `the node ID is "empty" (planned: "1")`,
		"broker.id=2":             `the node ID is "1 and 2" (planned: "1")`,
		"process.roles=":          "process.roles is missing",
		"zookeeper.connect=zk":    "zookeeper.connect is set, but is not planned",
		"ssl.key.password=secret": "ssl.key.password has a different value",
		"plugin.url=y":            `plugin.url is "y" (planned: "x")`,
	} {
		was, _ := Values([]byte(planned))
		generated, _ := Values([]byte(planned + edit))
		if got := strings.Join(EntrypointFaults(was, generated, []string{"plugin.url"}), "; "); got != want {
			t.Errorf("with %q: %q, want %q", edit, got, want)
		}
	}
}
