package main

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/facts"
)

func printStatuses(w io.Writer, all []status.Status) error {
	var b strings.Builder
	for i, s := range all {
		if i > 0 {
			b.WriteString("\n")
		}
		writeStatus(&b, s)
	}
	if len(all) == 0 {
		b.WriteString("this service has no migrations\n")
	}
	return printText(w, b.String())
}

func writeStatus(b *strings.Builder, s status.Status) {
	complete := ""
	if s.PhaseComplete && s.Position() == "phase "+phaseName(s) {
		complete = " (complete)"
	}
	fmt.Fprintf(b, "%s: %s%s, %s\n  %s\n  next: %s\n", s.Name, s.Position(), complete, s.State(), s.Headline, s.Next)
	if s.Detail != "" && s.Blocked == nil {
		fmt.Fprintf(b, "  detail: %s\n", s.Detail)
	}
	if s.ETASeconds != nil {
		fmt.Fprintf(b, "  time left: about %s\n", seconds(*s.ETASeconds))
	}
	if s.ObservedAt != nil {
		fmt.Fprintf(b, "  last poll: %s\n", utc(*s.ObservedAt))
	}
	if s.Blocked != nil {
		fmt.Fprintf(b, "  blocked since %s: %s\n    what to do: %s\n", utc(s.Blocked.At), s.Blocked.What, s.Blocked.ToDo)
	}
	if s.Window != nil {
		fmt.Fprintf(b, "  controller outage since %s: %s\n", utc(s.Window.Begun), s.Window.Text)
	}
	if s.Approvals != nil {
		fmt.Fprintf(b, "  approvals: %s\n", s.Approvals.Text())
	}
	writeErrands(b, s)
	writeGates(b, s.Gates)
	writeNodes(b, s.Nodes)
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
		for _, incident := range s.Applications.Open() {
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
	fmt.Fprintf(b, "  revert: %s\n", wayBack(s.Revert))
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

func wayBack(r status.Revert) string {
	older := r.Availability == "" // the service of an earlier release
	switch {
	case r.Software != "" && !r.Possible && (older || r.Availability == status.RevertAvailable):
		return "possible, to Kafka " + r.Software
	case r.Availability == status.RevertUnknown || older && r.Unknown:
		return "currently unknown; " + cmp.Or(r.Note, r.Why)
	case r.Availability == status.RevertUnavailable || older && !r.Possible:
		return "not possible; " + cmp.Or(r.Note, r.Why)
	case !older && r.Availability != status.RevertAvailable:
		return strings.TrimSuffix(strings.ToLower(r.Label())+"; "+r.Note, "; ")
	}
	var ends []string
	for _, to := range r.Targets {
		ends = append(ends, "to "+string(to))
	}
	return "possible, " + strings.Join(ends, " or ") + "; " + cmp.Or(r.Note, r.Why)
}

// drillText tells what a failover cost. ZooKeeper's own is measured as a broker restarts.
func drillText(d facts.Drill) string {
	what := d.Kind + " drill on controller " + fmt.Sprint(d.Node)
	if d.Baseline || d.Kind == "baseline" {
		what = "baseline failover in ZooKeeper mode"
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
			g.Verdict, g.ToDo = "waiting", ""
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

func writeNodes(b *strings.Builder, nodes []status.Node) {
	for _, n := range nodes {
		mode := "mode unknown: " + n.Unknown
		if n.Mode != nil {
			mode = string(*n.Mode)
		}
		if n.WantedMode != nil && (n.Mode == nil || *n.WantedMode != *n.Mode) {
			mode += ", planned: " + string(*n.WantedMode)
		}
		if n.Lost {
			mode += ", " + n.Excluded()
		}
		leads := ""
		if n.Leader {
			leads = ", active controller"
		}
		fmt.Fprintf(b, "  %s %d on %s: %s%s\n", n.Role, n.ID, n.Host, mode, leads)
	}
}

func phaseName(s status.Status) string {
	if s.Phase == nil {
		return "unknown"
	}
	return string(*s.Phase)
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
