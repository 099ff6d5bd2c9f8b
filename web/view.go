package web

import (
	"fmt"
	"net/url"
	"strings"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
)

// View is all that the templates see.
type View struct {
	Frame
	All     []Link // every migration of the service
	Several bool
	Notice  *Notice
	Who     string     // is logged in on the page; empty: nobody
	M       *Migration // nil: the service has no migration
}

// Notice is the answer to a form that was refused.
type Notice struct {
	Title string
	Text  string
	Code  string
}

// Link is one migration in the list of all.
type Link struct {
	Name, Phase, RunStatus, Headline string
	Shown                            bool
}

// Migration is one status, put into words.
type Migration struct {
	status.Status
	Ribbon    []Stop
	StateWord string // of the story
	Class     string
	Seen      *Age
	Lasts     *Age // since the story is so
	Stale     bool
	ETA       string
	WayBack   string
	Squares   []Squares
	Suspects  []NodeLink
	Clients   string
	SoakLine  string
	Work      string // of the plan that is offered or runs
	Passing   int    // checks
	Asked     int
	Preflight bool // is watched now
	Commands  Commands
}

// Commands are the command lines equal to the buttons.
type Commands struct {
	Advance, Pause, Resume, Retry, Drill                     string
	PauseWhen                                                string // on its button
	CanAdvance, CanPause, CanResume, CanRetry, CanDrill, Ask bool   // Ask: the name must be typed
	CanWithdraw                                              bool
	Revert                                                   string // the page of a revert that waits for its second approval
	Barred                                                   string // why buttons are missing that others see
}

// Stop is one phase of the ribbon.
type Stop struct {
	Name  string
	Phase string
	Mark  string // done | here | ahead
	Wall  bool   // the point of no return lies before it
}

// Gate is one verdict with ages.
type Gate struct {
	status.Gate
	Of, Title                             string // the migration; what is true of it
	Icon, Since, Observed, Blocks, Accept string
}

// Node is one row.
type Node struct {
	status.Node
	Square                                                                    Square
	Name, Mode, Wanted, Registered, Running, Lag, ISR, Restarted, RestartedAt string
}

// Drill is one run in words.
type Drill struct {
	facts.Drill
	Verdict, Unavailable, Leader, DualWrite, Epochs string
}

// Step is one step with its actions in words.
type Step struct {
	status.StepView
	Icon, Took, Expected, Nodes string
}

const staleAfter = 30 * time.Second

// NewView puts a status into words as of now; shown may be nil.
func NewView(shown *status.Status, all []status.Status, notice *Notice, now time.Time) View {
	v := View{Frame: Frame{Title: "migrator"}, Notice: notice, All: Links(shown, all), Several: len(all) > 1}
	if shown == nil {
		return v
	}
	v.Frame = NewFrame(shown.Name, "/")
	v.Title = fmt.Sprintf("%s: %s, %s", shown.Name, phaseOf(*shown), shown.State())
	v.M = migration(*shown, now)
	return v
}

// Links are all migrations, as each page lists them.
func Links(shown *status.Status, all []status.Status) []Link {
	var out []Link
	for _, s := range all {
		out = append(out, Link{Name: s.Name, Phase: phaseOf(s), RunStatus: s.State(), Headline: s.Headline, Shown: shown != nil && s.Name == shown.Name})
	}
	return out
}

func migration(s status.Status, now time.Time) *Migration {
	m := &Migration{Status: s, Ribbon: ribbon(s), StateWord: stateWord(s), Class: stateClass(s), Seen: age(s.ObservedAt, now), Lasts: stateAge(s, now), Stale: stale(s, now),
		ETA: left(s.ETASeconds), WayBack: wayBack(s), Squares: squares(s), Suspects: suspects(s), Clients: clients(s.Canary), SoakLine: soak(s.Soak), Preflight: watchesPreflight(s), Commands: commands(s)}
	if s.Plan != nil {
		m.Work = catalog.Title(s.Plan.Name)
	}
	for _, g := range s.Gates {
		if g.Verdict == "pass" {
			m.Passing++
		}
		if g.Verdict == "pass" || !g.Later {
			m.Asked++
		}
	}
	return m
}

