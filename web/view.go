package web

import (
	"net/url"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/engine/status"
	"migrator/internal/history/series"
	"migrator/internal/history/timeline"
	"migrator/internal/kafka/cluster"
)

// View is all that the templates see.
type View struct {
	Frame
	M *Migration // nil: the service has no migration
}

// Notice is the answer to a form that was refused.
type Notice struct {
	Title string
	Text  string
	Code  string
}

// Migration is one status, put into words.
type Migration struct {
	status.Status
	Ribbon []Stop
	Seen   *Age
	Lasts  *Age // since the story is so
	Stale  bool
	NodeMap
	Calm         string       // replaces cause and action while all is going as planned
	CommandLines []status.Act // equal to the buttons
	Metrics      []Metric
	RevertCard   RevertCard
	Checklist    *Checklist
	Picture      Picture
	Chart        Chart
	Axis         Axis
	Activity     []Line // newest first
	Remedy       *NodeLink
	Banner       Banner
	Suspects     []NodeLink
	Commands     Commands
}

// Commands are the command lines equal to the buttons.
type Commands struct {
	Advance, Pause, Resume, Retry, Drill                     string
	PauseWhen                                                string // on its button
	CanAdvance, CanPause, CanResume, CanRetry, CanDrill, Ask bool   // Ask: the name must be typed
	CanWithdraw, CanCompare                                  bool
	WithdrawWhat                                             string
	Revert                                                   string // the page of a revert that was requested, or waits for its second approval
	Barred                                                   string // why buttons are missing that others see
}

// Stop is one phase of the ribbon.
type Stop struct {
	Name            string
	Summary, Detail string
	Percent         int
	Mark            string // done | here | ahead
	Wall            bool   // the point of no return lies before it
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
	Tile                                                                      Tile
	URL                                                                       string
	Name, Mode, Wanted, Registered, Running, Lag, ISR, Restarted, RestartedAt string
}

const staleAfter = 30 * time.Second

// Recent is what the overview shows beside the status.
type Recent struct {
	Curves series.Curves
	Rows   []timeline.Row // oldest first
	Spans  []series.Span
}

// NewView puts a status into words as of now; shown may be nil.
func NewView(shown *status.Status, recent Recent, notice *Notice, now time.Time) View {
	if shown == nil {
		return View{Frame: Frame{Title: "migrator", Notice: notice}}
	}
	v := View{Frame: NewFrame(*shown, "/", notice), M: migration(*shown, now)}
	v.Fragment = "/fragment?name=" + url.QueryEscape(shown.Name)
	v.M.Metrics = metrics(*shown, recent.Curves)
	curves := recent.Curves.Between(time.Time{}, time.Time{})
	v.M.Axis = newAxis(curves, recent.Spans, "/timeline?name="+url.QueryEscape(shown.Name))
	v.M.Chart = chartSpecs()[0].chart(curves, v.M.Axis)
	for _, row := range slices.Backward(recent.Rows) {
		l := line(shown.Name, row.Event)
		if l.Time = row.At.UTC().Format("15:04"); now.Sub(row.At) > 12*time.Hour {
			l.Time = row.At.UTC().Format("Jan 2")
		}
		v.M.Activity = append(v.M.Activity, l)
	}
	return v
}

func migration(s status.Status, now time.Time) *Migration {
	m := &Migration{Status: s, Ribbon: ribbon(s), Seen: age(s.ObservedAt, now), Lasts: stateAge(s, now), Stale: stale(s, now),
		NodeMap: nodeMap(s), Picture: pictureOf(s), Commands: commands(s), Calm: calm(s), Banner: newBanner(s), RevertCard: revertCard(s), Checklist: checklist(s, now)}
	if lead, ok := s.Lead(); ok && !lead.Recovering {
		m.Suspects = nodeLinks(s, lead.Nodes)
		if commands := s.Commands(); len(commands) > 0 && s.Actions()[0].Command != nil {
			m.Remedy = remedyLink(s, commands[0])
		}
	}
	m.CommandLines = commandLines(s, m.Commands, m.Banner.Later)
	return m
}

