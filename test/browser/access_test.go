package browser

import (
	"errors"
	"io/fs"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"migrator/internal/rehearse/simcluster"
)

// axe is the path of axe-core, an accessibility checker.
const axe = "../../.lab/axe.min.js"

// axeViolations is a script that runs axe-core and returns one line per violation.
const axeViolations = `axe.run().then((r) => r.violations.map((v) => v.id + ": " + v.help + ": " + v.nodes.map((n) => n.html.slice(0, 120)).join(" | ")).join("\n"))`

func TestPages_AreAccessibleInBothThemes(t *testing.T) {
	s := serve(t, simcluster.Options{Speed: 20, Soak: time.Second})
	script, err := os.ReadFile(axe)
	if errors.Is(err, fs.ErrNotExist) {
		t.Fatal("axe-core is missing: run `make chromium` to install it")
	}
	if err != nil {
		t.Fatal(err)
	}
	tab := browse(t, 1200, 900)
	do(t, tab, chromedp.Navigate(s.url("/")))
	waitUntil(t, tab, "a plan is offered", offered("initial"))
	schemes := []string{"light"}
	if isNightly() {
		schemes = append(schemes, "dark")
	}
	for _, scheme := range schemes {
		if _, err := chromedp.Call(tab, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}}}); err != nil {
			t.Fatal(err)
		}
		for _, path := range []string{"/", "/checks", "/nodes", "/node?id=1", "/plan", "/timeline", "/journal", "/back",
			"/drill", "/report", "/preflight", "/quorum", "/all", "/review", "/readiness"} {
			do(t, tab, chromedp.Navigate(s.url(path)))
			if !evalJS[bool](t, tab, `performance.getEntriesByType("resource").every((r) => r.name.startsWith(location.origin))`) {
				t.Errorf("%s loads a resource from another origin", path)
			}
			evalJS[bool](t, tab, string(script)+`; true`)
			found, err := chromedp.Run(tab, chromedp.Evaluate[string](axeViolations, chromedp.EvalAwaitPromise))
			if err != nil {
				t.Fatal(err)
			}
			for line := range strings.Lines(found) {
				t.Errorf("%s, %s: %s", path, scheme, strings.TrimSpace(line))
			}
		}
	}
}
