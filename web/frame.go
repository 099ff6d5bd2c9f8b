package web

import (
	"bytes"
	"net/url"

	"migrator/internal/engine/status"
)

// Frame is what every page shows around its own part. Pages embed it.
type Frame struct {
	Stylesheet string // in addition to the dashboard's own
	Title      string
	Name       string // of the migration; empty: the page is of none
	Pages      []PageLink
	About      string // the cluster's version and size
	Notice     *Notice
	LocalTime  bool // the browser can convert the page's times; other pages use UTC throughout
	Reader

	State string // CSS class of the migration's state
	Tone  string // the same, unless a warning outranks it
	Word  string // the displayed state
	News  string // the headline

	Again          string // the page's own address; empty: it is not updated
	Fragment       string // a cheaper address for updates, if there is one
	RefreshSeconds int
	Digest         string     // of the plan that the page asks to approve
	Delta          *PlanDelta // from the plan that was reviewed before
}

// Reader is the part of the header that depends on the request.
type Reader struct {
	User      string // with the role; empty without authentication
	CanLogOut bool
	Names     []string // all migrations of the service
	Simulated bool
	Panel     FaultPanel
	Tour      Tour
}

// SetReader completes the header.
func (f *Frame) SetReader(r Reader) { f.Reader = r }

// ShowDelta keeps the comparison with an earlier plan on the page through its updates.
func (f *Frame) ShowDelta(from string, delta *PlanDelta) {
	f.Delta, f.Again = delta, f.Again+"&from="+url.QueryEscape(from)
}

// TabTitle begins with the state, so that a tab in the background shows it.
func (f Frame) TabTitle() string {
	if f.Word == "" {
		return f.Title
	}
	return f.Word + " · " + f.Title
}

// Icon is the tab's icon, in the color of the state.
func (f Frame) Icon() string {
	switch f.Tone {
	case "critical", "blocked":
		return "/static/icon-critical.svg"
	case "needs-approval", "action-required":
		return "/static/icon-attention.svg"
	case "warning", "paused":
		return "/static/icon-warning.svg"
	case "finished":
		return "/static/icon-finished.svg"
	default:
		return "/static/icon.svg"
	}
}

// PageLink leads to another page of the same migration.
type PageLink struct {
	Title, URL string
	Here       bool
}

// pages are those of a migration, in the order of their links. A new one is a row,
// a template of its own and a route in httpapi.
var pages = []pageRow{
	{"/", "Overview", 1},
	{"/nodes", "Nodes", 2},
	{"/plan", "Plan", 3},
	{"/checks", "Gates", 2},
	{"/preflight", "Preflight", 5},
	{"/proof", "Soak", 5},
	{"/quorum", "Quorum", 2},
	{"/journal", "History", 5},
	{"/back", "Revert", 10},
	{"/report", "Report", 15},
}

type pageRow struct {
	path, title    string
	refreshSeconds int // longer for pages that read the journal or build a plan
}

// NewFrame is the frame of one page of a migration.
func NewFrame(s status.Status, path string, notice *Notice) Frame {
	query := "?name=" + url.QueryEscape(s.Name)
	f := Frame{Title: s.Name, Name: s.Name, Notice: notice, About: counted(countBrokers(s), "broker"), Again: path + query, RefreshSeconds: 3, LocalTime: path == "/journal",
		State: stateClass(s), Tone: tone(s), Word: stateWord(s), News: s.Story.Headline}
	if version := kafkaVersion(s); version != "" {
		f.About = "Kafka " + version + " · " + f.About
	}
	if s.Partitions != nil {
		f.About += " · " + counted(*s.Partitions, "partition")
	}
	for i, p := range pages {
		f.Pages = append(f.Pages, PageLink{Title: p.title, URL: p.path + query, Here: p.path == path})
		if p.path != path {
			continue
		}
		if f.RefreshSeconds = p.refreshSeconds; i > 0 {
			f.Title += ": " + p.title
		}
	}
	return f
}

// Problem is the page of an answer that is no success.
type Problem struct {
	Frame
	Text string
}

// Draw renders a whole page by the name of its template.
func (p *Page) Draw(out *bytes.Buffer, template string, v any) error { return p.draw(out, template, v) }
