package lab_test

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"migrator/internal/rehearse/lab"
)

const (
	recordInterval = 10 * time.Millisecond
	linePartitions = 3
)

// lineProducer is another library's producer. It gets a numbered record for each partition every recordInterval.
type lineProducer struct {
	topic  string
	cmd    *exec.Cmd
	log    strings.Builder
	stop   func()
	rounds chan []time.Time // when each number was sent
}

func startJavaProducer(t *testing.T, topic string, configs ...string) *lineProducer {
	jars, err := lab.FindJars("")
	if err != nil {
		t.Fatal(err)
	}
	argv := append([]string{"java", "-XX:TieredStopAtLevel=1", "-cp", jars.Home + "/libs/*", "testdata/LineProducer.java", topic}, configs...)
	return startLineProducer(t, topic, argv, func(partition, number int) string { return fmt.Sprintf("%d:%d\n", partition, number) })
}

func startLibrdkafkaProducer(t *testing.T, topic string, configs ...string) *lineProducer {
	argv := []string{"kcat", "-E", "-P", "-K:", "-t", topic}
	for _, config := range configs {
		argv = append(argv, "-X", config)
	}
	keys := map[int]string{} // librdkafka partitions by the CRC of the key
	for i := 0; len(keys) < linePartitions; i++ {
		keys[int(crc32.ChecksumIEEE([]byte(strconv.Itoa(i)))%linePartitions)] = strconv.Itoa(i)
	}
	// The padding fills kcat's input buffer.
	return startLineProducer(t, topic, argv, func(partition, number int) string { return fmt.Sprintf("%s:%0400d\n", keys[partition], number) })
}

func startLineProducer(t *testing.T, topic string, argv []string, line func(partition, number int) string) *lineProducer {
	ctx, stop := context.WithCancel(t.Context())
	p := &lineProducer{topic: topic, stop: stop, rounds: make(chan []time.Time, 1)}
	p.cmd = exec.CommandContext(t.Context(), argv[0], argv[1:]...)
	p.cmd.Stderr = &p.log
	input, err := p.cmd.StdinPipe()
	if err = errors.Join(err, p.cmd.Start()); err != nil {
		t.Fatal(err)
	}
	go func() {
		var rounds []time.Time
		ticker := time.NewTicker(recordInterval)
		defer ticker.Stop()
		for ; ctx.Err() == nil; <-ticker.C {
			for partition := range linePartitions {
				_, _ = io.WriteString(input, line(partition, len(rounds))) // a failed write shows as a lost record
			}
			rounds = append(rounds, time.Now())
		}
		_ = input.Close()
		p.rounds <- rounds
	}()
	return p
}

// finish fails the test if the producer has reported an error. It returns when each lost record of each partition was sent.
func (p *lineProducer) finish(t *testing.T, c *lab.Cluster) (lost [linePartitions][]time.Time) {
	p.stop()
	rounds := <-p.rounds
	if err := p.cmd.Wait(); err != nil {
		t.Errorf("the producer of %s: %v\n%s", p.topic, err, p.log.String()[max(0, p.log.Len()-2000):])
	}
	read := readNumbers(t, c, p.topic)
	for partition := range linePartitions {
		for number, at := range rounds {
			if !read[partition][number] {
				lost[partition] = append(lost[partition], at)
			}
		}
	}
	return lost
}

// readNumbers reads up to a last record with acks=all, which commits all before it.
func readNumbers(t *testing.T, c *lab.Cluster, topic string) (read [linePartitions]map[int]bool) {
	ctx, cancel := within(t.Context(), 2*time.Minute)
	defer cancel()
	client, err := kgo.NewClient(kgo.SeedBrokers(c.Bootstrap()...), kgo.ConsumeTopics(topic), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	for partition := range linePartitions {
		read[partition] = map[int]bool{}
		if err := client.ProduceSync(ctx, &kgo.Record{Topic: topic, Partition: int32(partition)}).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
	for ended := map[int32]bool{}; len(ended) < linePartitions; {
		client.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
			if number, err := strconv.Atoi(string(r.Value)); err == nil {
				read[r.Partition][number] = true
			} else {
				ended[r.Partition] = true
			}
		})
		if ctx.Err() != nil {
			t.Fatalf("read %s: %v", topic, ctx.Err())
		}
	}
	return read
}

// createSpreadTopics gives each broker one partition of each topic to lead.
func createSpreadTopics(t *testing.T, admin *kadm.Client, partitions int32, topics ...string) {
	created, err := admin.CreateTopics(t.Context(), partitions, 3, nil, topics...)
	if err = errors.Join(err, created.Error()); err != nil {
		t.Fatal(err)
	}
}
