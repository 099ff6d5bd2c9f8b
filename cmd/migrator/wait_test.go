package main

import (
	"io"
	"os"
	"os/signal"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/engine/orchestrate"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/rehearse/simcluster"
)

// withSignals starts the runtime's signal goroutine first, which must not belong to a bubble.
func withSignals(t *testing.T, test func(*testing.T)) {
	_, stop := signal.NotifyContext(t.Context(), os.Interrupt)
	stop()
	synctest.Test(t, test)
}

func (w *workplace) exitOf(command string) int {
	root := newRootCommand()
	root.SetArgs(strings.Fields(command))
	root.SetOut(io.Discard)
	root.SetErr(io.Discard)
	if err := root.ExecuteContext(w.t.Context()); err != nil {
		w.t.Logf("%s: %v", command, err)
		return exitCode(err)
	}
	return 0
}

func (w *workplace) expectExit(want int, command string) {
	w.t.Helper()
	if got := w.exitOf(command); got != want {
		w.t.Errorf("%s exits %d, want %d", command, got, want)
	}
}

func TestWait_ExitsZeroOnlyAfterACompletedPlanOrANamedState(t *testing.T) {
	withSignals(t, func(t *testing.T) {
		w := simulate(t, simcluster.Options{})
		advance := func() string { return "advance --wait --digest " + w.status().Plan.Digest }
		w.expectExit(exitWaiting, "migration wait")
		w.expectExit(0, "migration wait --for needs-approval")
		w.expectExit(0, advance())
		w.expectExit(0, "migration wait")

		go func() {
			w.await(isRolling)
			w.do(orchestrate.Command{Verb: orchestrate.Pause})
		}()
		w.expectExit(exitWaiting, advance())
		w.expectExit(exitWaiting, "migration wait")
		w.expectExit(0, "migration wait --for paused")
		w.expectExit(exitRefused, advance())

		w.sim.DieAfterStart(w.status().BrokersIn(cluster.ZK)[0], 1, time.Second, "java.io.IOException")
		w.do(orchestrate.Command{Verb: orchestrate.Resume})
		w.await(func(s status.Status) bool { return isBlocked(s) && !s.Critical() })
		w.expectExit(exitRefused, "migration wait")
		w.expectExit(exitRefused, "migration wait --for finished")
		w.expectExit(0, "migration wait --for blocked")
	})
}

func TestWait_ExitsFourIfARevertReplacesItsPlan(t *testing.T) {
	withSignals(t, func(t *testing.T) {
		w := simulate(t, simcluster.Options{})
		w.approveUntil(func(s status.Status) bool { return s.RunStatus == status.NeedsApproval && s.Plan.Name == "hybrid" })
		w.do(orchestrate.Command{Verb: orchestrate.Advance, Digest: w.status().Plan.Digest, At: time.Now().Add(time.Hour)})
		exit := make(chan int)
		go func() { exit <- w.exitOf("migration wait") }()
		synctest.Wait()
		w.revert(cluster.Initial)
		w.expectExit(0, "migration wait") // this one waits for the revert
		if got := <-exit; got != exitWaiting {
			t.Errorf("the wait for hybrid exits %d", got)
		}
	})
}

func TestPrompt_DiscardsWhatWasTypedBeforeIt(t *testing.T) {
	keyboard, tty := openTerminal(t)
	if _, err := keyboard.WriteString("yes\n"); err != nil {
		t.Fatal(err)
	}
	if _, err := keyboard.Read(make([]byte, 1)); err != nil { // the echo shows that the terminal has the input
		t.Fatal(err)
	}
	cmd := &cobra.Command{}
	cmd.SetIn(tty)
	cmd.SetErr(typist{keyboard, "no\n"})
	if err := askFor(cmd, "yes", "Start this plan? Type yes: "); exitCode(err) != exitWaiting {
		t.Errorf("the prompt was answered by earlier input: %v", err)
	}
}