func phaseOf(s status.Status) string {
	if s.Phase == nil {
		return "phase unknown"
	}
	return string(*s.Phase)
}

// ribbon names the work from the first plan to the last, and where it stands.
func ribbon(s status.Status) []Stop {
	if len(s.Journey) > 0 {
		return legs(s.Journey)
	}
	at := -1
	switch {
	case s.Plan != nil && !s.Plan.Revert:
		at = s.Plan.Phase.Index()
	case s.Phase != nil:
		at = s.Phase.Index()
		if s.PhaseComplete {
			at++
		}
	}
	var out []Stop
	for i, p := range cluster.Phases() {
		mark := "ahead"
		switch {
		case i < at || s.RunStatus == status.Finished:
			mark = "done"
		case i == at:
			mark = "here"
		}
		out = append(out, Stop{Name: catalog.Title(string(p)), Phase: string(p), Mark: mark, Wall: p == cluster.Finalize})
	}
	return out
}

// legs is the ribbon of a journey.
func legs(journey []status.Leg) []Stop {
	var out []Stop
	for _, leg := range journey {
		row, _ := catalog.Named(leg.Plan)
		stop := Stop{Name: catalog.Title(leg.Plan), Phase: string(row.To), Mark: leg.State, Wall: leg.Plan == string(cluster.Finalize)}
		if leg.State == "skipped" {
			stop.Name += " (skipped)"
		}
		out = append(out, stop)
	}
	return out
}

// commands: the one possible action, or why there is none.
func commands(s status.Status) Commands {
	c := Commands{Pause: "migrator pause " + s.Name, Resume: "migrator resume " + s.Name, Retry: "migrator retry " + s.Name,
		Drill: "migrator drill " + s.Name + " --kind clean"}
	switch s.RunStatus { // a plan that waits for a word needs no other hold
	case status.Executing:
		c.CanPause, c.PauseWhen = true, "Pause after this step"
	case status.Waiting:
		c.CanPause, c.PauseWhen = true, "Pause before the next plan"
	default:
	}
	c.CanResume = s.RunStatus == status.Paused
	c.CanRetry = s.RunStatus == status.Blocked && (s.Blocked == nil || !s.Blocked.Journal)
	c.CanWithdraw = s.Approvals.Pending()
	if c.CanWithdraw && s.Approvals.Revert {
		c.Revert = "/back?" + url.Values{"name": {s.Name}, "to": {string(s.Approvals.To)}}.Encode()
		return c
	}
	resting := s.RunStatus == status.Waiting || s.RunStatus == status.NeedsApproval
	c.CanDrill = resting && s.Phase != nil && *s.Phase == cluster.DualWrite && (s.Plan == nil || !s.Plan.Running)
	if s.RunStatus != status.NeedsApproval || s.Plan == nil {
		return c
	}
	c.CanAdvance, c.Ask = true, s.Plan.Final()
	c.Advance = fmt.Sprintf("migrator advance %s --digest %s", s.Name, s.Plan.Digest)
	if c.Ask {
		c.Advance += " --confirm " + s.Name
	}
	return c
}

func gate(g status.Gate, name string, now time.Time) Gate {
	out := Gate{Gate: g, Of: name, Title: title(g), Icon: icon(g.Verdict), Since: ago(g.Since, now), Observed: ago(g.ObservedAt, now), Blocks: strings.Join(g.Blocks, ", ")}
	if g.Kind == "availability" && g.Verdict == "fail" && len(g.Subjects) > 0 && !g.Accepted {
		out.Accept = fmt.Sprintf("migrator advance %s --accept %s --reason TEXT", name, g.Name)
	}
	return out
}

// icon: the shape differs, not only the colour.
func icon(verdict string) string {
	switch verdict {
	case "pass", "done":
		return "✓"
	case "fail", "failed":
		return "✗"
	case "unknown":
		return "?"
	case "running":
		return "▶"
	default:
		return "○"
	}
}
