package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"migrator/internal/config"
	"migrator/internal/engine/status"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/catalog"
	"migrator/internal/rehearse/demo"
	"migrator/internal/server/client"
)

func newDemoStartCommand() *cobra.Command {
	var node int32
	cmd := &cobra.Command{
		Use:     "start [NAME] --node ID",
		Short:   "start a crashed node of a simulated cluster",
		Example: "  migrator demo start demo-payments --node 3001",
		Args:    cobra.MaximumNArgs(1),
		RunE: forMigration(func(cmd *cobra.Command, c *client.Client, name string) error {
			if err := c.StartSimulated(cmd.Context(), name, node); err != nil {
				return err
			}
			return printText(cmd.OutOrStdout(), fmt.Sprintf("%s: node %d is starting\n", name, node))
		}),
	}
	serverFlag(cmd)
	cmd.Flags().Int32Var(&node, "node", 0, "node ID")
	requireFlags(cmd, "node")
	return cmd
}

// orSimulated lets a command that reads a cluster directly show one of a running demo.
// A cluster in migrations.yaml always takes precedence.
func orSimulated(cmd *cobra.Command, show func(*cobra.Command, demo.Inspection) error) *cobra.Command {
	direct := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		seen, ok := inspectSimulated(cmd, strings.Join(args, ""))
		if !ok {
			return direct(cmd, args)
		}
		var unsupported error
		cmd.Flags().Visit(func(f *pflag.Flag) {
			if !slices.Contains([]string{"all", "json", "journey", "log-level", "server"}, f.Name) {
				unsupported = usagef("--%s needs a real cluster, and %s is simulated: omit it", f.Name, seen.Status.Name)
			}
		})
		if unsupported != nil {
			return unsupported
		}
		fmt.Fprintf(cmd.ErrOrStderr(), "SIMULATED: %s is a cluster of the running demo.\n", seen.Status.Name)
		return show(cmd, seen)
	}
	return cmd
}

func inspectSimulated(cmd *cobra.Command, name string) (seen demo.Inspection, ok bool) {
	files := slices.DeleteFunc(defaultConfigPaths(), func(path string) bool { return !exists(path) })
	if name == "" && len(files) == 0 {
		name = demo.Name
	}
	if !strings.HasPrefix(name, demo.Prefix) || isConfig(name) || cmd.Flags().Changed("config") || cmd.Flags().Changed("controllers") || len(files) > 0 && hasCluster(files[0], name) {
		return seen, false
	}
	ctx, cancel := context.WithTimeout(cmd.Context(), 10*time.Second)
	defer cancel()
	c, err := newClient(cmd)
	ok = err == nil && c.InspectSimulated(ctx, name, &seen) == nil && seen.Status.Simulated
	return seen, ok
}

func hasCluster(path, name string) bool {
	file, _ := loadFile(path) // an unfinished file must not break the demo
	return slices.ContainsFunc(slices.Concat(file.Migrations, file.Quorums), func(m config.Migration) bool { return strings.EqualFold(m.Name, name) })
}

func isSet(cmd *cobra.Command, flag string) bool {
	set, _ := cmd.Flags().GetBool(flag)
	return set
}

func showSimulatedPreflight(cmd *cobra.Command, seen demo.Inspection) error {
	if s := seen.Status; !isSet(cmd, "json") && (s.RunStatus == status.Finished || s.Pause != nil || s.Plan != nil && s.Plan.Running) {
		return printText(cmd.OutOrStdout(), s.Name+" has no plan to check. "+s.Story.Headline+"\n")
	}
	return showPreflight(cmd.OutOrStdout(), seen.Preflight, isSet(cmd, "json"), isSet(cmd, "all"))
}

func showSimulatedPlan(cmd *cobra.Command, seen demo.Inspection) error {
	switch s, out := seen.Status, cmd.OutOrStdout(); {
	case isSet(cmd, "journey"):
		doc := upgradeDoc{Name: s.Name, From: s.KafkaVersion, To: seen.Target, Routes: seen.Routes, Elsewhere: catalog.Elsewhere()}
		return doc.print(out, *cmp.Or(s.Phase, new(cluster.Initial)), "", isSet(cmd, "json"))
	case s.Plan == nil:
		return &answered{code: exitRefused, text: "no plan for " + s.Name + ": " + s.Story.Headline}
	case isSet(cmd, "json"):
		return printJSON(out, planDoc{s.Plan})
	default:
		return printPlan(out, s.Name, s.Plan, isSet(cmd, "all"))
	}
}
