package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"migrator/internal/server/client"
)

func newOverrideCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "override [NAME] --gate GATE --reason TEXT",
		Short: "override a failing availability gate, and accept its risk",
		Long: `override applies to exactly the partitions, nodes or findings that the gate reports now. A
safety gate cannot be overridden. The command approves no plan, and silences no outage alert.

The override of a temporary condition ends with its fault or its plan. "migrator gate list"
shows each override with its scope.`,
		Example: `  migrator gate override payments --gate isr-full --reason "topic scratch is unused"`,
	}
	gate, reason := cmd.Flags().String("gate", "", "name of the gate"), reasonFlag(cmd)
	return exceptionCommand(cmd, func() client.Command { return client.Command{Accept: *gate, Reason: *reason} }, "gate", "reason")
}

func newDeclareLostCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "declare-lost [NAME] --node ID --reason TEXT",
		Short: "accept that a broker is lost, and continue without it",
		Long: `Until a lost broker runs again, no plan or revert waits for it, and its replicas do not
count as under-replicated. The command approves no plan.`,
		Example: `  migrator node declare-lost payments --node 3 --reason "hardware failure"`,
	}
	node, reason := cmd.Flags().Int32("node", 0, "broker ID"), reasonFlag(cmd)
	return exceptionCommand(cmd, func() client.Command { return client.Command{Accept: fmt.Sprint("broker-", *node), Reason: *reason} }, "node", "reason")
}

func newSkipCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "skip [NAME] --plan PLAN", Short: "skip the optional plan that is next", Example: "  migrator migration skip payments --plan features"}
	plan := cmd.Flags().String("plan", "", "features, dynamic-quorum or retire")
	return exceptionCommand(cmd, func() client.Command { return client.Command{Skip: *plan} }, "plan")
}

func reasonFlag(cmd *cobra.Command) *string {
	return cmd.Flags().String("reason", "", "recorded in the journal and the evidence")
}

// exceptionCommand completes a command that the service receives as advance without a digest.
func exceptionCommand(cmd *cobra.Command, order func() client.Command, required ...string) *cobra.Command {
	var asJSON bool
	serverFlag(cmd)
	jsonFlag(cmd, &asJSON)
	requireFlags(cmd, required...)
	cmd.Args = cobra.MaximumNArgs(1)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		for _, name := range required {
			if strings.TrimSpace(cmd.Flag(name).Value.String()) == "" {
				return usageWithExample(cmd, "--"+name+" is empty")
			}
		}
		now, err := after(cmd, args, (*client.Client).Advance, order())
		if err != nil {
			return err
		}
		return sayResult(cmd, now, asJSON)
	}
	return cmd
}
