package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"
)

var (
	// The same expressions find forms in a template and in a page.
	formElement   = regexp.MustCompile(`(?s)(<form[^>]*>).*?</form>`)
	submitButton  = regexp.MustCompile(`<button.*?</button>`)
	inertButton   = regexp.MustCompile(`<button[^>]*( type="button"| disabled)[^>]*>.*?</button>`)
	pageLink      = regexp.MustCompile(`<a [^>]*href="(/[^"#]*)`)
	refusalNotice = regexp.MustCompile(`(?s)<section id="rejected".*`)
	longPage      = regexp.MustCompile(`^/(manual|report|journal|api)`) // costly, and without forms of their own
	templateToken = regexp.MustCompile(`{{(\w*).*?}}|[^{]+|{`)
)

// templateButton is a way to submit a form of the templates: a button, or Enter if it has none.
type templateButton struct {
	name, position string
	pattern        *regexp.Regexp
}

// submissions returns the start tag of a form followed by each of its buttons.
func submissions(form []string) (out []string) {
	for _, button := range submitButton.FindAllString(inertButton.ReplaceAllString(form[0], ""), -1) {
		out = append(out, form[1]+button)
	}
	if out == nil {
		return []string{form[1]}
	}
	return out
}

func templateButtons(t *testing.T, dir string) (out []templateButton) {
	files, err := filepath.Glob(filepath.Join(dir, "*.html"))
	if err != nil || len(files) == 0 {
		t.Fatalf("no templates in %s: %v", dir, err)
	}
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		text := inertButton.ReplaceAllString(string(data), "")
		if rest := formElement.ReplaceAllString(text, ""); strings.Contains(rest, "<button") || strings.Contains(rest, "<form") {
			t.Errorf("%s has a submit button outside a form, or a form that does not end in it", file)
		}
		for _, form := range formElement.FindAllStringSubmatch(text, -1) {
			position := fmt.Sprintf("%s:%d", file, 1+strings.Count(text[:strings.Index(text, form[0])], "\n"))
			for _, source := range submissions(form) {
				out = append(out, templateButton{fmt.Sprintf("button %d: %s", len(out), source), position, renderedPattern(source)})
			}
		}
	}
	// Of two matching patterns, such as pause-all and pause-{{.Number}}, the more literal one is meant.
	literal := func(b templateButton) int { return len(strings.ReplaceAll(b.pattern.String(), anyText, "")) }
	slices.SortStableFunc(out, func(a, b templateButton) int { return literal(b) - literal(a) })
	return out
}

// bannerForm finds the ID of a form in the banner, all of which have one template.
var bannerForm = regexp.MustCompile(`^<form id="(withdraw|skip|resume|retry|pause)(?:-[a-z-]+)?" method="post" action="/api/v1/migrations/`)

// identify returns the name of the template's button that has rendered a submission, and the banner's command after a #.
func (w *workplace) identify(buttons []templateButton, rendered string) string {
	w.t.Helper()
	i := slices.IndexFunc(buttons, func(b templateButton) bool { return b.pattern.MatchString(rendered) })
	if i < 0 {
		w.t.Fatalf("no template has %s", rendered)
	}
	if id := bannerForm.FindStringSubmatch(rendered); id != nil {
		return buttons[i].name + "#" + id[1]
	}
	return buttons[i].name
}

const anyText = "[^<>]*"

// renderedPattern matches whatever a piece of a template renders.
func renderedPattern(source string) *regexp.Regexp {
	pattern, depth := "^", 0
	for _, token := range templateToken.FindAllStringSubmatch(source, -1) {
		switch keyword := token[1]; {
		case keyword == "if" || keyword == "with" || keyword == "range":
			depth++
		case keyword == "end":
			depth--
		}
		if depth == 0 && strings.HasPrefix(token[0], "{{") {
			pattern += anyText
		} else if depth == 0 {
			pattern += regexp.QuoteMeta(token[0])
		}
	}
	return regexp.MustCompile(pattern + "$")
}

