package web

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/engine/commands"
	"migrator/internal/engine/status"
	"migrator/internal/history/series"
	"migrator/internal/history/timeline"
)

// View is all that the templates see.
type View struct {
	Frame
	M *Migration // nil: the service has no migration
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
	RemedyLinks  []NodeLink
	Banner       Banner
	Suspects     []NodeLink
	Buttons      []Button
	Barred       string // why buttons are missing that others see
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
	Basis                                 string // of the override
	Open                                  bool   // the override's form is unfolded
	Reason                                Entry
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
		NodeMap: nodeMap(s), Picture: pictureOf(s), Calm: calm(s), Banner: newBanner(s), RevertCard: revertCard(s), Checklist: checklist(s, now)}
	if lead, ok := s.Lead(); ok && !lead.Recovering {
		m.Suspects = nodeLinks(s, lead.Nodes)
		m.RemedyLinks = remedyLinks(s)
	}
	m.Buttons = bannerButtons(s, m.RemedyLinks, len(m.Suspects) > 0)
	m.CommandLines = commandLines(s, m.Buttons, m.Banner.Later)
	return m
}

func commandLines(s status.Status, buttons []Button, later []status.Remedy) []status.Act {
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
	for _, b := range buttons {
		add(b.line != "", b.line)
	}
	add(s.Story.State == status.StoryDone, cmdline.For(s.Name, "migrator migration evidence").String())
	return out
}

func phaseOf(s status.Status) string {
	if s.Phase == nil {
		return "phase unknown"
	}
	return string(*s.Phase)
}

func gate(s status.Status, g status.Gate, now time.Time) Gate {
	out := Gate{Gate: g, Of: s.Name, Title: title(g), Icon: icon(g.Verdict), Since: ago(g.Since, now),
		Observed: ago(g.ObservedAt, now), Blocks: strings.Join(g.Blocks, ", ")}
	if g.Accepted {
		out.Verdict, out.Icon = "overridden", icon("warning")
	} else if g.Pending {
		out.Verdict, out.Icon, out.ToDo = "waiting", icon("running"), ""
	} else if override := s.Command(commands.Override, g.Name); override.Possible {
		out.Accept, out.Basis = cmdline.For(s.Name, "migrator gate override --gate %v", g.Name).String(), override.Basis
	}
	return out
}

// icon: the shape differs, not only the colour.
func icon(verdict string) string {
	icons := map[string]string{"pass": "✓", "done": "✓", "fail": "✗", "failed": "✗", "unknown": "?", "running": "↻", "warning": "!"}
	return cmp.Or(icons[verdict], "○")
}
