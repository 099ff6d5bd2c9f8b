package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/base/sleep"
	"migrator/internal/quorum"
	"migrator/internal/recovery"
	"migrator/internal/recovery/diagnosis"
	"migrator/internal/recovery/recoveryrun"
	"migrator/internal/server/httpapi"
)

func newQuorumWatchCommand() *cobra.Command {
	var f quorumFlags
	var w quorumWatch
	var listen string
	cmd := &cobra.Command{
		Use:   "watch [NAME]",
		Short: "print changes in the quorum's health, and export Prometheus metrics",
		Long: `watch runs the checks of status repeatedly, until Ctrl-C. For a cluster of migrations.yaml,
it records the committed offset in the data directory. With the same data directory,
recover can then report how many metadata records are lost, and status can detect a
quorum that was wiped.

--listen serves only /metrics, without authentication.`,
		Example: "  migrator quorum watch payments\n  migrator quorum watch --controllers c1:9093,c2:9093,c3:9093 --listen 127.0.0.1:8421",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if w.interval <= 0 {
				return usagef("--interval must be a positive duration, such as 2s")
			}
			if w.target, err = f.target(cmd, args); err != nil {
				return err
			}
			w.seen = w.target.checker().LastSeen()
			ctx, stop := untilInterrupted(cmd)
			defer stop()
			if listen != "" {
				socket, err := net.Listen("tcp", listen)
				if err != nil {
					return fmt.Errorf("--listen: %w", err)
				}
				server := &http.Server{Handler: httpapi.QuorumMetrics(cmp.Or(w.target.cluster.Name, "quorum"), w.latest), ReadHeaderTimeout: 10 * time.Second}
				defer func() { _ = server.Close() }()
				go func() { _ = server.Serve(socket) }() // returns on Close
			}
			for range sleep.Poll(ctx, w.interval) {
				if err := w.poll(ctx, cmd); err != nil && ctx.Err() == nil {
					return err
				}
			}
			return nil
		},
	}
	f.addNameOrAddressFlags(cmd)
	cmd.Flags().DurationVar(&w.interval, "interval", 2*time.Second, "time between two checks")
	cmd.Flags().StringVar(&listen, "listen", "", "serve metrics for Prometheus at this host:port")
	cmd.Flags().BoolVar(&w.asJSON, "json", false, "print one line of JSON for each change")
	return cmd
}

// quorumWatch is the state of `quorum watch` between polls.
type quorumWatch struct {
	target   quorumTarget
	interval time.Duration
	asJSON   bool

	last       atomic.Pointer[diagnosis.Result]
	lastLine   string
	seen       *recovery.Seen
	saveFailed bool // the last save failed, and the warning has been printed
}

func (w *quorumWatch) latest() (*quorum.Summary, time.Time) {
	if doc := w.last.Load(); doc != nil {
		return &doc.Summary, doc.At
	}
	return nil, time.Time{}
}

func (w *quorumWatch) poll(ctx context.Context, cmd *cobra.Command) error {
	doc, err := w.target.checker().Check(ctx, w.seen)
	if err != nil {
		return err
	}
	line := fmt.Sprintf("%s: %s.", doc.Verdict, doc.Counts())
	if l := doc.Leader; doc.IsAdvancing() {
		line += fmt.Sprintf(" Leader %d, epoch %d.", l.ID, l.Epoch)
		w.seen = new(doc.Position())
		w.savePosition(ctx, cmd, *w.seen)
	}
	defer w.last.Store(&doc)
	if line += " " + doc.Headline; line == w.lastLine {
		return nil
	}
	if w.lastLine = line; w.asJSON {
		w.target.checker().ApplyJournal(&doc)
		return json.NewEncoder(cmd.OutOrStdout()).Encode(doc)
	}
	return printText(cmd.OutOrStdout(), doc.At.Format(time.RFC3339)+" "+line+"\n")
}

// savePosition records the committed offset. A failure only prints a warning, because monitoring
// must continue.
func (w *quorumWatch) savePosition(ctx context.Context, cmd *cobra.Command, seen recovery.Seen) {
	if w.target.dir == "" {
		return
	}
	err := recoveryrun.SaveSeen(ctx, w.target.dir, seen)
	if err != nil && !w.saveFailed && ctx.Err() == nil {
		fmt.Fprintf(cmd.ErrOrStderr(), "warning: %v: a recovery will not know the last committed offset; specify another directory with --data\n", err)
	}
	w.saveFailed = err != nil
}
