package rehearse

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"time"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
)

const (
	fewestBrokers = 3 // with fewer, a restart takes a topic's only or second last replica away; a double may do with one
	mostBrokers   = 12
)

// version39 is what the migration machinery speaks of: the metadata.version and
// the settings it renders are those of 3.9.
var version39 = regexp.MustCompile(`^3\.9\.\d+$`)

// complete fills in defaults, refuses what makes no sense, and makes the
// evidence folder.
func (o *Options) complete(now time.Time) error {
	d := Defaults()
	o.Brokers, o.Soak = cmp.Or(o.Brokers, d.Brokers), cmp.Or(o.Soak, d.Soak)
	o.Roll, o.Kafka = cmp.Or(o.Roll, d.Roll), cmp.Or(o.Kafka, d.Kafka)
	if err := o.journey(); err != nil {
		return err
	}
	fewest := fewestBrokers
	if o.FromBackup != "" {
		fewest = 1
	}
	switch {
	case o.Brokers < fewest || o.Brokers > mostBrokers:
		return usage("--brokers %d: use %d to %d", o.Brokers, fewest, mostBrokers)
	case o.Churn && o.Brokers < fewestBrokers:
		return usage("--churn needs at least %d brokers", fewestBrokers)
	case o.Soak < time.Second || o.Soak > 24*time.Hour:
		return usage("--soak %s: use 1s to 24h", o.Soak)
	case o.Roll != "node" && o.Roll != "rack" && o.Roll != config.Adaptive:
		return usage("--roll %q: use node, rack or adaptive", o.Roll)
	case o.RevertFrom != "" && o.RevertFrom != cluster.Load && o.RevertFrom != cluster.Hybrid && o.RevertFrom != cluster.DualWrite && !o.installs(o.RevertFrom):
		return usage("--revert-from %q: use load, hybrid or dual-write; with --from, you can also use none, software or upgrade", o.RevertFrom)
	case !version39.MatchString(o.Kafka):
		return usage("--kafka %q: only 3.9.x can run the whole migration; use --from for an older version", o.Kafka)
	}
	if o.Out == "" {
		o.Out = "rehearsal-" + now.UTC().Format("20060102-150405")
	}
	out, err := filepath.Abs(o.Out)
	if err != nil {
		return usage("--out %q: %v", o.Out, err)
	}
	o.Out = out
	return emptyFolder(out)
}

// emptyFolder makes the folder; evidence of two rehearsals must not mix.
func emptyFolder(dir string) error {
	entries, err := os.ReadDir(dir)
	switch {
	case errors.Is(err, os.ErrNotExist):
	case err != nil:
		return usage("--out: %v", err)
	case len(entries) > 0:
		return usage("--out %s: the directory is not empty", dir)
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("create the evidence directory: %w", err)
	}
	return nil
}

// perRack spreads brokers over three racks when racks are rolled.
func (o Options) perRack() int {
	if o.Roll != "rack" && o.Roll != config.Adaptive {
		return 1
	}
	return max(1, (o.Brokers+2)/3)
}
