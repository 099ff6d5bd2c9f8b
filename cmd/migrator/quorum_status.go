package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/quorum"
	"migrator/internal/recovery/diagnosis"
)

// healthDoc is the output of `quorum status --json`.
type healthDoc struct{ diagnosis.Result }

func newQuorumStatusCommand() *cobra.Command {
	var f quorumFlags
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "status [NAME]",
		Short: "show whether the quorum commits, which controllers are missing, and what to do",
		Long: `status queries each controller. The quorum works only if its high watermark
advances within 10 seconds. With a migrations.yaml, status also inspects the hosts of
missing controllers: it checks whether each may be started, and reads the cause from its
server log. While the metadata log is short, it also examines the brokers' copies to
detect a quorum that was wiped.

If a running service has the cluster, the service performs the check, and you need no
access to the nodes. Otherwise this host performs it. It also does so with --config, --data
or --controllers, and if watch or a recovery has left records in your data directory.
--server always uses the service.

Healthy also requires that running KRaft brokers follow the leader within 20 seconds, and
that the voters of a dynamic quorum advertise usable addresses.

Exit codes: 0 healthy; 10 degraded, or a recovery is unfinished; 20 wedged (a majority is
running; never force it); 21 majority down or lost, and a recovery loses nothing;
22 majority down or lost, and a recovery may lose metadata; 23 two leaders, or committed
metadata is missing; 24 majority stopped, with its metadata logs intact; 30 majority
unreachable, or unknown.`,
		Example: "  migrator quorum status payments\n  migrator quorum status --controllers c1:9093,c2:9093,c3:9093 --brokers b1:9092",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			doc, err := f.diagnose(cmd, args)
			if err != nil {
				return err
			}
			return doc.show(cmd.OutOrStdout(), asJSON)
		},
	}
	f.addNameOrAddressFlags(cmd)
	jsonFlag(cmd, &asJSON)
	serverFlag(cmd)
	return cmd
}

func (d healthDoc) show(w io.Writer, asJSON bool) error {
	err := printResult(w, asJSON, d, d.text())
	if code := d.exitCode(); err == nil && code != 0 {
		return &answered{code: code}
	}
	return err
}

func (t quorumTarget) checker() diagnosis.Checker {
	return diagnosis.Checker{Cluster: t.cluster, Source: t.reader, Selector: t.selector, Dir: t.dir}
}

func (t quorumTarget) health(ctx context.Context) (healthDoc, error) {
	result, err := t.checker().Check(ctx, t.checker().LastSeen())
	return healthDoc{result}, err
}

func (d healthDoc) exitCode() int {
	switch v := d.Verdict; {
	case v == quorum.Healthy && !d.Unfinished:
		return 0
	case v.Commits():
		return exitDegraded
	case v == quorum.Wedged:
		return exitWedged
	case v == quorum.TwoLeaders || v == quorum.HistoryCut:
		return exitTwoLeaders
	case v == quorum.Stopped:
		return exitStopped
	case v != quorum.Down && v != quorum.Lost:
		return exitUnknown
	case d.Recovery == quorum.Lossless:
		return exitLossless
	}
	return exitMayLose
}

func (d healthDoc) text() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s\n%s\n\n  %s", cmp.Or(d.Name, "quorum"), strings.ToUpper(strings.ReplaceAll(string(d.Verdict), "-", " ")), d.Headline, d.Counts())
	if d.Kind != "" {
		b.WriteString("; " + d.Kind)
	}
	if l := d.Leader; l != nil {
		moves := "IS STALLED"
		if l.Moves {
			moves = "advances"
		}
		fmt.Fprintf(&b, "\n  leader %d, epoch %d; the high watermark %s, at %d", l.ID, l.Epoch, moves, l.HighWatermark)
	}
	if d.Verdict.Commits() && len(d.Brokers) == 0 && !d.Simulated {
		b.WriteString("\n  brokers not checked: no running KRaft broker was found")
	} else if d.Verdict.Commits() && len(d.Brokers) > 0 {
		fmt.Fprintf(&b, "\n  %d of %d running KRaft brokers follow the leader", len(d.Brokers)-len(quorum.Straying(d.Brokers)), len(d.Brokers))
	}
	if d.Simulated {
		b.WriteString("\n  SIMULATED: this is a cluster of the running demo")
	} else if d.ByService {
		b.WriteString("\n  checked by the service")
	}
	b.WriteString("\n\n")
	table := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	for _, c := range d.Controllers {
		id := c.Name()
		if c.ID == quorum.NoID {
			id = "?"
		}
		fmt.Fprintf(table, "  %s\t%s\t%s\n", id, c.Address, c.State())
	}
	_ = table.Flush() // writing to a strings.Builder cannot fail
	if d.Verdict.Commits() {
		writeList(&b, "Risks", d.Weak)
	}
	writeList(&b, "Action", d.ToDo)
	return b.String()
}

func newQuorumProbeCommand() *cobra.Command {
	var f quorumFlags
	var node int32
	var within time.Duration
	cmd := &cobra.Command{
		Use:   "probe [NAME]",
		Short: "check readiness: exit 0 only while the quorum commits metadata",
		Long: `probe exits 0 if there is one leader and its high watermark advances, and 1 otherwise.
With --node, that voter must also follow the leader. On a healthy quorum, probe takes
about one second.

A quorum that was wiped is not ready. probe detects a wipe from a running broker that is
ahead of the leader, from the offsets that watch recorded, and, while the metadata log is
short, from the nodes' disks. With --controllers it has only the first of these, and only
with --brokers: it cannot detect a wipe once the brokers have stopped or restarted.

Use probe for readiness, never for liveness: restarting the survivors does not restore a
lost majority. Controllers must be able to reach each other before they are ready.`,
		Example: "  migrator quorum probe --controllers c1:9093,c2:9093,c3:9093 --node 3001",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			t, err := f.target(cmd, args)
			if err != nil {
				return err
			}
			h, err := t.reader.Readiness(cmd.Context(), within)
			if err != nil {
				return err
			}
			h = t.checker().Compare(h, t.checker().LastSeen()).Health
			if !h.Verdict.Commits() {
				return fmt.Errorf("not ready: %s: %s", h.Verdict, h.Headline)
			}
			if cmd.Flags().Changed("node") && !h.IsAlive(node) {
				return fmt.Errorf("not ready: the quorum commits, but %d is not a voter that follows the leader", node)
			}
			return printText(cmd.OutOrStdout(), "ready: "+h.Counts()+"\n")
		},
	}
	f.addNameOrAddressFlags(cmd)
	cmd.Flags().Int32Var(&node, "node", 0, "ID of a controller that must follow the leader")
	cmd.Flags().DurationVar(&within, "within", quorum.Patience, "how long to wait for the high watermark to advance")
	return cmd
}
