package browser

import (
	"bufio"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"migrator/internal/rehearse/simcluster"
)

const apiPath = "/api/v1/migrations/" + name

var (
	linkPattern   = regexp.MustCompile(`(href|src|action)="([^"#][^"]*)"`)
	hiddenPattern = regexp.MustCompile(`<input type="hidden" name="(\w+)" value="([^"]*)"`)
)

// awaitApproval returns when the migration offers a plan.
func (v *visitor) awaitApproval(base string) {
	v.t.Helper()
	if r := v.get(base + apiPath + "/wait?for=needs-approval,action-required&timeout=90s"); !strings.Contains(r.body, `"reached":true`) {
		v.t.Fatalf("no plan is offered: HTTP %d %.500s", r.status, r.body)
	}
}

// submit posts the first form of a page, other than the logout, with its hidden fields and the given ones.
func (v *visitor) submit(page reply, fields url.Values) reply {
	v.t.Helper()
	content := strings.Replace(page.body, `<form id="logout"`, "", 1)
	_, form, _ := strings.Cut(content, "<form")
	form, _, _ = strings.Cut(form, "</form>")
	action := linkPattern.FindStringSubmatch(form)
	if action == nil {
		v.t.Fatalf("%s has no form: HTTP %d\n%s", page.url, page.status, page.body)
	}
	for _, hidden := range hiddenPattern.FindAllStringSubmatch(form, -1) {
		fields.Set(hidden[1], html.UnescapeString(hidden[2]))
	}
	to, err := page.url.Parse(html.UnescapeString(action[2]))
	check(v.t, err)
	return v.post(to.String(), fields)
}

// crawl follows every link from the start page and returns the paths that it saw.
func (v *visitor) crawl(base string) map[string]bool {
	v.t.Helper()
	queue, queued, paths := []string{base + "/all"}, map[string]bool{}, map[string]bool{}
	for i := 0; i < len(queue); i++ {
		page := v.get(queue[i])
		if page.status != http.StatusOK {
			v.t.Errorf("%s: HTTP %d", queue[i], page.status)
		}
		paths[strings.TrimPrefix(page.url.Path, pathPrefix)] = true
		if !strings.HasPrefix(page.header.Get("Content-Type"), "text/html") {
			continue
		}
		for _, link := range linkPattern.FindAllStringSubmatch(page.body, -1) {
			to, err := page.url.Parse(html.UnescapeString(link[2]))
			check(v.t, err)
			to.Fragment = ""
			switch at := to.String(); {
			case to.Host != page.url.Host && strings.Contains(page.url.Path, "/manual/"): // it cites other sites
			case !strings.HasPrefix(at, base+"/"):
				v.t.Errorf("%s: %s leaves the prefix", page.url, link[0])
			case link[1] != "action" && !queued[at]:
				queue, queued[at] = append(queue, at), true
			}
		}
	}
	v.t.Logf("crawled %d URLs with %d paths", len(queue), len(paths))
	return paths
}

// awaitEvent reads a stream up to the first line that contains the text.
func awaitEvent(t *testing.T, events *bufio.Reader, text string) {
	t.Helper()
	for {
		line, err := events.ReadString('\n')
		if err != nil {
			t.Fatalf("the stream ended without %s: %v", text, err)
		}
		if strings.Contains(line, text) {
			return
		}
	}
}

