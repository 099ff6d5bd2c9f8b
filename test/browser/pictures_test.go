package browser

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"migrator/internal/rehearse/simcluster"
)

// TestPictures takes those of the README and the guide, for `make pictures`.
func TestPictures(t *testing.T) {
	dir := os.Getenv("MIGRATOR_PICTURES")
	if dir == "" {
		t.Skip("runs in `make pictures`")
	}
	s := serve(t, simcluster.Options{Brokers: 9, Speed: 2, Soak: time.Second})
	tab := browse(t, 1000, 680)
	take := func(file string) {
		picture, err := chromedp.Run(tab, chromedp.CaptureScreenshot())
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, file), picture, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	approve := func() {
		do(t, tab, chromedp.Navigate(s.url("/plan?name="+name)), chromedp.WaitVisible(`form.approve button`))
		submit(t, tab, `form.approve button`)
		do(t, tab, chromedp.Navigate(s.url("/?name="+name)))
	}
	do(t, tab, chromedp.Navigate(s.url("/?name="+name)))
	until(t, tab, "the first plan is offered", headline+`.startsWith("Ready")`)
	approve()
	until(t, tab, "the second plan is offered", headline+`.startsWith("Ready to migrate the metadata")`)
	take("your-turn.png")
	approve()
	until(t, tab, "a few brokers are done", headline+`.startsWith("Restarting broker") && document.querySelectorAll(".square.todo").length < 7`)
	take("working.png")
	for id := int32(1); id <= 9; id++ {
		s.sim.DieAfterStart(id, 9, time.Second, "No space left on device")
	}
	until(t, tab, "a broker has died", `document.querySelector(".story.stopped") !== null`)
	take("stopped.png")
}
