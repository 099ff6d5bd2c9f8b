package main

import (
	"io"
	"slices"
	"testing"

	"github.com/spf13/cobra"

	"migrator/internal/engine/status/waves"
)

func TestWaveApproval_NeedsTheDigestAndEachIrreversibleName(t *testing.T) {
	review := waves.Review{Digest: "all", Groups: []waves.Group{{Irreversible: true, Clusters: []waves.Member{{Name: "a", Digest: "da"}, {Name: "b", Digest: "db"}}}}}
	cmd := &cobra.Command{}
	cmd.SetOut(io.Discard)
	both := []string{"a", "b"}
	for _, c := range []struct {
		flags waveApproval
		exit  int
	}{
		{waveApproval{confirm: both}, exitWaiting},
		{waveApproval{digest: "da", confirm: both}, exitWaiting},
		{waveApproval{digest: "all", confirm: both[:1]}, exitRefused},
		{waveApproval{digest: "all", except: both}, exitRefused},
		{waveApproval{digest: "all", confirm: both, except: []string{"B"}}, exitUsage},
	} {
		if _, err := c.flags.choose(cmd, review, false); err == nil || exitCode(err) != c.exit {
			t.Errorf("%+v: %v, want exit code %d", c.flags, err, c.exit)
		}
	}
	plans, err := waveApproval{digest: "all", confirm: both[:1], except: both[1:]}.choose(cmd, review, false)
	if err != nil || !slices.Equal(plans, []waves.Approval{{Name: "a", Digest: "da", Confirm: "a"}}) {
		t.Errorf("%+v, %v", plans, err)
	}
}
