package lab_test

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"migrator/internal/kafka/kraftlog"
	"migrator/internal/quorum/metadir"
	"migrator/internal/rehearse/lab"
)

// The test corrupts a real metadata log, which has two epochs and a snapshot, at every byte. It
// compares the result for each copy with that of Kafka's own code.
func TestQuorumInspect_AgreesWithKafka(t *testing.T) {
	nightly(t)
	t.Parallel()
	k := startKRaft(t, kraftShape{version: "3.9.2", dynamic: true, voters: 1, combined: true, extra: append(frequentSnapshots(), "metadata.max.idle.interval.ms=5000")})
	k.createTopics("orders", 8)
	k.each(k.Stop, k.ids...)
	k.each(k.Start, k.ids...)
	k.createTopics("later", 1)
	k.each(k.Kill, k.ids...)
	log := filepath.Join(k.DataDir(k.ids[0]), kraftlog.Folder)
	segment, err := os.ReadFile(filepath.Join(log, kraftlog.SegmentName(0)))
	k.must(err)
	snapshots, _ := filepath.Glob(filepath.Join(log, "*.checkpoint"))
	if len(snapshots) < 2 {
		t.Fatalf("no snapshot other than the bootstrap snapshot: %v", snapshots)
	}
	kafkaLogEnd := k.startLogReader()
	dir, agreed, rejected := filepath.Join(k.Dir(), kraftlog.Folder), 0, 0
	for at := range segment {
		flipped := slices.Clone(segment)
		flipped[at] ^= 0x10
		for how, data := range map[string][]byte{"cut": segment[:at], "zeroed": slices.Concat(segment[:at], make([]byte, 100)), "flipped": flipped} {
			k.must(errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o700), os.WriteFile(filepath.Join(dir, kraftlog.SegmentName(0)), data, 0o600)))
			for _, snapshot := range snapshots[:1+at%2] {
				k.must(os.Link(snapshot, filepath.Join(dir, filepath.Base(snapshot))))
			}
			f, _, err := metadir.Local(k.ctx, dir)
			k.must(err)
			if how == "flipped" && f.Damage != "" { // an offset, epoch or format field, which Kafka does not validate
				rejected++
			} else if want := kafkaLogEnd(dir); f.Damage != "" || f.Position().String() != want {
				t.Fatalf("%s at byte %d: %s %s, but Kafka reports %s", how, at, f.Position(), f.Damage, want)
			} else {
				agreed++
			}
		}
	}
	t.Logf("figure: %d-byte segment: the log end matches Kafka's for %d corrupted copies; %d copies are rejected", len(segment), agreed, rejected)
}

// startLogReader starts one Java process and returns a function that queries it for the end of the
// metadata log in a directory.
func (k *kraft) startLogReader() func(dir string) string {
	jars, errJars := lab.FindJars(k.version)
	java, errJava := lab.FindJava(k.ctx)
	cmd := exec.CommandContext(k.ctx, java, "-XX:TieredStopAtLevel=1", "-cp", filepath.Join(jars.Home, "libs", "*"), "testdata/OpenLog.java")
	cmd.Stderr = k.t.Output()
	in, errIn := cmd.StdinPipe()
	out, errOut := cmd.StdoutPipe()
	k.must(errors.Join(errJars, errJava, errIn, errOut, cmd.Start()))
	k.t.Cleanup(func() { _ = cmd.Wait() }) // the process is killed when the test ends
	lines := bufio.NewScanner(out)
	return func(dir string) string {
		fmt.Fprintln(in, dir)
		lines.Scan()
		return lines.Text()
	}
}
