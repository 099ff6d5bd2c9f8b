package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/base/shellquote"
	"migrator/internal/rehearse/demo"
)

// maxPreparation keeps a large demo from withholding its address.
const maxPreparation = time.Minute

// welcome suggests what to try, once the clusters are ready for it.
func welcome(cmd *cobra.Command, d *demo.Demo, url string) {
	ctx, cancel := context.WithTimeout(cmd.Context(), maxPreparation)
	defer cancel()
	preparing := startActivity(cmd.ErrOrStderr(), "Preparing the clusters")
	d.AwaitTour(ctx)
	preparing.stop()
	if cmd.Context().Err() != nil {
		return
	}
	out := newScreen(cmd.OutOrStdout())
	out.styled(bold, "\nOpen %s\n", url)
	suggestions := [][2]string{{"status", "all clusters"}, {"preflight " + demo.Name, "what would stall a migration"}, {"plan " + demo.Name, "each property that changes"}, {"advance " + demo.Name, "approve that plan"}}
	if tour := d.Tour(); tour.Rolling != "" {
		out.printf("It shows %s in a rolling restart, and suggests three things:\napprove a plan, break something, and revert a cluster.\n", tour.Rolling)
		suggestions = append(suggestions, [2]string{"quorum status " + tour.Rolling, "diagnose an outage"}, [2]string{"revert " + tour.Soaking + " --to initial", "roll back to ZooKeeper"}, [2]string{"fleet readiness", "what to fix, and how long it takes"})
	}
	out.printf("\nOr use a second terminal:\n\n")
	if dir := directoryMissingFromPath(); dir != "" {
		out.printf("  export PATH=%s:\"$PATH\"\n", shellquote.Join([]string{dir}))
	}
	if url != usualServer {
		out.printf("  export MIGRATOR_SERVER=%s\n", shellquote.Join([]string{url}))
	}
	for _, s := range suggestions {
		out.printf("  migrator %-32s # %s\n", s[0], s[1])
	}
	out.printf("\nThe service, gates, plans and journal are the real ones.\nCtrl-C stops the demo and leaves no files.\n")
	if err := out.flush(); err != nil {
		fmt.Fprintln(cmd.ErrOrStderr(), err)
	}
}

// directoryMissingFromPath is empty if a shell finds this very program as migrator. After `make demo`, it does not.
func directoryMissingFromPath() string {
	self, err := os.Executable()
	if err != nil {
		return ""
	}
	for _, dir := range filepath.SplitList(os.Getenv("PATH")) {
		if found, err := filepath.EvalSymlinks(filepath.Join(dir, "migrator")); err == nil && found == self {
			return ""
		} else if err == nil {
			break
		}
	}
	return filepath.Dir(self)
}
