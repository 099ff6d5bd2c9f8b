package lab_test

import (
	"fmt"
	"html"
	"io"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"migrator/internal/engine/status"
	"migrator/internal/quorum"
	"migrator/internal/rehearse/lab/porttest"
	"migrator/web"
)

func TestQuorumPage_FollowsAClusterWithoutZooKeeper(t *testing.T) {
	nightly(t)
	t.Parallel()
	k := startKRaft(t, kraftShape{version: "4.1.1", dynamic: true, voters: 3})
	listen := porttest.Reserve(t)
	serve := exec.CommandContext(t.Context(), migratorBinary(), "serve", "--config", k.config, "--data", t.TempDir(), "--listen", listen)
	serve.Stderr = os.Stderr
	k.must(serve.Start())
	shows := func(path string, patterns ...string) {
		t.Helper()
		ctx, cancel := within(k.ctx, time.Minute)
		defer cancel()
		poll(ctx, t, path+" shows "+strings.Join(patterns, ", "), func() bool {
			request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+listen+path, http.NoBody)
			k.must(err)
			response, err := http.DefaultClient.Do(request)
			if err != nil {
				return false // not listening yet
			}
			defer response.Body.Close()
			page, err := io.ReadAll(response.Body)
			return err == nil && !slices.ContainsFunc(patterns, func(pattern string) bool { return !regexp.MustCompile(pattern).Match(page) })
		})
	}
	const page = "/quorum?name=payments"
	const actions = "<ol><li>"
	alive := func(n int) string { return fmt.Sprintf(`class="value">%d[^<\d]+3<`, n) }
	bothFollow := quorum.Health{Brokers: []quorum.Broker{{ID: 1, State: quorum.Follows}, {ID: 2, State: quorum.Follows}}}
	brokers := web.NewKRaftClusterPage(quorum.Report{Health: bothFollow}, time.Now()).Brokers
	shows(page, ">healthy<", alive(3), ">"+regexp.QuoteMeta(html.EscapeString(brokers))+"<")
	shows("/", `id="kraft"`, regexp.QuoteMeta(page), ">healthy<")

	k.each(k.Kill, k.ids[0])
	shows(page, ">degraded<", alive(2), actions)
	k.loseDisks(k.ids[1])
	shows(page, "banner critical", alive(1), actions)
	k.expectOutput([]string{"quorum", "status", "payments", "--server", "http://" + listen, "--json"}, 24, `"by_service"`, `"no-log"`)
	shows("/", "<title>"+status.LabelCritical)

	k.must(serve.Process.Signal(syscall.SIGTERM))
	k.must(serve.Wait())
}