// request behaves as a browser, and follows redirects. It returns the last address and its page.
func (w *workplace) request(method, address string, form url.Values) (*url.URL, string) {
	w.t.Helper()
	r, err := http.NewRequestWithContext(w.t.Context(), method, serviceURL+address, strings.NewReader(form.Encode()))
	w.check(err)
	r.Header.Set("Accept", "text/html")
	if method == http.MethodPost {
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		r.Header.Set("Origin", serviceURL)
		r.Header.Set("Sec-Fetch-Site", "same-origin")
	}
	response, err := w.browser.Do(r)
	w.check(err)
	page, err := io.ReadAll(response.Body)
	w.check(cmp.Or(err, response.Body.Close()))
	if response.StatusCode != http.StatusOK {
		w.t.Fatalf("%s %s %v: HTTP %d %.500s", method, address, form, response.StatusCode, cmp.Or(refusalNotice.FindString(string(page)), string(page)))
	}
	return response.Request.URL, string(page)
}

func (w *workplace) open(address string) string {
	w.t.Helper()
	_, page := w.request(http.MethodGet, address, nil)
	return page
}

// forms follows the links from the overview and the cluster list, and returns the buttons on the way.
func (w *workplace) forms(buttons []templateButton) (out []control) {
	queue, seen := []string{"/?name=" + w.name, "/all"}, map[string]bool{}
	for ; len(queue) > 0; queue = queue[1:] {
		address := queue[0]
		u, err := url.Parse(address)
		w.check(err)
		q := u.Query()
		key := fmt.Sprint(u.Path, q["to"], q["kind"], q["wave"]) // one node is enough: the banner links to a failed one first
		if seen[key] || longPage.MatchString(u.Path) || q.Has("name") && q.Get("name") != w.name {
			continue
		}
		seen[key] = true
		page := w.open(address)
		for _, link := range pageLink.FindAllStringSubmatch(page, -1) {
			queue = append(queue, html.UnescapeString(link[1]))
		}
		for _, form := range formElement.FindAllStringSubmatch(page, -1) {
			for _, rendered := range submissions(form) {
				name := w.identify(buttons, rendered)
				if seen[name] {
					continue
				}
				seen[name] = true
				definition, _, _ := strings.Cut(name, "#")
				c := control{name: name, covers: []string{definition}, scope: w.scopeOf(u.Path, rendered),
					use: func(w *workplace) { w.press(address, buttons, name, false) }}
				if out = append(out, c); strings.Contains(form[0], `name="at"`) {
					c.name, c.use = name+" with a start time", func(w *workplace) { w.press(address, buttons, name, true) }
					out = append(out, c)
				}
			}
		}
	}
	return out
}

// scopeOf limits the cost. A plan for a node is tried wherever the status offers it, a button
// of the overview in each run status, and any other button once.
func (w *workplace) scopeOf(page, button string) string {
	switch {
	case page == "/change":
		return w.t.Name()
	case page == "/" && strings.Contains(button, "/api/"):
		return string(w.status().RunStatus)
	}
	return ""
}

func elements(t *testing.T, markup string, tags ...string) (out []map[string]string) {
	doc, err := html.Parse(strings.NewReader(markup))
	if err != nil {
		t.Fatal(err)
	}
	for n := range doc.Descendants() {
		if n.Type == html.ElementNode && slices.Contains(tags, n.Data) {
			attributes := map[string]string{}
			for _, a := range n.Attr {
				attributes[a.Key] = a.Val
			}
			out = append(out, attributes)
		}
	}
	return out
}

// press opens a page, fills in the form of a button, and submits it.
func (w *workplace) press(address string, buttons []templateButton, name string, later bool) {
	w.t.Helper()
	for _, form := range formElement.FindAllStringSubmatch(w.open(address), -1) {
		all := submissions(form)
		if i := slices.IndexFunc(all, func(rendered string) bool { return w.identify(buttons, rendered) == name }); i >= 0 {
			fields := slices.Concat(elements(w.t, form[0], "input", "select", "textarea"), elements(w.t, all[i], "button"))
			w.submit(elements(w.t, form[1], "form")[0], w.fill(fields, later))
			return
		}
	}
	w.t.Fatalf("%s no longer has %s", address, name)
}

