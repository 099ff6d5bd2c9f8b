package main

import (
	"context"
	"errors"

	"github.com/spf13/cobra"

	"migrator/internal/server/client"
)

func newMemberCommands() []*cobra.Command {
	return []*cobra.Command{newRestartCommand(), newNodeRestoreCommand(), newAcceptCommand(),
		newMemberCommand("add", "bring a new broker into the current phase",
			"add gives a broker the properties file and the meta.properties for the current phase, and\nrecords its files for a revert. List it in migrations.yaml and reload the service first."),
		newMemberCommand("replace", "start a broker that has an empty disk",
			"replace restores the properties file and the meta.properties of a stopped broker. It starts\nthe broker only if no partition depends on its data."),
		newMemberCommand("remove", "stop and unregister a broker that has no replicas",
			"remove stops a broker and unregisters it. Reassign its replicas first, and delete it from\nmigrations.yaml afterward.")}
}

func newMemberCommand(verb, short, long string) *cobra.Command {
	f := advanceFlags{order: client.Command{Kind: verb, Node: new(int32)}}
	cmd := &cobra.Command{
		Use:   verb + " [NAME] --node ID",
		Short: short,
		Long: long + `

A running plan or soak is suspended meanwhile. At a terminal, the command prints its plan and
prompts for confirmation. In a script without --digest, it prints the plan and exits 4.`,
		Example: "  migrator node " + verb + " payments --node 4",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if !cmd.Flags().Changed("node") {
				return usagef("node %s needs --node ID", verb)
			}
			return onMigration(cmd, args, func(c *client.Client, name string) error { return reviewAndRun(cmd, c, name, f, c.Node) })
		},
	}
	serverFlag(cmd)
	jsonFlag(cmd, &f.json)
	allFlag(cmd)
	cmd.Flags().Int32Var(f.order.Node, "node", 0, "broker ID")
	cmd.Flags().StringVar(&f.order.Digest, "digest", "", "digest of the plan that you reviewed")
	return cmd
}

// reviewAndRun sends a command that the service answers with a plan until it names that plan's digest.
func reviewAndRun(cmd *cobra.Command, c *client.Client, name string, f advanceFlags, send func(context.Context, string, client.Command) error) error {
	f.order.Actor = whoAmI()
	err := send(cmd.Context(), name, f.order)
	if r := new(client.Refusal); errors.As(err, &r) && r.Code == "no-digest" && r.Plan != nil {
		if err = reviewPlan(cmd, name, r, f.json); err == nil {
			f.order.Digest, f.order.Basis = r.Plan.Digest, r.Plan.Basis
			err = send(cmd.Context(), name, f.order)
		}
	}
	if err != nil {
		return err
	}
	now, err := c.Status(cmd.Context(), name)
	if err != nil {
		return err
	}
	return sayResult(cmd, now, f.json)
}

func reviewPlan(cmd *cobra.Command, name string, r *client.Refusal, asJSON bool) error {
	if err := showForApproval(cmd, name, r, asJSON); err != nil {
		return err
	}
	if !canPrompt(cmd) {
		return &answered{code: exitWaiting, text: "not started: approve it with --digest " + r.Plan.Digest}
	}
	return askFor(cmd, "yes", "Type yes to start it: ")
}
