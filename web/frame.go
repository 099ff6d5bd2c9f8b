package web

import (
	"bytes"
	"net/url"

	"migrator/internal/engine/status"
)

// Frame is the layout data that all pages share. Pages embed it.
type Frame struct {
	Stylesheet string // in addition to the dashboard's own
	Title      string
	Name       string // of the migration; empty if the page does not belong to one
	Pages      []PageLink
	About      string // the cluster's version and size
	Notice     *Notice
	LocalTime  bool // the browser can convert the page's times; other pages use UTC throughout
	Reader

	State string // CSS class of the migration's state
	Tone  string // the same, unless a warning outranks it
	Word  string // the displayed state
	News  string // the headline
	Armed string

	Again          string // the URL for refreshing the page; empty disables refreshing
	Fragment       string // an optional URL that is cheaper to refresh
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

// PageLink links to another page of the same migration.
type PageLink struct {
	Title, URL string
	Here       bool
}

// pages lists a migration's pages in navigation order. A new page needs an entry here, a template,
// and a route in httpapi.
var pages = []pageSpec{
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

type pageSpec struct {
	path, title    string
	refreshSeconds int // longer for pages that read the journal or build a plan
}

// NewFrame builds the frame for one page of a migration.
func NewFrame(s status.Status, path string, notice *Notice) Frame {
	query := "?name=" + url.QueryEscape(s.Name)
	f := Frame{Title: s.Name, Name: s.Name, Notice: notice, About: counted(countBrokers(s), "broker"), Again: path + query, RefreshSeconds: 3, LocalTime: path == "/journal",
		State: stateClass(s), Tone: tone(s), Word: stateWord(s), Armed: s.Armed, News: s.Story.Headline}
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

// Problem is an error page.
type Problem struct {
	Frame
	Text string
}

// Draw renders a complete page with the named template.
func (p *Page) Draw(out *bytes.Buffer, template string, v any) error { return p.draw(out, template, v) }
