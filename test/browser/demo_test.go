package browser

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"

	"migrator/internal/engine/status"
	"migrator/internal/rehearse/demo"
	"migrator/internal/server/serving"
)

// serveDemo runs what `migrator demo` runs, and returns its address.
func serveDemo(t *testing.T, o demo.Options) (*demo.Demo, string) {
	t.Helper()
	if testing.Short() {
		t.Skip("needs a browser")
	}
	o.DataDir, o.Log = t.TempDir(), slog.New(slog.DiscardHandler)
	d, err := demo.Open(o)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	listening, ended := make(chan string, 1), make(chan error, 1)
	var wg sync.WaitGroup
	t.Cleanup(func() { cancel(); wg.Wait() })
	wg.Go(func() {
		ended <- serving.Run(ctx, d.Service, serving.Options{Listen: "127.0.0.1:0", Log: o.Log, Simulator: d, Listening: func(url string) { listening <- url }})
	})
	wg.Go(func() { d.Play(ctx) })
	select {
	case url := <-listening:
		return d, url
	case err := <-ended:
		t.Fatal(err)
		return nil, ""
	}
}

func TestTheDemoPanelInjectsAndRepairsAFault(t *testing.T) {
	t.Parallel()
	d, url := serveDemo(t, demo.Options{Clusters: 1, Speed: 10})
	tab := browse(t, 1200, 900)
	do(t, tab, chromedp.Navigate(url))
	waitUntil(t, tab, "a plan is offered", offered("initial"))
	do(t, tab, chromedp.Click(`#simulated summary`))
	submit(t, tab, `button[value=crash-broker]`)
	injected := d.Panel(demo.Name).Injected
	if len(injected) != 1 {
		t.Fatalf("injected %q, want one fault", injected)
	}
	waitUntil(t, tab, "the fault is acknowledged and seen", fmt.Sprintf(`document.getElementById("simulated").innerText.includes(%q) && %s`, injected[0], brokerDown(3)))
	do(t, tab, chromedp.Click(`#simulated summary`))
	submit(t, tab, `button[value=lose-quorum]`)
	reason := d.Inject(demo.Name, "lose-quorum")
	if reason == nil {
		t.Fatal("a cluster without controllers has lost its quorum")
	}
	waitUntil(t, tab, "a fault that cannot apply is explained", fmt.Sprintf(`document.querySelector("section.notice").innerText.includes(%q)`, reason))
	submit(t, tab, `button[value=repair]`)
	waitUntil(t, tab, "the plan is offered again", offered("initial"))
	do(t, tab, chromedp.Navigate(url+"/node?id=3"))
	waitUntil(t, tab, "the log shows both starts", `document.getElementById("log").innerText.split("started (kafka.server.KafkaServer)").length === 3`)
}

func TestDemo_EachSuggestionOfTheTourWorks(t *testing.T) {
	nightly(t)
	d, url := serveDemo(t, demo.Options{Clusters: demo.DefaultClusters, Speed: 1})
	tab, tour := browse(t, 1440, 1100), d.Tour()
	d.AwaitTour(tab)
	do(t, tab, chromedp.Navigate(url))
	waitUntil(t, tab, "a large cluster is rolling", rolling+` && document.querySelectorAll(".tile").length > 60`)

	submit(t, tab, "#tour-approve")
	submit(t, tab, "#approve button")
	waitUntil(t, tab, "the plan has run", offered("load"))

	submit(t, tab, "#tour-break")
	waitUntil(t, tab, "the outage is critical", `!!document.querySelector(".banner.critical")`)
	submit(t, tab, "button[value=repair]")

	submit(t, tab, "#tour-revert")
	do(t, tab, chromedp.SendKeys("[name=confirm]", tour.Soaking))
	submit(t, tab, "#approve button")
	awaitClusters(t, d, []string{tour.Soaking}, offers("initial"))
	awaitClusters(t, d, []string{tour.Rolling}, func(s status.Status) bool { return s.State() == status.StateRunning && !s.Critical() })

	submit(t, tab, "#tour-report")
	waitUntil(t, tab, "the report is open", `location.pathname === "/report" && !!document.querySelector("#strip .finished")`)
}