func (w *workplace) fill(fields []map[string]string, later bool) url.Values {
	const minutes = "2006-01-02T15:04"
	now := time.Now().UTC()
	typed := map[string]string{"reason": "see ticket 4711", "search": w.name, "from": now.Add(-time.Hour).Format(minutes), "until": now.Add(time.Hour).Format(minutes), "at": ""}
	if later {
		typed["at"] = now.Add(time.Hour).Format(minutes)
	}
	values := url.Values{}
	for _, field := range fields {
		name, value := field["name"], field["value"]
		_, checked := field["checked"]
		kind, migration, _ := strings.Cut(name, ".")
		switch text, known := typed[name]; {
		case name == "" || !checked && (field["type"] == "radio" || field["type"] == "checkbox"):
			continue
		case kind == "confirm":
			value = cmp.Or(migration, w.name)
		case known:
			value = text
		case value == "" && field["type"] != "hidden":
			w.t.Fatalf("add a value for the field %s", name)
		}
		values.Add(name, value)
	}
	return values
}

func (w *workplace) submit(form map[string]string, values url.Values) {
	w.t.Helper()
	action := form["action"]
	if form["method"] != "post" {
		page := w.open(action + "?" + values.Encode())
		for _, name := range slices.Sorted(maps.Keys(values)) {
			if !strings.Contains(page, values.Get(name)) {
				w.t.Errorf("%s ignores %s=%s", action, name, values.Get(name))
			}
		}
		return
	}
	wave := w.wave(values)
	_, page := w.request(http.MethodPost, action, values)
	switch verb := path.Base(action); {
	case strings.HasPrefix(action, "/api/v1/migrations/"):
		w.expectEffect(w.name, effectOf(verb, values), values.Get("digest"), values.Get("reason"))
	case strings.HasPrefix(action, "/api/v1/fleet/"):
		for _, name := range wave[verb] {
			w.expectEffect(name, effectOf(verb, values), values.Get("digest."+name))
		}
		if len(wave[verb]) == 0 {
			w.t.Errorf("%s %v applies to no cluster", action, values)
		}
	case strings.HasPrefix(action, "/compare/"):
		if !strings.Contains(page, `id="comparison"`) {
			w.t.Errorf("%s shows no comparison", action)
		}
	case verb == "faults":
		w.changed = true
		panel := w.demo.Panel(path.Base(path.Dir(action)))
		if repaired := values.Get("kind") == panel.Repair; repaired != (len(panel.Injected) == 0) {
			w.t.Errorf("after %v, the faults are %q", values, panel.Injected)
		}
	case verb == "logout":
		if cookies := w.browser.Jar.Cookies(&url.URL{Scheme: "http", Host: "127.0.0.1", Path: "/"}); len(cookies) > 0 {
			w.t.Errorf("the browser still has %v", cookies)
		}
	default:
		w.t.Errorf("add the expected effect of %s", action)
	}
}

// wave returns the clusters that each fleet command with these values must change.
func (w *workplace) wave(values url.Values) map[string][]string {
	out := map[string][]string{}
	for _, name := range w.service.Names() {
		m, _ := w.service.Machine(name)
		s := m.Status()
		if values.Has("wave") && (values.Get("wave") == "1") != (len(s.After) == 0) { // the situations have two waves
			continue
		}
		firstApproval := s.Approvals.Pending() && !s.Approvals.Revert
		for verb, applies := range map[string]bool{"advance": values.Has("digest." + name), "pause": s.Pause == nil, "resume": s.Pause != nil,
			"withdraw": s.Scheduled != nil || s.Uncommitted || firstApproval} {
			if applies {
				out[verb] = append(out[verb], name)
			}
		}
	}
	return out
}

func effectOf(verb string, values url.Values) string {
	for _, field := range []string{"accept", "skip", "at"} {
		if verb == "advance" && values.Get(field) != "" {
			return field
		}
	}
	return verb
}
