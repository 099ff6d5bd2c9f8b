package execute

import (
	"os"
	"path/filepath"
	"testing"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/remote"
)

// The marker is found under the host paths of a containerized broker, and it is not expected in a
// separate metadata.log.dir.
func TestCleanShutdownMarker_IsFoundUnderHostPaths(t *testing.T) {
	dir := t.TempDir()
	a, b, metadata := filepath.Join(dir, "a"), filepath.Join(dir, "b"), filepath.Join(dir, "metadata")
	for _, d := range []string{a, b, metadata} {
		if err := os.Mkdir(d, 0o700); err != nil {
			t.Fatal(err)
		}
	}
	writeMarker := func(d string) {
		if err := os.WriteFile(filepath.Join(d, ".kafka_cleanshutdown"), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	writeMarker(a)
	for _, clean := range []bool{false, true} {
		if clean {
			writeMarker(b)
		}
		for _, tt := range []struct {
			file    string
			logDirs []string
		}{
			{"log.dirs=" + a + "," + b, nil},
			{"log.dirs=" + a + "," + b + "\nmetadata.log.dir=" + metadata, nil},
			{"log.dirs=/inside/a,/inside/b", []string{a, b}},
			{"log.dirs=/inside/a,/inside/b\nmetadata.log.dir=/inside/metadata", []string{a, b, metadata}},
		} {
			n := config.Node{Node: cluster.Node{ID: 7, Role: cluster.Broker}, Properties: filepath.Join(dir, "server.properties"), LogDirs: tt.logDirs}
			if err := os.WriteFile(n.Properties, []byte(tt.file+"\n"), 0o600); err != nil {
				t.Fatal(err)
			}
			if got, err := cleanFile(t.Context(), n, remote.NewLocal()); got != clean || err != nil {
				t.Errorf("%q with log_dirs %q: %v, %v; want %v", tt.file, tt.logDirs, got, err, clean)
			}
		}
	}
}
