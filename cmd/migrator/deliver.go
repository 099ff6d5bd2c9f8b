package main

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/spf13/cobra"

	"migrator/internal/base/limit"
	"migrator/internal/configgen"
	"migrator/internal/remote"
	"migrator/internal/remote/deliver"
)

func newDeliverCommand() *cobra.Command {
	var path, file, clusterID string
	var id int32
	cmd := &cobra.Command{
		Use:   "deliver [NAME] --node ID --cluster-id ID --file FILE",
		Short: "replace and deliver the properties file of a node, as a runbook instructs",
		Long: `deliver replaces the properties file of a stopped node and passes its configs on, as the
node's deliver key or Kubernetes access specifies. It evaluates no gates. Use it only as a
step of a runbook (migrator plan --runbook), while the service is down.`,
		Example: "  migrator node deliver payments --node 2 --cluster-id MkU3OEVBNTcwNTJENDM2Qk --file back/01-node-2.properties",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			m, err := loadToRender(cmd, path, args)
			if err != nil {
				return err
			}
			n, ok := m.Node(id)
			if !ok || n.Deliver == nil {
				return usagef("--node %d: %s has no such node with `deliver` or Kubernetes access", id, m.Name)
			}
			change := deliver.Change{Migration: m.Name, ClusterID: clusterID}
			if change.After, err = limit.ConfigFile.ReadFile(file); err != nil {
				return usagef("--file: %v", err)
			}
			if err := checkFileOf(id, change.After); err != nil {
				return usagef("--file %s: %v", file, err)
			}
			host, err := remote.Open(n.Access)
			if err != nil {
				return err
			}
			expect := remote.Expect{Absent: true}
			if change.Before, err = host.ReadFile(cmd.Context(), n.Properties); err == nil {
				expect = remote.Expect{SHA256: remote.Sum(change.Before)}
			} else if !errors.Is(err, fs.ErrNotExist) {
				return err
			}
			// Delivery comes first: if it fails, the next attempt still sees what has changed.
			if err := deliver.To(cmd.Context(), host, n, change); err != nil {
				return err
			}
			if err := host.WriteFile(cmd.Context(), n.Properties, change.After, remote.WriteOptions{Expect: expect}); err != nil {
				return err
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s: replaced %s and delivered it as %s\n", n.Name(), n.Properties, n.Deliver)
			return err
		},
	}
	configFlag(cmd, &path)
	cmd.Flags().Int32Var(&id, "node", 0, "node ID")
	cmd.Flags().StringVar(&clusterID, "cluster-id", "", "the cluster's ID, which images need in KRaft mode")
	pathVar(cmd.Flags(), &file, "file", "", "the new properties `file`")
	requireFlags(cmd, "node", "cluster-id", "file")
	return cmd
}

// checkFileOf rejects an empty file, and the file of another node.
func checkFileOf(id int32, file []byte) error {
	configs, err := configgen.Values(file)
	if err != nil {
		return err
	}
	if len(configs) == 0 {
		return errors.New("it contains no configs")
	}
	for _, key := range []string{"broker.id", "node.id"} {
		if value, set := configs[key]; set && !configgen.Alike(value, fmt.Sprint(id)) && !configgen.Alike(value, "-1") {
			return fmt.Errorf("it has %s=%.20s, so it is not the file of node %d", key, value, id)
		}
	}
	return nil
}
