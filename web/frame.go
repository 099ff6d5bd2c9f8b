package web

import (
	"bytes"
	"net/url"
	"slices"
)

// Frame is what every page shows around its own part. Pages embed it.
type Frame struct {
	Title string
	Name  string // of the migration; empty: the page is of none
	Pages []PageLink
}

// PageLink leads to another page of the same migration.
type PageLink struct {
	Title, URL string
	Here       bool
}

// pages are those of a migration, in the order of their links. A new one is a row,
// a template of its own and a route in httpapi.
var pages = []struct{ path, title string }{
	{"/", "Overview"},
	{"/checks", "Gates"},
	{"/nodes", "Nodes"},
	{"/plan", "Plan"},
	{"/journal", "History"},
	{"/proof", "Soak"},
	{"/back", "Revert"},
	{"/report", "Report"},
}

// NewFrame is the frame of one page of a migration.
func NewFrame(name, path string) Frame {
	i := slices.IndexFunc(pages, func(p struct{ path, title string }) bool { return p.path == path })
	f := Frame{Title: name, Name: name}
	if i > 0 {
		f.Title += ": " + pages[i].title
	}
	for _, p := range pages {
		f.Pages = append(f.Pages, PageLink{Title: p.title, URL: p.path + "?name=" + url.QueryEscape(name), Here: p.path == path})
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
