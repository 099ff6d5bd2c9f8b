package rehearse

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/kafka/canary"
	"migrator/internal/phases/planner"
	"migrator/internal/preflight/findings"
	"migrator/internal/rehearse/lab"
	"migrator/internal/server/service"
	"migrator/internal/zkread/double"
)

// stage is all that runs during a rehearsal: the cluster, our own client, and
// the service with its page and the client that approves.
type stage struct {
	*hosted // nil until the service runs
	cluster *lab.Cluster
	witness *canary.Canary // a client the service knows nothing of
	cfg     config.Migration
	double  *double.Double     // what ZooKeeper was filled with; nil: nothing
	route   planner.Route      // of a journey: what `plan --journey` said at the beginning
	found   []findings.Finding // what preflight said of the double
}

// build starts everything; on an error nothing runs any more.
func build(ctx context.Context, o Options, d *double.Double, log *slog.Logger) (_ *stage, err error) {
	fmt.Fprintf(o.Stderr, "starting ZooKeeper and %d brokers of Kafka %s\n", o.Brokers, cmp.Or(o.From, o.Kafka))
	dir, err := os.MkdirTemp("", "rehearsal-")
	if err != nil {
		return nil, fmt.Errorf("create the cluster directory: %w", err)
	}
	s := &stage{double: d}
	s.cluster, err = lab.Start(ctx, s.labOptions(o, dir))
	if err != nil && ctx.Err() != nil {
		return nil, errors.Join(err, os.RemoveAll(dir)) // we were told to end: nobody looks into it
	}
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = s.takeDown(ctx, o, interrupted(ctx, err))
		}
	}()
	fmt.Fprintf(o.Stderr, "the cluster is running in %s\n", s.cluster.Dir())
	svc, err := s.openService(o, log)
	if err != nil {
		return nil, err
	}
	if d != nil { // first: metadata that keeps the controller from working keeps topics from being made
		s.found, err = unblocked(ctx, o.Stderr, max(doublePatience, s.topicsLimit()), func() ([]findings.Finding, error) { return foretell(ctx, s.cfg, log) })
	}
	if err == nil && s.cfg.Journey() {
		s.route, err = outline(ctx, s.cfg, log)
	}
	if err == nil {
		fmt.Fprintln(o.Stderr, "creating the workload topics")
		err = s.startWitness(ctx, o)
	}
	if err != nil {
		return nil, errors.Join(err, svc.Close())
	}
	s.hosted, err = host(ctx, svc, log)
	return s, err
}

// The workload: each topic spans three brokers and survives one of them, where
// there are as many.
const (
	workloadTopics     = 6
	workloadPartitions = 4
	topicLimit         = time.Minute
)

// topicsLimit is longer where brokers first make a folder for each of many replicas.
func (s *stage) topicsLimit() time.Duration {
	if s.double == nil {
		return topicLimit
	}
	return topicLimit + time.Duration(s.double.Partitions)*topicLimit/1000
}

// createTopic makes a topic of the workload. The first controller of a double
// has a tree to read before it knows every broker: meanwhile it refuses.
func (s *stage) createTopic(ctx context.Context, o Options, topic string) (err error) {
	begun, told := time.Now(), time.Now()
	replicas := min(3, o.Brokers)
	for range sleep.Poll(ctx, time.Second) {
		brokers := canary.Cluster{Bootstrap: s.cluster.Bootstrap()}
		err = canary.CreateTopic(ctx, brokers, topic, workloadPartitions, int16(replicas), max(1, replicas-1))
		if err == nil || s.double == nil {
			return err
		}
		if time.Since(told) > 10*time.Second {
			told = time.Now()
			fmt.Fprintf(o.Stderr, "the brokers are still creating replica directories; topic %s has waited for %s: %v\n", topic, time.Since(begun).Round(time.Second), err)
		}
	}
	return err
}

func (s *stage) startWitness(ctx context.Context, o Options) error {
	limited, cancel := context.WithTimeout(ctx, s.topicsLimit())
	defer cancel()
	var topics []string
	for i := range workloadTopics {
		topic := fmt.Sprintf("rehearsal-%d", i+1)
		if err := s.createTopic(limited, o, topic); err != nil {
			return err
		}
		topics = append(topics, topic)
	}
	workload := canary.Options{Cluster: canary.Cluster{Bootstrap: s.cluster.Bootstrap()}, Topic: topics[0], Topics: topics[1:]}
	if s.double == nil { // a clone's internal topics have no data, and may have too few replicas
		workload.Probing = canary.ProbeAlways
	}
	var err error
	s.witness, err = canary.Start(limited, workload)
	return err
}

// openService writes the cluster's migrations.yaml and opens the service on it,
// as an operator's would be.
func (s *stage) openService(o Options, log *slog.Logger) (*service.Service, error) {
	path := filepath.Join(s.cluster.Dir(), "migrations.yaml")
	text := s.cluster.MigrationsYAML(lab.YAMLOptions{Name: Name, Soak: o.Soak.String(), PollInterval: "500ms", GoodPolls: 2, StepTimeout: s.stepTimeout(), RollBatch: o.Roll, Software: o.software, Route: o.Route})
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		return nil, fmt.Errorf("write migrations.yaml: %w", err)
	}
	file, err := config.Load(path)
	if err != nil {
		return nil, err
	}
	s.cfg = file.Migrations[0]
	return service.Open(service.Options{File: file, DataDir: filepath.Join(s.cluster.Dir(), "service"), Log: log})
}

// takeDown ends everything and says where the cluster's folder is kept. Every
// failure to end something is a failure of the rehearsal.
func (s *stage) takeDown(ctx context.Context, o Options, cause error) error {
	errs := []error{cause}
	var ended *interruptedError
	early := errors.As(cause, &ended)
	if s.hosted != nil {
		errs = append(errs, s.end(ctx, o.Stderr, teardownLimit, func() error {
			if !early {
				return nil
			}
			return s.writeSoFar(ctx, o, "it was interrupted")
		}))
	}
	if s.witness != nil {
		// Ended long ago unless the rehearsal broke off: then nobody asks for its figures.
		ending, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
		stopped := s.witness.Stop(ending)
		cancel()
		if cause == nil {
			errs = append(errs, stopped)
		}
	}
	if cause != nil && !early {
		s.cluster.MarkFailed()
		fmt.Fprintf(o.Stderr, "the cluster directory is kept: %s\n", s.cluster.Dir())
	}
	return errors.Join(append(errs, s.cluster.Close())...)
}
