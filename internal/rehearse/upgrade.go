package rehearse

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"regexp"
	"slices"
	"strings"
	"time"

	"migrator/internal/config"
	"migrator/internal/engine/dryrun"
	"migrator/internal/engine/status"
	"migrator/internal/history/evidence"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/release"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/planner"
	"migrator/internal/rehearse/lab"
)

// withPatch completes a version that names only a major or a minor release.
func withPatch(version string) string {
	if version == "4" || version == cluster.Series4 {
		return release.Newest
	}
	return cmp.Or(release.LatestPatch(version), version)
}

var (
	sourceVersionPattern = regexp.MustCompile(`^(2\.[4-8]|3\.\d)\.\d+$`)
	targetVersionPattern = regexp.MustCompile(`^(3\.9|4\.[1-9]\d*)\.\d+$`)
)

// journey validates the upgrade options and fills in their defaults. If neither From nor To is set,
// there is no upgrade.
func (o *Options) journey() error {
	if o.From == "" && o.To == "" {
		if o.Route != "" {
			return usage("--route requires --from")
		}
		return nil
	}
	o.From, o.To = cmp.Or(withPatch(o.From), o.Kafka), cmp.Or(withPatch(o.To), release.Newest)
	o.Route = cmp.Or(o.Route, config.Documented)
	switch {
	case !sourceVersionPattern.MatchString(o.From):
		return usage("--from %q: use a Kafka version from 2.4 to 3.9, such as 3.7.2", o.From)
	case !targetVersionPattern.MatchString(o.To):
		return usage("--to %q: use 3.9, 4.1, or a later 4.x as major.minor.patch; a phase is valid only with --config", o.To)
	case o.Route != config.Documented && o.Route != config.Express:
		return usage("--route %q: use documented or express", o.Route)
	case cluster.Series(o.To) == cluster.Bridge:
		o.Kafka = o.To
	}
	if o.RevertFrom = cmp.Or(o.RevertFrom, cluster.Hybrid); o.RevertFrom == "none" {
		o.RevertFrom = ""
	}
	return nil
}

// installs reports whether the upgrade includes the named plan, and that plan only installs a Kafka
// version.
func (o *Options) installs(name cluster.Phase) bool {
	return name == catalog.Software && o.Route == config.Documented && o.From != o.Kafka || name == catalog.Upgrade && cluster.Series(o.To) == cluster.Series4
}

// ensureJars fetches the JARs of every Kafka version that the rehearsal uses.
func (o *Options) ensureJars(ctx context.Context) error {
	for i, version := range slices.Compact([]string{cmp.Or(o.From, o.Kafka), o.Kafka, cmp.Or(o.To, o.Kafka)}) {
		jars, err := lab.EnsureJars(ctx, version, o.Stderr)
		if err != nil {
			return err
		}
		if i > 0 {
			o.software = append(o.software, jars)
		}
	}
	return nil
}

// outline returns the plans and restart counts of the chosen route, as a dry run reports them.
func outline(ctx context.Context, m config.Migration, log *slog.Logger) (planner.Route, error) {
	seen, err := dryrun.Look(ctx, m, "", nil, log)
	if err != nil {
		return planner.Route{}, err
	}
	return seen.Routes(m, time.Second)[0], nil
}

// Journey describes the planned upgrade and the state of ZooKeeper afterward.
type Journey struct {
	To        string
	Route     planner.Route
	ZooKeeper []string // servers that were still running at the end
}

func (s *stage) inspectUpgrade(ctx context.Context) (*Journey, error) {
	if !s.cfg.Journey() {
		return nil, nil
	}
	j := &Journey{To: cmp.Or(s.cfg.Installs(cluster.Series4), s.cfg.Bridge()), Route: s.route}
	for _, name := range s.cluster.ZooKeeperNames() {
		running, err := s.cluster.Running(ctx, name)
		if err != nil {
			return nil, err
		}
		if running {
			j.ZooKeeper = append(j.ZooKeeper, name)
		}
	}
	return j, nil
}

func (j *Journey) promises(s Seen) []Promise {
	version := func(n Node) string {
		if n.Version != j.To {
			return "logged " + cmp.Or(n.Version, "no version")
		}
		return ""
	}
	extra := countRevertRestarts(s.Pack)
	restarts := func(n Node) string {
		if got := n.Starts - 1 - extra[n.ID]; got != j.Route.BrokerRestarts {
			return fmt.Sprintf("%d restarts", got)
		}
		return ""
	}
	asPlanned := fmt.Sprintf("each broker was restarted %d times, as planned for the route %s", j.Route.BrokerRestarts, j.Route.Name)
	if len(extra) > 0 {
		asPlanned += ", plus twice for each reverted restart"
	}
	for _, id := range s.Remedied {
		extra[id]++
	}
	return []Promise{
		everyNode(s, cluster.Broker, "every broker runs Kafka "+j.To, version),
		everyNode(s, cluster.Controller, "every controller runs Kafka "+j.To, version),
		everyNode(s, cluster.Broker, asPlanned, restarts),
		{Text: "ZooKeeper was decommissioned", Kept: len(j.ZooKeeper) == 0,
			Seen: "still running: " + cmp.Or(strings.Join(j.ZooKeeper, ", "), "none")},
	}
}

// countRevertRestarts returns each node's additional restarts due to reverts: one to revert, and
// one to move forward again.
func countRevertRestarts(p evidence.Pack) map[int32]int {
	out := map[int32]int{}
	for _, st := range p.Steps {
		if st.Kind == plan.Roll && slices.ContainsFunc(p.Plans, func(pl evidence.Plan) bool { return pl.Revert && pl.Digest == st.Digest }) {
			for _, id := range st.Batch {
				out[id] += 2
			}
		}
	}
	return out
}

// to returns the target of the revert.
func (d *detour) to() cluster.Phase {
	if d.from.Index() < 0 {
		return plan.FormerSoftware
	}
	return cluster.Initial
}

// restartsBroker reports whether the named plan is restarting a broker.
func restartsBroker(now status.Status, name string) bool {
	return now.Plan != nil && now.Plan.Name == name && now.Step != nil && now.Step.StoppedNode() &&
		slices.ContainsFunc(now.Nodes, func(n status.Node) bool { return n.Role == cluster.Broker && slices.Contains(now.Step.Batch, n.ID) })
}

// downgrade ends the rehearsed revert once no node has the new version and the upgrade plan is
// offered again.
func (d *detour) downgrade(f *follower, now status.Status) (busy bool) {
	if now.RunStatus != status.NeedsApproval || now.Plan.Name != string(d.from) || now.Revert.Software != "" {
		return true
	}
	d.ended = true
	f.announce(now, "reverted to the previous Kafka version; upgrading again")
	return false
}
