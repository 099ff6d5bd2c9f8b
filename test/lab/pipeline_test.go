package lab_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/rehearse/lab"
)

// pipeline passes numbered records from librdkafka through Kafka Streams and Sarama to librdkafka.
type pipeline struct {
	t    *testing.T
	dir  string
	stop context.CancelFunc
	sent chan int
}

func startPipeline(t *testing.T, c *lab.Cluster) *pipeline {
	const version = "3.9.2"
	jars, err := lab.FindJars(version)
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	p, brokers := &pipeline{t, t.TempDir(), stop, make(chan int, 1)}, strings.Join(c.Bootstrap(), ",")
	runScript(t, `sh testdata/applications/build.sh "$@"`, jars.Home, version, p.dir)
	p.run("streams", "java", "-XX:TieredStopAtLevel=1", "-cp", jars.Home+"/libs/*:./*:.", "Invoices", brokers, "state")
	p.run("sarama", "./receipts", brokers)
	p.run("consumer", "kcat", "-b", brokers, "-E", "-u", "-f", `%k\n`, "-X", "auto.offset.reset=earliest", "-G", "librdkafka", "receipts")
	input := p.run("producer", "kcat", "-b", brokers, "-E", "-P", "-K:", "-X", "enable.idempotence=true", "-t", "orders")
	go func() {
		sent := 0
		for ; sleep.For(ctx, 200*time.Millisecond) == nil; sent++ {
			// The padding fills kcat's input buffer. A failed write shows as a lost record.
			_, _ = fmt.Fprintf(input, "%d:%01000d\n", sent, 0)
		}
		_ = input.Close()
		p.sent <- sent
	}()
	return p
}

func (p *pipeline) run(name string, argv ...string) io.WriteCloser {
	cmd := exec.CommandContext(p.t.Context(), argv[0], argv[1:]...)
	output, createErr := os.Create(filepath.Join(p.dir, name+".out"))
	var log strings.Builder
	cmd.Dir, cmd.Stdout, cmd.Stderr = p.dir, output, &log
	input, pipeErr := cmd.StdinPipe()
	if err := errors.Join(createErr, pipeErr, cmd.Start(), output.Close()); err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() {
		if err := cmd.Wait(); p.t.Failed() {
			p.t.Logf("%s: %v\n%s", name, err, log.String()[max(0, log.Len()-3000):])
		}
	})
	return input
}

// verify stops the producer, and waits for every record at the other end.
func (p *pipeline) verify(op *operator) {
	p.stop()
	sent := <-p.sent
	var keys []string
	op.until("every record has arrived", 2*time.Minute, func() bool {
		keys = strings.Fields(read(p.t, filepath.Join(p.dir, "consumer.out")))
		return len(slices.Compact(slices.Sorted(slices.Values(keys)))) == sent
	})
	p.t.Logf("figure: %d records arrived, and %d duplicates", sent, len(keys)-sent)
}
