package main

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/facts"
)

// printStatuses prints the summary of each migration, followed by its details.
func printStatuses(w io.Writer, all []status.Status) error {
	for i, s := range all {
		var b strings.Builder
		writeStatus(&b, s)
		if i < len(all)-1 {
			b.WriteString("\n")
		}
		if err := errors.Join(printStories(w, all[i:i+1], time.Now()), printText(w, "\n"+b.String())); err != nil {
			return err
		}
	}
	return nil
}

// writeStatus writes only what the summary leaves out.
func writeStatus(b *strings.Builder, s status.Status) {
	if s.Detail != "" && s.Blocked == nil {
		fmt.Fprintf(b, "  detail: %s\n", s.Detail)
	}
	if s.ObservedAt != nil {
		fmt.Fprintf(b, "  last poll: %s\n", utc(*s.ObservedAt))
	}
	if s.Blocked != nil {
		fmt.Fprintf(b, "  blocked since %s: %s\n", utc(s.Blocked.At), s.Blocked.What)
	}
	if s.Window != nil {
		fmt.Fprintf(b, "  controller outage since %s: %s\n", utc(s.Window.Begun), s.Window.Text)
	}
	if s.Approvals != nil {
		fmt.Fprintf(b, "  approvals: %s\n", s.Approvals.Text())
	}
	writeGates(b, s.Gates)
	writeNodes(b, s)
	if s.Soak != nil {
		fmt.Fprintf(b, "  soak: %s of %s in %s", seconds(s.Soak.ElapsedSeconds), seconds(s.Soak.RequiredSeconds), s.Soak.Phase)
		writeReason(b, "; paused: ", s.Soak.PausedBecause)
		writeReason(b, "; reset: ", s.Soak.RestartedBecause)
		b.WriteString("\n")
	}
	if s.Drill != nil {
		fmt.Fprintf(b, "  drill: %s\n", s.Drill.Verdict)
		for _, run := range s.Drill.Runs {
			b.WriteString("    " + drillText(run) + "\n")
		}
	}
	if s.Applications != nil {
		value, note := s.Applications.Describe()
		fmt.Fprintf(b, "  working applications: %s\n", strings.TrimSuffix(strings.ToLower(value)+", "+note, ", "))
		for _, incident := range s.Applications.Unresolved() {
			fmt.Fprintf(b, "    %s\n", incident)
		}
	}
	if s.Canary != nil {
		fmt.Fprintf(b, "  canary: %d sent, %d acknowledged, %d lost%s, longest stall %.0f ms\n", s.Canary.Sent, s.Canary.Acked, s.Canary.Lost, unchecked(*s.Canary), s.Canary.LongestStallMS)
		if probes := s.Canary.Describe(); probes != "" {
			fmt.Fprintf(b, "    %s\n", probes)
		}
	}
	if s.Epochs != nil && s.Epochs.Margin != nil {
		fmt.Fprintf(b, "  epoch margin: %d\n", *s.Epochs.Margin)
		if *s.Epochs.Margin < 0 {
			b.WriteString("    a revert raises /controller_epoch before a broker becomes the controller\n")
		}
	}
	if s.Plan != nil {
		running := "offered"
		if s.Plan.Running {
			running = "running"
		}
		fmt.Fprintf(b, "  plan: %s (%s), %d steps, digest %s\n", s.Plan.Goal(), running, len(s.Plan.Steps), s.Plan.Digest)
	}
}

func unchecked(c facts.Felt) string {
	if c.Unchecked == 0 {
		return ""
	}
	return fmt.Sprintf(", %d not verifiable", c.Unchecked)
}

func writeReason(b *strings.Builder, lead string, why *string) {
	if why != nil {
		b.WriteString(lead + *why)
	}
}

// drillText tells what a failover cost. ZooKeeper's own is measured as a broker restarts.
func drillText(d facts.Drill) string {
	what := d.Kind + " drill on controller " + fmt.Sprint(d.Node)
	if d.Baseline {
		what = "baseline failover in ZooKeeper mode"
	} else if d.InLoad {
		what += " in load"
	}
	var parts []string
	for _, part := range []struct {
		name string
		ms   *int64
	}{{"new leader", d.LeaderMS}, {"metadata writes resumed", d.UnavailableMS}, {"dual write resumed", d.DualWriteMS}} {
		if part.ms != nil {
			parts = append(parts, part.name+" after "+seconds(float64(*part.ms)/1000))
		}
	}
	if !d.Passed && d.Why != "" {
		parts = append(parts, "failed: "+d.Why)
	}
	return what + ": " + strings.Join(parts, ", ")
}

// writeGates prints those that do not pass now with all they say, and counts the rest.
func writeGates(b *strings.Builder, gates []status.Gate) {
	passing, later := 0, 0
	for _, g := range gates {
		if g.Later && g.Verdict != "pass" { // it fails until its plan comes, as it must
			later++
			continue
		}
		if g.Verdict == "pass" {
			passing++
			continue
		}
		if g.Pending {
			g.Verdict, g.ToDo, g.Blocks = "waiting", "", nil
		}
		fmt.Fprintf(b, "  gate %s: %s: %s\n", g.Name, strings.ToUpper(g.Verdict), g.Evidence)
		if g.ToDo != "" {
			fmt.Fprintf(b, "    what to do: %s\n", g.ToDo)
		}
		if len(g.Blocks) > 0 {
			fmt.Fprintf(b, "    blocks: %s\n", strings.Join(g.Blocks, ", "))
		}
	}
	fmt.Fprintf(b, "  gates: %d of %d pass", passing, len(gates)-later)
	if later > 0 {
		fmt.Fprintf(b, "; %d more are for later plans", later)
	}
	b.WriteString("\n")
}

func writeNodes(b *strings.Builder, s status.Status) {
	for _, n := range s.Nodes {
		health := s.HealthOf(n)
		var notes []string
		if n.Mode != nil {
			notes = append(notes, string(*n.Mode))
		} else if health.State == status.NodeUnknown {
			notes = append(notes, n.Unknown)
		}
		if n.WantedMode != nil && (n.Mode == nil || *n.WantedMode != *n.Mode) {
			notes = append(notes, "planned: "+string(*n.WantedMode))
		}
		if n.RestartPending {
			notes = append(notes, "needs a restart for an accepted edit")
		}
		if len(notes) > 0 {
			health.Text += " (" + strings.Join(notes, ", ") + ")"
		}
		fmt.Fprintf(b, "  %s %d on %s: %s\n", n.Role, n.ID, n.Host, health.Text)
	}
}

func utc(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05 UTC") }

func seconds(v float64) string {
	return humanize.Duration(time.Duration(v * float64(time.Second)))
}

// printText prints what may quote nodes.
func printText(w io.Writer, text string) error {
	_, err := io.WriteString(w, sanitize.Lines(text))
	return err
}

// printResult prints doc as JSON with --json, and its text otherwise.
func printResult(w io.Writer, asJSON bool, doc any, text string) error {
	if asJSON {
		return printJSON(w, doc)
	}
	return printText(w, text)
}
