package execute

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
	"migrator/internal/remote"
)

// dockerWithMounts has a container on /srv/old, and a Compose file that mounts $SOURCE instead.
const dockerWithMounts = `#!/bin/sh
case "$*" in
*" config "*) echo '{"services": {"kafka": {"volumes": [{"type": "bind", "source": "'"${SOURCE:?}"'", "target": "/data"}]}}}' ;;
*" ps "*) echo abc ;;
*) echo '[{"Type": "bind", "Source": "/srv/old", "Destination": "/data"}]' ;;
esac
`

func TestStart_DoesNotReplaceAContainerThatWouldLoseItsData(t *testing.T) {
	for source, says := range map[string]string{"/srv/old": "<nil>", "/srv/new": "would start without its data", "": "check the volumes of broker 1"} {
		dir := t.TempDir()
		if err := errors.Join(os.WriteFile(dir+"/docker", []byte(dockerWithMounts), 0o700), os.WriteFile(dir+"/properties", []byte("log.dirs=/data\n"), 0o600)); err != nil {
			t.Fatal(err)
		}
		t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
		t.Setenv("SOURCE", source)
		n := config.Node{Node: cluster.Node{ID: 1, Role: cluster.Broker}, Properties: dir + "/properties", Deliver: &config.Deliver{Compose: []string{"compose.yaml"}, Service: "kafka"}}
		_, err := given(t.Context(), once, remote.NewLocal(), n, plan.Action{Kind: plan.Start, Argv: []string{"touch", dir + "/started"}})
		if _, absent := os.Stat(dir + "/started"); !strings.Contains(fmt.Sprint(err), says) || (absent == nil) != (err == nil) {
			t.Errorf("%q: %v, %v", source, err, absent)
		}
	}
}
