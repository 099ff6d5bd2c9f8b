package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/datadir/journal"
	"migrator/internal/engine/recoveryrun"
	"migrator/internal/quorum"
	"migrator/internal/quorum/recovery"
)

// healthDoc is the output of `quorum status --json`.
type healthDoc struct {
	Name string    `json:"name,omitempty"`
	At   time.Time `json:"at"`
	quorum.Health
	ToDo []string `json:"to_do"`
	// Unfinished is true if a recover, rejoin or replace plan has steps left.
	Unfinished bool `json:"unfinished"`
	// BeforeCut is the last position that `quorum watch` recorded before the quorum lost committed
	// metadata.
	BeforeCut *recovery.Seen `json:"before_cut,omitempty"`
	// ForkedBrokers have metadata records that a recovery has dropped.
	ForkedBrokers []recovery.Fork `json:"forked_brokers,omitempty"`

	simulated bool // the demo does not check brokers
}

func newQuorumStatusCommand() *cobra.Command {
	var f quorumFlags
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "status [NAME]",
		Short: "show whether the quorum commits, which controllers are missing, and what to do",
		Long: `status queries each controller directly. The quorum works only if its high watermark
advances within 10 seconds. With a migrations.yaml, status also inspects the hosts of
missing controllers: it checks whether each may be started, and reads the cause from its
server log. While the metadata log is short, it also examines the brokers' copies to
detect a quorum that was wiped.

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
			t, err := f.target(cmd, args)
			if err != nil {
				return err
			}
			doc, err := t.health(cmd.Context())
			if err != nil {
				return err
			}
			t.applyJournal(&doc)
			return doc.show(cmd.OutOrStdout(), asJSON)
		},
	}
	f.addNameOrAddressFlags(cmd)
	jsonFlag(cmd, &asJSON)
	return orSimulated(cmd, showSimulatedQuorum)
}

func (d healthDoc) show(w io.Writer, asJSON bool) (err error) {
	if asJSON {
		err = printJSON(w, d)
	} else {
		err = printText(w, d.text())
	}
	if code := d.exitCode(); err == nil && code != 0 {
		return &answered{code: code}
	}
	return err
}

func (t quorumTarget) health(ctx context.Context) (healthDoc, error) {
	return t.healthAfter(ctx, t.loadLastSeen())
}

// loadLastSeen returns the position that `quorum watch` last recorded. An unreadable file does not
// fail a health check; a recovery reports the error.
func (t quorumTarget) loadLastSeen() *recovery.Seen {
	if t.dir == "" {
		return nil
	}
	seen, _ := recoveryrun.LastSeen(t.dir)
	return seen
}

// healthAfter checks the quorum and compares it with an earlier position, because a wiped quorum
// looks healthy in isolation.
func (t quorumTarget) healthAfter(ctx context.Context, earlier *recovery.Seen) (healthDoc, error) {
	h, err := t.reader.Health(ctx)
	doc := t.compareWithLastSeen(h, earlier)
	t.addForks(ctx, &doc)
	return doc, err
}

func (t quorumTarget) compareWithLastSeen(h quorum.Health, earlier *recovery.Seen) healthDoc {
	doc := healthDoc{Name: t.cluster.Name, At: time.Now().UTC(), Health: h, ToDo: h.ToDo(t.selector, t.cluster)}
	if !doc.isAdvancing() {
		return doc
	}
	if previous := doc.position().After(earlier).BeforeCut; previous != nil {
		if doc.BeforeCut = previous; h.Verdict != quorum.HistoryCut {
			doc.Health = h.Cut(fmt.Sprintf("at %s the quorum had reached offset %d in epoch %d, and its offset has decreased since", previous.At.Format(time.RFC3339), previous.HighWatermark, previous.Epoch))
		}
		if doc.ToDo = doc.Health.ToDo(t.selector, t.cluster); t.dir != "" {
			doc.ToDo = append(doc.ToDo, "To end this alarm without a recovery, also stop `migrator quorum watch`, and remove "+recoveryrun.SeenFile(t.dir)+".")
		}
	}
	return doc
}

// isAdvancing reports whether a single leader is committing, even if to a wiped metadata log.
func (d healthDoc) isAdvancing() bool {
	return d.Leader != nil && d.Leader.Moves && d.Verdict != quorum.TwoLeaders
}

// position returns the state to record for a quorum that is advancing.
func (d healthDoc) position() recovery.Seen {
	seen := recovery.Seen{Epoch: d.Leader.Epoch, HighWatermark: d.Leader.HighWatermark, Voters: d.VoterIDs(), At: d.At, BeforeCut: d.BeforeCut}
	for _, c := range d.Controllers {
		if c.Address != "" {
			seen.Addresses = append(seen.Addresses, c.Address)
		}
	}
	return seen
}

// applyJournal replaces the advice while a plan is unfinished. A plan stops controllers on purpose,
// so the usual advice would be wrong.
func (t quorumTarget) applyJournal(doc *healthDoc) {
	if t.dir == "" {
		return
	}
	switch run, err := recoveryrun.Peek(t.dir); {
	case errors.Is(err, journal.ErrLocked):
		doc.Unfinished, doc.ToDo = true, []string{"A `migrator quorum recover`, `rejoin` or `replace` is running on this host. Wait for it to finish, and do not start any node unless it asks for that."}
	case err != nil:
		doc.ToDo = append(doc.ToDo, "Could not check for an unfinished recovery: "+err.Error())
	case run.Open():
		doc.Unfinished, doc.ToDo = true, []string{fmt.Sprintf("The plan that %s approved stopped at %s. Do not start any node unless the step asks for it. To resume, run `migrator quorum %s %s`.", run.By, run.Line(len(run.Details)), recovery.Command(run.Plan.Verb), t.selector)}
		if run.Failure != "" {
			doc.ToDo = append([]string{"Fix the cause that stopped the plan: " + run.Failure}, doc.ToDo...)
			if recovery.Abortable(run.Plan, len(run.Details)) {
				doc.ToDo = append(doc.ToDo, t.abortHint())
			}
		}
	}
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
	if d.Verdict.Commits() && len(d.Brokers) == 0 && !d.simulated {
		b.WriteString("\n  brokers not checked: no running KRaft broker was found")
	} else if d.Verdict.Commits() && len(d.Brokers) > 0 {
		fmt.Fprintf(&b, "\n  %d of %d running KRaft brokers follow the leader", len(d.Brokers)-len(quorum.Straying(d.Brokers)), len(d.Brokers))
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
			h = t.compareWithLastSeen(h, t.loadLastSeen()).Health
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
