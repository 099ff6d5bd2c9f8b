package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"migrator/internal/base/sanitize"
	"migrator/internal/engine/status"
	"migrator/internal/engine/status/summary"
	"migrator/internal/server/client"
)

func newRevertCommand() *cobra.Command {
	var f advanceFlags
	cmd := &cobra.Command{
		Use:   "revert [NAME] --to load|initial|software",
		Short: "roll back a migration or an upgrade that is not finalized",
		Long: `revert shows the rollback plan for the current state of the cluster, and starts it when you
provide its digest and the migration's name. A new revert also ends a pause or a block.

--to load returns KRaft brokers to migration mode; dual write continues. --to initial
stops the controllers and restores every broker's original properties file, byte for byte.
--to software restores the previous Kafka version during an upgrade, which is possible
until a protocol version or feature level has been raised.

At a terminal, revert prints the plan and prompts for confirmation. In a script without
--digest, it prints the plan and its digest and exits 4.

At a terminal or with --confirm, revert pauses a plan in progress. If nodes are restarting, it
waits for the next safe point; in a script without --wait, it exits 3 instead. The pause lasts
until you approve a revert or run "migrator resume". To preview a revert without pausing, omit
--confirm, and pipe the output or use --json.`,
		Example: `  migrator revert payments --to load
  migrator revert payments --to initial --digest 5d1c... --confirm payments --wait`,
		Args: cobra.MaximumNArgs(1),
		RunE: forMigration(func(cmd *cobra.Command, c *client.Client, name string) error { return goBack(cmd, c, name, f) }),
	}
	serverFlag(cmd)
	jsonFlag(cmd, &f.json)
	allFlag(cmd)
	cmd.Flags().StringVar(&f.order.To, "to", "", "load, initial or software")
	cmd.Flags().StringVar(&f.order.Digest, "digest", "", "digest of the plan that you reviewed")
	cmd.Flags().StringVar(&f.order.Confirm, "confirm", "", "the migration's name, to confirm the revert")
	cmd.Flags().BoolVar(&f.wait, "wait", false, waitUsage)
	return cmd
}

func goBack(cmd *cobra.Command, c *client.Client, name string, f advanceFlags) error {
	if !isRevertTarget(f.order.To) {
		return usagef("--to must be load, initial or (during an upgrade) software, not %q", f.order.To)
	}
	f.order.Actor = whoAmI()
	before, err := c.Status(cmd.Context(), name)
	if err != nil {
		return err
	}
	if f.order.Digest != "" || f.json { // otherwise, it is in the plan's summary
		warnAboutRevert(cmd, before.Revert)
	}
	if f.order, err = approveRevert(cmd, c, name, f); err != nil {
		return err
	}
	return reportApproval(cmd, c, name, f)
}

// chooseBack shows the way back; a person at a terminal may type the name.
func chooseBack(cmd *cobra.Command, name string, f advanceFlags, r *client.Refusal) (client.Command, error) {
	err := showForApproval(cmd, name, r, f.json)
	if r.Paused && !f.interactive(cmd) { // at a terminal, the summary says so
		fmt.Fprintln(cmd.ErrOrStderr(), pausedForRevert(name))
	}
	if err != nil {
		return f.order, err
	}
	if !canPrompt(cmd) {
		return f.order, &answered{code: exitWaiting, text: fmt.Sprintf("not started: approve the revert with --to %s --digest %s --confirm %s", f.order.To, r.Plan.Digest, name)}
	}
	if err := askFor(cmd, name, "This is a revert. Type the migration's name to start it: "); err != nil {
		return f.order, err
	}
	f.order.Digest, f.order.Basis, f.order.Confirm = r.Plan.Digest, r.Plan.Basis, name
	return f.order, nil
}

func warnAboutRevert(cmd *cobra.Command, r status.Revert) {
	if r.Discouraged() {
		fmt.Fprintln(cmd.ErrOrStderr(), "Revert: "+sanitize.Cause(summary.Revert(r)))
	}
}

func isRevertTarget(to string) bool { return to == "load" || to == "initial" || to == "software" }
