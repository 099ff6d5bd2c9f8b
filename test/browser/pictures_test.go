package browser

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/demo"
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

// TestPictures captures the screenshots for the README and the manual from the demo.
func TestPictures(t *testing.T) {
	dir := os.Getenv("MIGRATOR_PICTURES")
	if dir == "" {
		t.Skip("runs in `make pictures`")
	}
	d, url := serveDemo(t, demo.Options{Clusters: demo.DefaultClusters, Speed: 2})
	tab := browse(t, 1440, 1100)
	open := func(path string, height int64) {
		do(t, tab, chromedp.EmulateViewport(1440, height), chromedp.Navigate(url+path))
	}
	open("/?name=demo-telemetry", 700)
	waitUntil(t, tab, "a broker has crashed", `document.querySelector(".banner.blocked") !== null`)
	screenshot(t, tab, filepath.Join(dir, "stopped.png"))

	open("/plan?name="+demo.Name, 700)
	submit(t, tab, `form.approve button`)
	waitUntil(t, tab, "the second plan is offered", offered("load"))
	open("/plan?name="+demo.Name, 700)
	screenshot(t, tab, filepath.Join(dir, "your-turn.png"))

	awaitClusters(t, d, []string{"demo-payments"}, func(s status.Status) bool { return len(s.BrokersIn(cluster.KRaft)) > 7 })
	open("/?name=demo-payments", 1100)
	waitUntil(t, tab, "a broker restarts", rolling)
	screenshot(t, tab, filepath.Join(dir, "working.png"))
	open("/review?wave=3", 1100)
	screenshot(t, tab, filepath.Join(dir, "wave.png"))
	open("/all", 1300)
	screenshot(t, tab, filepath.Join(dir, "clusters.png"))
}

// TestGallery saves every page for a visual review, during an outage in the middle of a roll.
func TestGallery(t *testing.T) {
	dir := os.Getenv("MIGRATOR_GALLERY")
	if dir == "" {
		t.Skip("runs in `make gallery`")
	}
	for _, brokers := range []int{3, 60, 1000} {
		t.Run(fmt.Sprint(brokers), func(t *testing.T) {
			d, url := serveDemo(t, demo.Options{Clusters: 1, Brokers: brokers, Speed: 2})
			tab := browse(t, 1440, 980)
			for _, offer := range []string{"initial", "load"} {
				do(t, tab, chromedp.Navigate(url))
				waitUntil(t, tab, offer, offered(offer))
				if offer != "initial" {
					savePages(t, tab, url, filepath.Join(dir, fmt.Sprint(brokers, "-offered")), "/plan /back")
				}
				do(t, tab, chromedp.Navigate(url+"/plan"))
				submit(t, tab, `form.approve button`)
			}
			waitUntil(t, tab, "the rolling restart is in progress", rolling+` && document.querySelector("#ribbon [aria-current] progress").value > 0`)
			savePages(t, tab, url, filepath.Join(dir, fmt.Sprint(brokers, "-rolling")), "/")
			for _, fault := range []string{"lag-broker", "crash-broker", "lose-quorum"} {
				if err := d.Inject(demo.Name, fault); err != nil {
					t.Fatal(err)
				}
			}
			waitUntil(t, tab, "the cluster is critical", `document.querySelector(".banner.critical") !== null`)
			savePages(t, tab, url, filepath.Join(dir, fmt.Sprint(brokers)), "/ /nodes /node?id=1 /plan /checks /timeline /journal /drill /report /all /review /readiness /absent")
		})
	}
}

func savePages(t *testing.T, tab context.Context, url, prefix, pages string) {
	t.Helper()
	for _, size := range [][2]int64{{390, 1400}, {1440, 1100}} {
		do(t, tab, chromedp.EmulateViewport(size[0], size[1]))
		for page := range strings.FieldsSeq(pages) {
			do(t, tab, chromedp.Navigate(url+page))
			if width := evalJS[int64](t, tab, `document.documentElement.scrollWidth`); width > size[0] {
				t.Errorf("%s is %d px wide in a window of %d px", page, width, size[0])
			}
			for _, theme := range []string{"dark", "light"} {
				evalJS[string](t, tab, fmt.Sprintf(`document.documentElement.dataset.theme = %q`, theme))
				file, _, _ := strings.Cut(page[1:], "?")
				screenshot(t, tab, fmt.Sprintf("%s-%s-%d-%s.png", prefix, theme, size[0], file))
			}
		}
	}
}
