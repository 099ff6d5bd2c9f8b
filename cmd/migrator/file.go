package main

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"migrator/internal/engine/status"
	"migrator/internal/phases/plan"
	"migrator/internal/server/client"
)

func newFileCommand() *cobra.Command {
	var node int32
	var out string
	cmd := &cobra.Command{
		Use:   "file [NAME] --node ID",
		Short: "download the planned properties file of a node, to install it manually",
		Long: `file downloads the exact properties file that the current step plans for a node with
manual access, or the planned file of any node on which it was overwritten. The file can
contain secrets. It is written to standard output, or to a new file that only you can read.`,
		Example: "  migrator node file payments --node 2 --out server.properties\n  migrator node file payments --node 2 | ssh b2 'cat > /etc/kafka/server.properties'",
		Args:    cobra.MaximumNArgs(1),
		RunE: forMigration(func(cmd *cobra.Command, c *client.Client, name string) error {
			s, err := c.Status(cmd.Context(), name)
			if err != nil {
				return err
			}
			at, path, known := fileFor(s, node)
			if !known {
				return &answered{code: exitRefused, text: fmt.Sprintf("no file needs to be written manually on node %d now: %s", node, s.Story.Headline)}
			}
			data, err := c.File(cmd.Context(), at)
			if err != nil {
				return err
			}
			if out == "" {
				_, err = cmd.OutOrStdout().Write(data)
				return err
			}
			if err := writeSecret(out, data); err != nil {
				return fmt.Errorf("write the planned file: %w", err)
			}
			fmt.Fprintf(cmd.ErrOrStderr(), "%s: sha256 %x, for %s on node %d\n", out, sha256.Sum256(data), path, node)
			return nil
		}),
	}
	serverFlag(cmd)
	cmd.Flags().Int32Var(&node, "node", 0, "node ID")
	pathVar(cmd.Flags(), &out, "out", "", "write to this file instead of standard output")
	return cmd
}

// fileFor is where the service offers a node's file: the planned one, or what somebody
// else wrote over.
func fileFor(s status.Status, node int32) (at, path string, ok bool) {
	for _, e := range s.Manual {
		if e.Node == node && e.Action == plan.Write {
			return e.File, e.Path, true
		}
	}
	for _, n := range s.Nodes {
		if n.ID == node && n.Restore != "" {
			return n.Restore, "its properties file", true
		}
	}
	return "", "", false
}

// writeSecret makes or replaces a file that only its owner reads.
func writeSecret(path string, data []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	err = errors.Join(f.Chmod(0o600), f.Truncate(0))
	if err == nil {
		_, err = f.Write(data)
	}
	return errors.Join(err, f.Close())
}
