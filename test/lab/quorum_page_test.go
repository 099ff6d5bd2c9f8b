package lab_test

import (
	"io"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

func TestQuorumPage_FollowsAClusterWithoutZooKeeper(t *testing.T) {
	nightly(t)
	t.Parallel()
	k := startKRaft(t, kraftShape{version: "4.1.1", dynamic: true, voters: 3})
	listen := freeAddress(t)
	serve := exec.CommandContext(t.Context(), migratorBinary(), "serve", "--config", k.config, "--data", t.TempDir(), "--listen", listen)
	serve.Stderr = os.Stderr
	k.must(serve.Start())
	shows := func(path string, parts ...string) {
		t.Helper()
		ctx, cancel := within(k.ctx, time.Minute)
		defer cancel()
		poll(ctx, t, path+" shows "+strings.Join(parts, ", "), func() bool {
			request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+listen+path, http.NoBody)
			k.must(err)
			response, err := http.DefaultClient.Do(request)
			if err != nil {
				return false // not listening yet
			}
			defer response.Body.Close()
			page, err := io.ReadAll(response.Body)
			return err == nil && !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(string(page), part) })
		})
	}
	const page = "/quorum?name=payments"
	shows(page, ">healthy<", "3 of 3", "2 of 2 running brokers follow the leader")
	shows("/", "KRaft clusters", page, ">healthy<")

	k.each(k.Kill, k.ids[0])
	shows(page, ">degraded<", "2 of 3", "<h2>Action</h2>")
	k.burn(k.ids[1])
	shows(page, "banner critical", "1 of 3", "<h2>Action</h2>")
	shows("/", "<title>Critical")

	k.must(serve.Process.Signal(syscall.SIGTERM))
	k.must(serve.Wait())
}
