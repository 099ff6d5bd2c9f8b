package main

import (
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/server/client"
)

// sendConfirmed sends an approval. If the service requires the migration's name, as it does for a
// command from the dashboard, an operator at a terminal can type it.
func sendConfirmed(cmd *cobra.Command, send func(context.Context, string, client.Command) error, name string, f advanceFlags, warning string) error {
	err := send(cmd.Context(), name, f.order)
	var refusal *client.Refusal
	unconfirmed := errors.As(err, &refusal) && refusal.Code == "confirm" && f.order.Confirm == ""
	if !unconfirmed || !f.interactive(cmd) {
		return err
	}
	effect := "start it"
	if !f.order.At.IsZero() {
		effect = "schedule it for " + f.order.At.Format(time.RFC3339)
	}
	if err := askFor(cmd, name, warning+" Type the migration's name to "+effect+": "); err != nil {
		return err
	}
	f.order.Confirm = name
	return send(cmd.Context(), name, f.order)
}

func (f advanceFlags) interactive(cmd *cobra.Command) bool {
	return !f.json && canPrompt(cmd)
}

// canPrompt requires a terminal for the output too, so that the operator sees what is being confirmed.
func canPrompt(cmd *cobra.Command) bool {
	return isTerminal(cmd.InOrStdin()) && isTerminal(cmd.OutOrStdout())
}

// showForApproval prints the plan that needs approval. No prompt may follow JSON output, so it
// then returns the error that ends the command.
func showForApproval(cmd *cobra.Command, name string, r *client.Refusal, asJSON bool) error {
	if asJSON {
		return errors.Join(printJSON(cmd.OutOrStdout(), planDoc{r.Plan}), &answered{code: exitWaiting})
	}
	return presentPlan(cmd, name, r.Plan)
}
