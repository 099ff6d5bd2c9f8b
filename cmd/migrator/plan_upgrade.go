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

	"migrator/internal/config"
	"migrator/internal/engine/dryrun"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/planner"
	"migrator/internal/preflight"
	"migrator/internal/preflight/findings"
)

// upgradeFlags are the flags of `plan --journey`, which lists all remaining plans.
type upgradeFlags struct {
	wanted  bool
	restart time.Duration
}

func (u *upgradeFlags) flags(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&u.wanted, "journey", false, "show all remaining plans up to Kafka 4.x, for both upgrade routes")
	cmd.Flags().DurationVar(&u.restart, "restart", 0,
		"with --journey: time from a broker's stop until it is back in the ISR; overrides roll.restart_time")
}

func (u *upgradeFlags) check(cmd *cobra.Command) error {
	switch isSet := cmd.Flags().Changed; {
	case isSet("restart") && !u.wanted:
		return usagef("--restart requires --journey")
	case isSet("restart") && u.restart <= 0:
		return usagef("--restart %s: specify a duration such as 90s", u.restart)
	case u.wanted && (isSet("phase") || isSet("revert") || isSet("runbook")):
		return usagef("--journey summarizes all plans, so it cannot be combined with --phase, --revert or --runbook")
	default:
		return nil
	}
}

// upgradeDoc is the output of `plan --journey --json`.
type upgradeDoc struct {
	Name      string          `json:"name"`
	From      string          `json:"from"`
	To        string          `json:"to"`
	Routes    []planner.Route `json:"routes"` // the selected route comes first
	Elsewhere []string        `json:"elsewhere"`
	// Findings are the preflight findings about the Kafka versions in `software`.
	Findings []preflight.Finding `json:"findings"`
}

func (u *upgradeFlags) print(ctx context.Context, w io.Writer, s dryrun.Seen, m config.Migration, asJSON bool) error {
	if !s.Located.OK {
		return &answered{code: exitRefused, text: fmt.Sprintf("cannot list the plans for %s: %s", m.Name, s.Located.Why)}
	}
	u.restart = cmp.Or(u.restart, s.RestartTime(m))
	doc := upgradeDoc{Name: m.Name, From: m.Kafka.Version, To: cmp.Or(m.Installs(cluster.Series4), m.Bridge()), Routes: s.Routes(m, u.restart), Elsewhere: catalog.Elsewhere()}
	var err error
	if doc.Findings, err = upgradeFindings(ctx, s, m); err != nil {
		return err
	}
	var b strings.Builder
	if doc.Routes[0].Untimed {
		b.WriteString("\nThe server logs do not show how long a broker restart takes; set that time with --restart.\n")
	} else if len(doc.Routes[0].Legs) > 0 {
		fmt.Fprintf(&b, "\nTimes assume %s for each broker restart; set yours with --restart. Use --phase NAME to see one plan in full.\n", u.restart)
	}
	if m.Installs(cluster.Series4) == "" && m.AcceptsSoftware() {
		b.WriteString("To include the upgrades to Kafka 3.9 and 4.x, add `software` to the nodes in migrations.yaml.\n")
	}
	return doc.print(w, s.Located.Phase, b.String(), asJSON)
}

func (doc upgradeDoc) print(w io.Writer, phase cluster.Phase, notes string, asJSON bool) error {
	if asJSON {
		return printJSON(w, doc)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "Plans for %s: from Kafka %s with ZooKeeper to Kafka %s with KRaft. The cluster is in phase %s.\n", doc.Name, doc.From, doc.To, phase)
	for i, r := range doc.Routes {
		writeRoute(&b, r, i == 0)
	}
	b.WriteString(notes)
	writeUpgradeFindings(&b, doc.Findings)
	b.WriteString("\nChanges outside Kafka:\n")
	for _, text := range doc.Elsewhere {
		b.WriteString("  - " + text + "\n")
	}
	return printText(w, b.String())
}

func upgradeFindings(ctx context.Context, s dryrun.Seen, m config.Migration) ([]preflight.Finding, error) {
	out := []preflight.Finding{}
	if !m.Journey() {
		return out, nil
	}
	report, err := preflight.Check(ctx, s, m, nil)
	for _, f := range report.Findings {
		if findings.OfUpgrade(f.Code) && len(f.Items) > 0 {
			out = append(out, f)
		}
	}
	return out, err
}

func writeUpgradeFindings(b *strings.Builder, list []preflight.Finding) {
	const maxItems = 10
	if len(list) > 0 {
		b.WriteString("\nWhat the new Kafka versions change (`migrator preflight` has the remedies):\n")
	}
	for _, f := range list {
		fmt.Fprintf(b, "  %s %s %s\n", f.Code, strings.ToUpper(f.Severity), f.Title)
		for _, item := range f.Items[:min(len(f.Items), maxItems)] {
			fmt.Fprintf(b, "    - %s: %s\n", item.Where, item.Seen)
		}
		if len(f.Items) > maxItems {
			fmt.Fprintf(b, "    - and %d more\n", len(f.Items)-maxItems)
		}
	}
}

func writeRoute(b *strings.Builder, r planner.Route, chosen bool) {
	how := "chosen"
	if !chosen {
		how = "with `route: " + r.Name + "` in migrations.yaml"
	}
	switch {
	case r.Closed != "":
		fmt.Fprintf(b, "\nRoute %s (%s) is not available: %s\n", r.Name, how, r.Closed)
		return
	case len(r.Legs) == 0:
		b.WriteString("\nNo plans remain.\n")
		return
	}
	work := "about " + status.Lasting(r.Seconds) + " of work"
	if r.Untimed {
		work = "duration unknown"
	}
	fmt.Fprintf(b, "\nRoute %s (%s): %s; %d restarts of each broker, %d of them before the migration is finalized\n\n",
		r.Name, how, work, r.BrokerRestarts, r.RestartsToKRaft)
	t := tabwriter.NewWriter(b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(t, "  plan\tdescription\trestarts\ttime\tcan pause after\trevert")
	for _, l := range r.Legs {
		name, duration, canPause := l.Plan, status.Lasting(l.Seconds), "no"
		if r.Untimed && l.Brokers > 0 {
			duration = "unknown"
		}
		if l.Optional {
			name += " (optional)"
		}
		if l.WaitSeconds > 0 {
			duration += " + " + status.Lasting(l.WaitSeconds) + " waiting"
		}
		if l.Rest {
			canPause = "yes"
		}
		fmt.Fprintf(t, "  %s\t%s\t%s\t%s\t%s\t%s\n", name, l.What, formatRestarts(l), duration, canPause, l.WayBack)
	}
	_ = t.Flush() // writing to a strings.Builder cannot fail
}

func formatRestarts(l planner.Leg) string {
	var out []string
	if l.Controllers > 0 {
		out = append(out, fmt.Sprintf("%d controllers", l.Controllers))
	}
	if l.Brokers > 0 {
		out = append(out, fmt.Sprintf("%d brokers", l.Brokers))
	}
	return cmp.Or(strings.Join(out, ", "), "none")
}
