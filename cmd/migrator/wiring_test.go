package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"testing"

	"github.com/spf13/cobra"
)

// interrupted is a program that is told to end, and still has nodes to bring back.
func interrupted() {
	asked := make(chan os.Signal, 1)
	signal.Notify(asked, syscall.SIGUSR1)
	cmd := &cobra.Command{}
	cmd.SetContext(context.Background())
	ctx, stop := untilInterrupted(cmd)
	defer stop()
	fmt.Println("ready")
	<-ctx.Done()
	fmt.Println("ending")
	<-asked
	fmt.Println("still there")
}

func startInterrupted(t *testing.T) (*exec.Cmd, io.ReadCloser) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "interrupted")
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	return cmd, out
}

// A cancelled CI job signals the whole process group, and the job's script hands
// its signal on: at the second one the program was gone, and left a broker down.
func TestACancelledJobsSecondSignalDoesNotEndItAtOnce(t *testing.T) {
	cmd, out := startInterrupted(t)
	lines := bufio.NewScanner(out)
	for _, next := range []struct {
		says string
		then []syscall.Signal
	}{{"ready", []syscall.Signal{syscall.SIGTERM}}, {"ending", []syscall.Signal{syscall.SIGTERM, syscall.SIGUSR1}}, {"still there", nil}} {
		if lines.Scan(); lines.Text() != next.says {
			t.Fatalf("it says %q, want %q: %v", lines.Text(), next.says, cmd.Wait())
		}
		for _, s := range next.then {
			if err := cmd.Process.Signal(s); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := cmd.Wait(); err != nil {
		t.Error(err)
	}
}

func TestInterrupt_SurvivesAHangupAndAClosedPipe(t *testing.T) {
	signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP) // the child must not inherit nohup
	cmd, out := startInterrupted(t)
	bufio.NewScanner(out).Scan() // ready
	if err := errors.Join(out.Close(), cmd.Process.Signal(syscall.SIGHUP), cmd.Process.Signal(syscall.SIGUSR1), cmd.Wait()); err != nil {
		t.Error(err)
	}
}
