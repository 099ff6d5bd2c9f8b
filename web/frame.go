package web

import (
	"bytes"
	"net/url"

	"migrator/internal/base/lists"
	"migrator/internal/engine/status"
	"migrator/internal/engine/status/waves"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/plan"
)

// Frame is the layout data that all pages share. Pages embed it.
type Frame struct {
	Stylesheet string // in addition to the dashboard's own
	Title      string
	Name       string // of the migration; empty if the page does not belong to one
	RevertURL  string // empty once the migration is finished
	Path       string // of the page
	Pages      []PageLink
	About      string // the cluster's version and size
	Notice     *Notice
	Results    *waves.Results // of the fleet command that the page answers
	LocalTime  bool           // the browser can convert the page's times; other pages use UTC throughout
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

// Answer makes the page the answer to a form of the fleet.
func (f *Frame) Answer(notice *Notice, results *waves.Results) { f.Notice, f.Results = notice, results }

// ShowDelta keeps the comparison with an earlier plan on the page through its updates.
func (f *Frame) ShowDelta(from string, delta *PlanDelta) {
	f.Delta, f.Again = delta, f.Again+"&from="+url.QueryEscape(from)
}

// TabTitle begins with the state, so that a tab in the background shows it.
func (f Frame) TabTitle() string { return lists.Join(" · ", f.Word, f.Title) }

// Icon is the tab's icon, in the color of the state.
func (f Frame) Icon() string { return "/static/icon" + tabIcons[f.Tone] + ".svg" }

var tabIcons = map[string]string{"critical": "-critical", "blocked": "-critical", "needs-approval": "-attention",
	"action-required": "-attention", "warning": "-warning", "paused": "-warning", "finished": "-finished"}

// PageLink links to another page of the same migration.
type PageLink struct {
	Title, URL string
	Here       bool
}

// pages lists a migration's pages. A new page needs an entry here, a template, and a route in httpapi.
var pages = map[string]pageSpec{
	"/":          {"Overview", "", 1},
	"/plan":      {"Plan", "", 3},
	"/nodes":     {"Nodes", "", 2},
	"/checks":    {"Checks", "", 2},
	"/timeline":  {"Timeline", "", 5},
	"/change":    {"Plan", "/plan", 3},
	"/abandon":   {"Abandon", "/plan", 3},
	"/back":      {"Revert", "/plan", 10},
	"/quorum":    {"Nodes", "/nodes", 2},
	"/preflight": {"Checks", "/checks", 5},
	"/compare":   {"Compare", "/checks", 3},
	"/journal":   {"History", "/timeline", 5},
	"/drill":     {"Drill", "/timeline", 3},
	"/report":    {"Report", "", 15},
}

var tabs = []string{"/", "/plan", "/nodes", "/checks", "/timeline"}

type pageSpec struct {
	title          string
	under          string // the tab that contains the page
	refreshSeconds int    // longer for pages that read the journal or build a plan
}

// NewFrame builds the frame for one page of a migration.
func NewFrame(s status.Status, path string, notice *Notice) Frame {
	query := "?name=" + url.QueryEscape(s.Name)
	f := Frame{Title: s.Name, Name: s.Name, Notice: notice, About: counted(countBrokers(s), "broker"), Again: path + query, Path: path, LocalTime: path == "/journal",
		State: stateClass(s), Tone: tone(s), Word: stateWord(s), Armed: s.Armed, News: s.Story.Headline}
	if version := kafkaVersion(s); version != "" {
		f.About = "Kafka " + version + " · " + f.About
	}
	if s.Partitions != nil {
		f.About += " · " + counted(*s.Partitions, "partition")
	}
	if s.Revert.Software != "" {
		f.RevertURL = RevertURL(s.Name, plan.FormerSoftware)
	} else if s.RunStatus != status.Finished {
		f.RevertURL = RevertURL(s.Name, cluster.Initial)
	}
	page := pages[path]
	for _, tab := range tabs {
		f.Pages = append(f.Pages, PageLink{Title: pages[tab].title, URL: tab + query, Here: tab == path || tab == page.under})
	}
	if f.RefreshSeconds = page.refreshSeconds; path != "/" {
		f.Title += ": " + page.title
	}
	if s.Armed == status.NothingArmed {
		f.Armed = ""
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
