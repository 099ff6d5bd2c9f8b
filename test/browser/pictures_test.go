package browser

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"migrator/internal/rehearse/simcluster"
)

func screenshot(t *testing.T, tab context.Context, path string) {
	t.Helper()
	picture, err := chromedp.Run(tab, chromedp.CaptureScreenshot())
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, picture, 0o644); err != nil {
		t.Fatal(err)
	}
}

// TestPictures takes those of the README and the manual, for `make pictures`. With
// MIGRATOR_GALLERY, it also saves every page there for a visual review.
func TestPictures(t *testing.T) {
	dir := os.Getenv("MIGRATOR_PICTURES")
	if dir == "" {
		t.Skip("runs in `make pictures`")
	}
	const brokers = 60
	s := serve(t, simcluster.Options{Brokers: brokers, Speed: 8, Soak: time.Second})
	tab := browse(t, 1440, 980)
	do(t, tab, chromedp.EmulateViewport(1440, 980))
	approveNext(t, tab, s, "Ready to provision")
	until(t, tab, "the second plan is offered", first("Ready to migrate the metadata"))
	do(t, tab, chromedp.Navigate(s.url("/plan")), chromedp.EmulateViewport(1440, 680))
	screenshot(t, tab, filepath.Join(dir, "your-turn.png"))
	do(t, tab, chromedp.EmulateViewport(1440, 980))
	approveNext(t, tab, s, "Ready to migrate the metadata")
	until(t, tab, "some brokers are done", first("Restarting broker")+` && document.querySelectorAll(".tile.todo").length < 40`)
	screenshot(t, tab, filepath.Join(dir, "working.png"))
	for id := range int32(brokers) {
		s.sim.DieAfterStart(id+1, 9, time.Second, "No space left on device")
	}
	until(t, tab, "a broker has died", `document.querySelector(".banner.blocked") !== null`)
	screenshot(t, tab, filepath.Join(dir, "stopped.png"))

	gallery := os.Getenv("MIGRATOR_GALLERY")
	if gallery == "" {
		return
	}
	s.sim.Crash(3001, true)
	s.sim.Crash(3002, true)
	for id := range int32(8) {
		s.sim.Crash(id+1, true)
	}
	until(t, tab, "the cluster is critical", `document.querySelector(".banner.critical") !== null`)
	for _, look := range []struct {
		theme         string
		width, height int64
	}{{"light", 1440, 980}, {"dark", 1440, 980}, {"dark", 390, 1400}} {
		do(t, tab, chromedp.EmulateViewport(look.width, look.height))
		seen[bool](t, tab, fmt.Sprintf(`localStorage.setItem("migrator.theme", %q), true`, look.theme))
		for _, page := range strings.Fields("/ /nodes /node?id=1 /plan /checks /preflight /proof /quorum /journal /back /leave /report /all /absent") {
			do(t, tab, chromedp.Navigate(s.url(page)))
			file, _, _ := strings.Cut(page[1:], "?")
			screenshot(t, tab, filepath.Join(gallery, fmt.Sprintf("%s-%d-%s.png", look.theme, look.width, file)))
		}
	}
}