func commandLines(s status.Status, c Commands, later []status.Remedy) []status.Act {
	var out []status.Act
	if s.Story.Problem != "" || s.RequestedRevert() != "" {
		// The command of an action in the details stays with its text.
		out = slices.DeleteFunc(s.Commands(), func(a status.Act) bool {
			return slices.ContainsFunc(later, func(r status.Remedy) bool { return r.Command != nil && *r.Command == a })
		})
	}
	add := func(offered bool, line string) {
		if offered && !slices.ContainsFunc(out, func(a status.Act) bool { return a.CLI == line }) {
			out = append(out, status.Act{CLI: line})
		}
	}
	add(c.CanPause && len(s.Problems) == 0, c.Pause)
	add(c.CanResume && s.Story.Problem == "", c.Resume)
	add(c.CanRetry && s.Story.Problem == "", c.Retry)
	add(c.CanAdvance && s.Story.Problem == "", cmdline.For(s.Name, "migrator advance").String())
	add(c.CanWithdraw, cmdline.For(s.Name, "migrator migration withdraw").String())
	add(s.Abandonable, cmdline.For(s.Name, "migrator migration abandon").String())
	add(s.Skippable() != "", cmdline.For(s.Name, "migrator migration skip --plan %v", s.Skippable()).String())
	add(s.Story.State == status.StoryDone, cmdline.For(s.Name, "migrator migration evidence").String())
	return out
}

func phaseOf(s status.Status) string {
	if s.Phase == nil {
		return "phase unknown"
	}
	return string(*s.Phase)
}

// commands: the one possible action, or why there is none.
func commands(s status.Status) Commands {
	c := Commands{Pause: cmdline.For(s.Name, "migrator pause").String(), Resume: cmdline.For(s.Name, "migrator resume").String(), Retry: cmdline.For(s.Name, "migrator retry").String(),
		Drill: cmdline.For(s.Name, "migrator migration drill").String()}
	c.CanPause, c.PauseWhen = pauseButton(s)
	c.CanCompare = canCompare(s)
	c.CanResume = s.RunStatus == status.Paused || s.Pause != nil && s.Blocked != nil && !s.Blocked.Journal
	c.CanRetry = s.RunStatus == status.Blocked && (s.Blocked == nil || !s.Blocked.Journal &&
		!slices.ContainsFunc(s.Gates, func(g status.Gate) bool { return g.Name == s.Blocked.Gate && g.Verdict == "fail" })) // it would block again
	c.CanWithdraw, c.WithdrawWhat = s.Approvals.Pending(), "Withdraw the first approval"
	if s.Scheduled != nil {
		c.CanWithdraw, c.WithdrawWhat = true, "Cancel the scheduled plan"
	} else if s.Uncommitted {
		c.CanWithdraw, c.WithdrawWhat = true, "Cancel the approved plan"
	}
	if s.Approvals.Pending() && s.Approvals.Revert {
		c.Revert = RevertURL(s.Name, s.Approvals.To)
		return c
	}
	if to := s.RequestedRevert(); to != "" && s.Revert.Availability != status.RevertUnavailable {
		c.Revert = RevertURL(s.Name, to)
	}
	resting := s.RunStatus == status.Waiting || s.RunStatus == status.NeedsApproval
	c.CanDrill = resting && s.Phase != nil && (*s.Phase == cluster.DualWrite || s.LoadDrill != "") && (s.Plan == nil || !s.Plan.Running)
	if s.RunStatus != status.NeedsApproval || s.Plan == nil {
		return c
	}
	c.CanAdvance, c.Ask = true, s.Plan.Final()
	c.Advance = cmdline.For(s.Name, "migrator advance --digest %v", shortDigest(s.Plan)).String()
	return c
}

func gate(g status.Gate, name string, now time.Time) Gate {
	out := Gate{Gate: g, Of: name, Title: title(g), Icon: icon(g.Verdict), Since: ago(g.Since, now), Observed: ago(g.ObservedAt, now), Blocks: strings.Join(g.Blocks, ", ")}
	if g.Pending {
		out.Verdict, out.Icon, out.ToDo = "waiting", icon("running"), ""
	} else if g.Kind == "availability" && g.Verdict == "fail" && len(g.Subjects) > 0 && !g.Accepted {
		out.Accept = cmdline.For(name, "migrator gate override --gate %v", g.Name).String()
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
		return "↻"
	case "warning":
		return "!"
	default:
		return "○"
	}
}
