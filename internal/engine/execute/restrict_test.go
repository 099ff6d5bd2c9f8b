package execute

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"testing"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/remote"
	"migrator/internal/zkread"
)

func TestRestrictMetadataLog_LeavesADirectoryThatKafkaMayWriteThroughItsGroup(t *testing.T) {
	for before, want := range map[fs.FileMode]fs.FileMode{0o755: 0o700, 0o750: 0o700, 0o775: 0o775} {
		n := config.Node{Node: cluster.Node{Role: cluster.Controller}, LogDirs: []string{t.TempDir()}}
		if err := os.Chmod(n.LogDirs[0], before); err != nil {
			t.Fatal(err)
		}
		restrictMetadataLog(t.Context(), n, remote.NewLocal(), cluster.KRaft)
		if info, err := os.Stat(n.LogDirs[0]); err != nil || info.Mode().Perm() != want {
			t.Errorf("%o becomes %v, %v", before, info.Mode(), err)
		}
	}
}

func TestRestrict_HidesABrokersPasswordsAndOnlyItsMetadataLog(t *testing.T) {
	dir := t.TempDir()
	n := config.Node{Node: cluster.Node{Role: cluster.Broker}, Properties: dir + "/server.properties",
		Settings: []config.Setting{{Key: "ssl.key.password"}}}
	err := errors.Join(os.Mkdir(dir+"/data", 0o755), os.Mkdir(dir+"/meta", 0o755), os.WriteFile(dir+"/data/recovery-point-offset-checkpoint", nil, 0o644),
		os.WriteFile(n.Properties, fmt.Appendf(nil, "log.dirs=%s/data\nmetadata.log.dir=%[1]s/meta/\n", dir), 0o644))
	if err != nil {
		t.Fatal(err)
	}
	restrictProperties(t.Context(), n, remote.NewLocal())
	restrictMetadataLog(t.Context(), n, remote.NewLocal(), cluster.ZKMigrating)
	for name, want := range map[string]fs.FileMode{"server.properties": 0o640, "meta": 0o700, "data": 0o755} {
		if info, err := os.Stat(dir + "/" + name); err != nil || info.Mode().Perm() != want {
			t.Errorf("%s has %v, %v", name, info.Mode(), err)
		}
	}
}

func TestLock_IsOpenIfATLSServerAsksForNoCertificate(t *testing.T) {
	dial := func(ctx context.Context, server string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", server)
	}
	z, err := OpenZNodes(server(t).Addr(), 6*time.Second, zkread.Login{Dial: dial}, "store-a")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(z.Close)
	tried := z.keeps.Load()
	if acquire(t, z, "pid 11"); !tried || z.keeps.Load() {
		t.Errorf("it tried its own ACL: %t; it still does: %t", tried, z.keeps.Load())
	}
}
