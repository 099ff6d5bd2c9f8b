package main

import (
	"slices"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse"
)

// newRehearseCommand migrates a throwaway cluster on this machine whole, or one
// that is there already and may be migrated.
func newRehearseCommand() *cobra.Command {
	o := rehearse.Defaults()
	var e existing
	cmd := &cobra.Command{
		Use:   "rehearse [--config FILE --name NAME]",
		Short: "rehearse a complete migration on a temporary or staging cluster",
		Long: `rehearse starts ZooKeeper and brokers on this host, migrates them through every phase under
load, and verifies the result as a client. It requires Java 17 or later, and downloads
Kafka's jars through Maven on first use.

With --from and --to, it rehearses an upgrade from that Kafka version through 3.9 to 4.x.
It reverts once from the middle of hybrid, and stops ZooKeeper at the end.

With --from-backup, the cluster is a clone of the one that was backed up: its topics,
configs, quotas, users and ACLs on a few local brokers, without topic data. This shows
whether the metadata can be migrated, how long that takes, and what preflight reports.

With --config, it migrates an existing cluster with the same gates, plans, soak, drills and
journal as serve. Every plan is approved automatically, including finalize, so the
cluster's entry must set rehearsal: true. The journal records "rehearsal" as the approver.
The report, the JUnit file and the evidence are written to --out. Ctrl-C first brings the
nodes of the current batch back. The same command resumes, also after a gate has blocked.
The --out directory is safe to publish. The data directory can contain secrets.

Exit codes: 0 all checks passed; 1 a check failed, or the rehearsal was interrupted;
2 invalid option or configuration; 3 blocked by a gate or a failed step.`,
		Example: `  migrator rehearse
  migrator rehearse --churn --revert-from dual-write
  migrator rehearse --from 3.7.2 --to 4.1 --route express
  migrator rehearse --config staging.yaml --name staging --out rehearsal --junit rehearsal.xml
  migrator rehearse --config staging.yaml --name staging --then-revert
  migrator rehearse --from-backup payments.znodes`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := e.fits(cmd); err != nil {
				return err
			}
			ctx, stop := untilInterrupted(cmd) // at a second signal the kernel ends the cluster
			defer stop()
			if e.config != "" {
				e.churn = o.Churn
				return e.rehearse(ctx, cmd, o.Out, o.Verbose)
			}
			o.To = e.to
			o.Stdout, o.Stderr = cmd.OutOrStdout(), cmd.ErrOrStderr()
			o.View = rehearsalView(o.Stdout, o.Verbose)
			o.Wrap = func(text string) string { return wrapFor(o.Stdout, text) }
			return rehearse.Run(ctx, o)
		},
	}
	f := cmd.Flags()
	f.BoolVar(&o.Keep, "keep", false, "keep the cluster and the dashboard running until Ctrl-C")
	f.IntVar(&o.Brokers, "brokers", o.Brokers, "number of brokers")
	pathVar(f, &o.Out, "out", "", "directory for the evidence (default ./rehearsal-<time>, with --config ./rehearsal-<name>)")
	f.DurationVar(&o.Soak, "soak", o.Soak, "required healthy time in dual-write")
	f.StringVar(&o.Roll, "roll", o.Roll, "unit of a restart batch: node, rack or adaptive")
	f.StringVar(&o.Kafka, "kafka", o.Kafka, "Kafka version, 3.9.x")
	f.StringVar(&o.From, "from", "", "rehearse an upgrade from this Kafka version, 2.4 to 3.9")
	f.StringVar(&o.Route, "route", "", "upgrade route: documented (default) or express")
	f.StringVar((*string)(&o.RevertFrom), "revert-from", "", "revert to ZooKeeper once from load, hybrid or dual-write, then migrate again; during an upgrade also software, upgrade or none")
	pathVar(f, &o.FromBackup, "from-backup", "", "load the znodes of a migrator backup, with replicas reassigned to --brokers and no topic data")
	pathVar(f, &o.Identity, "identity", "", "age identity file to decrypt --from-backup")
	f.BoolVar(&o.Churn, "churn", false, "change topics, configs, assignments, quotas and SCRAM users throughout, and verify them at the end")
	f.BoolVar(&o.Verbose, "verbose", false, "print every timeline event, and the service's log on stderr")
	e.flags(cmd)
	return cmd
}

// existing are the flags for a cluster that is there already.
type existing struct {
	config, name, data, junit, to string
	revert, json, churn           bool
	patience                      time.Duration
}

// Flags that make sense for one kind of rehearsal only.
var (
	throwawayFlags = []string{"keep", "brokers", "soak", "roll", "kafka", "from", "route", "revert-from", "from-backup", "identity"}
	existingFlags  = []string{"name", "data", "junit", "then-revert", "gate-timeout", "json"}
)

func (e *existing) flags(cmd *cobra.Command) {
	f := cmd.Flags()
	pathVar(f, &e.config, "config", "", "migrations.yaml of an existing cluster, such as staging")
	f.StringVar(&e.name, "name", "", "name of the migration, if the file has several")
	pathVar(f, &e.data, "data", "", "data directory for the journal and properties files (default: below ~/.local/state/migrator-rehearsal)")
	pathVar(f, &e.junit, "junit", "", "JUnit XML with a case for each gate and step (default <out>/junit.xml)")
	f.StringVar(&e.to, "to", "", "target Kafka version of an upgrade (default 4.1); with --config: the last phase to complete, initial, load or dual-write (default finalize)")
	f.BoolVar(&e.revert, "then-revert", false, "after the dual-write soak and drills, revert to ZooKeeper instead of finalizing")
	f.DurationVar(&e.patience, "gate-timeout", 0, "how long gates may block while no plan is running (default: the migration's step_timeout)")
	jsonFlag(cmd, &e.json)
}

func (e *existing) fits(cmd *cobra.Command) error {
	wrong, why := throwawayFlags, "applies only to a temporary cluster: with --config, it comes from the cluster and migrations.yaml"
	if e.config == "" {
		wrong, why = existingFlags, "requires --config"
		if cluster.Phase(e.to).Index() >= 0 {
			return usagef("--to %s", why)
		}
	}
	for _, name := range wrong {
		if cmd.Flags().Changed(name) {
			return usagef("--%s %s", name, why)
		}
	}
	return nil
}

func (e *existing) options(cmd *cobra.Command, out string, verbose bool) (rehearse.Existing, error) {
	file, err := loadWithWarnings(cmd, e.config)
	if err != nil {
		return rehearse.Existing{}, err
	}
	if e.name == "" {
		if len(file.Migrations) != 1 {
			return rehearse.Existing{}, usagef("%s has %d migrations: select one with --name", e.config, len(file.Migrations))
		}
		e.name = file.Migrations[0].Name
	}
	// Production may stand in the same file, and its secrets where CI has no business.
	file.Migrations = slices.DeleteFunc(file.Migrations, func(m config.Migration) bool { return m.Name != e.name })
	for _, m := range file.Migrations {
		if err := secrets.Fill(cmd.Context(), m); err != nil { // who begins it is there to mend it
			return rehearse.Existing{}, err
		}
	}
	return rehearse.Existing{File: file, Name: e.name, Out: out, Data: e.data, JUnit: e.junit, To: cluster.Phase(e.to), Revert: e.revert, Churn: e.churn,
		Patience: e.patience, Again: e.again(out), Verbose: verbose, Stderr: cmd.ErrOrStderr()}, nil
}