func TestNginx_ServesEveryLinkFormAndEvent(t *testing.T) {
	for kind, edits := range map[string][]string{
		"shipped file": nil,
		"proxy strips the prefix and rewrites Host": {"127.0.0.1:8420;", "127.0.0.1:8420/;", "proxy_set_header Host $host;", "", "proxy_buffering off;", ""},
	} {
		t.Run(kind, func(t *testing.T) {
			var n *nginx
			serve(t, simcluster.Options{Speed: 20}, behindNginx(&n, edits...))
			v := n.visit(t, "127.0.0.1")
			v.awaitApproval(n.url)
			if r := v.get(n.url); r.status != http.StatusOK || r.url.String() != n.url+"/" {
				t.Errorf("the bare prefix: HTTP %d at %s", r.status, r.url)
			}

			// Story events are so small that a buffering proxy would hold them back.
			stream := v.open(n.url+"/api/v1/events?of=story", nil)
			defer stream.Body.Close()
			events := bufio.NewReader(stream.Body)
			awaitEvent(t, events, `"run_status":"needs-approval"`)

			plan := v.get(n.url + "/plan?name=" + name)
			if r := v.submit(plan, url.Values{"reason": {strings.Repeat("x", 100<<10)}}); r.status != http.StatusRequestEntityTooLarge || !strings.Contains(r.body, "too-large") {
				t.Errorf("an oversized form: HTTP %d\n%s", r.status, r.body)
			}
			if r := v.submit(plan, url.Values{}); r.status != http.StatusOK || r.url.String() != n.url+"/?name="+name {
				t.Fatalf("the approval: HTTP %d at %s\n%s", r.status, r.url, r.body)
			}
			awaitEvent(t, events, `"run_status":"executing"`)
			awaitEvent(t, events, `"run_status":"needs-approval"`)

			paths := v.crawl(n.url)
			for _, want := range []string{"/", "/checks", "/nodes", "/node", "/plan", "/journal", "/timeline", "/back", "/report",
				"/static/style.css", "/static/live.js", "/quorum", apiPath + "/evidence", apiPath + "/journal"} {
				if !paths[want] {
					t.Errorf("the crawl did not reach %s", want)
				}
			}
			for _, unlinked := range []string{"/drill", "/preflight", "/fragment", "/metrics", "/healthz", "/api/v1/openapi.json"} {
				if r := v.get(n.url + unlinked); r.status != http.StatusOK {
					t.Errorf("%s: HTTP %d", unlinked, r.status)
				}
			}
		})
	}
}

func TestNginx_ReportsClientAddress(t *testing.T) {
	var n *nginx
	tokens := map[string]string{}
	serve(t, simcluster.Options{}, withUsers(t, tokens), behindNginx(&n))

	typo := n.visit(t, "127.0.0.2")
	status := 0
	for i := 0; i < 100 && status != http.StatusTooManyRequests; i++ {
		typo.header.Set("Authorization", fmt.Sprint("Bearer wrong-", i))
		typo.header.Set("X-Forwarded-For", fmt.Sprint("192.0.2.", i))
		status = typo.get(n.url + apiPath).status
	}
	if status != http.StatusTooManyRequests {
		t.Errorf("wrong tokens are not throttled: HTTP %d", status)
	}

	ann := n.visit(t, "127.0.0.3")
	ann.header.Set("Authorization", "Bearer "+tokens["ann"])
	ann.header.Set("X-Forwarded-For", "192.0.2.200")
	ann.awaitApproval(n.url)
	ann.submit(ann.get(n.url+"/plan"), url.Values{})
	if journal := ann.get(n.url + apiPath + "/journal").body; !strings.Contains(journal, `"127.0.0.3"`) {
		t.Errorf("the journal lacks the client's address: %.2000s", journal)
	}
}

func TestNginx_ServesCommandLine(t *testing.T) {
	var n *nginx
	s := serve(t, simcluster.Options{Speed: 20}, behindNginx(&n))
	program := filepath.Join(t.TempDir(), "migrator")
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", program, "../../cmd/migrator").CombinedOutput(); err != nil {
		t.Fatalf("build migrator: %v\n%s", err, out)
	}
	n.visit(t, "127.0.0.1").awaitApproval(n.url)
	run := func(server, want string, args ...string) {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), program, append(args, "--server", server)...)
		cmd.Env = append(os.Environ(), "SSL_CERT_FILE="+n.caFile, "MIGRATOR_TOKEN=")
		cmd.WaitDelay = time.Second
		if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), want) {
			t.Errorf("migrator %v --server %s: %v\n%s", args, server, err, out)
		}
	}
	proxied := "https://" + n.address + pathPrefix
	for _, server := range []string{proxied, proxied + "/", s.url(""), s.url(pathPrefix)} {
		run(server, name, "status", name)
	}
	run(proxied, "", "migration", "wait", name, "--for", "needs-approval")
	run(proxied, "", "pause", name)
	run(proxied, "pause", "migration", "history", name, "--raw")
	run(proxied, "", "migration", "evidence", name, "--out", filepath.Join(t.TempDir(), "evidence"))
}
