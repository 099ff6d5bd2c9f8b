package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/base/sanitize"
	"migrator/internal/configgen"
	"migrator/internal/quorum"
	"migrator/internal/server/client"
)

// serviceWait keeps a hung service from delaying the direct check.
const serviceWait = 5 * time.Second

// diagnose prefers the service, which has access to the nodes and knows what it has stopped.
func (f *quorumFlags) diagnose(cmd *cobra.Command, args []string) (healthDoc, error) {
	direct := selectsDirectCheck(cmd, strings.Join(args, ""))
	if cmd.Flags().Changed("server") {
		if direct {
			return healthDoc{}, usagef("--server uses the service's own migrations.yaml: pass only the cluster's name")
		}
		return diagnoseByService(cmd, args)
	}
	t, localErr := f.target(cmd, args)
	// The service does not see this user's recovery journal, or the offsets that watch has recorded.
	hasRecords := t.dir != "" && exists(t.dir)
	if !direct && !hasRecords && serviceResponds(cmd) {
		if localErr == nil {
			args = []string{t.cluster.Name}
		}
		doc, err := diagnoseByService(cmd, args)
		if err == nil {
			err = t.requireControllers(doc.Controllers)
		}
		if err == nil {
			return doc, nil
		}
		fmt.Fprintf(cmd.ErrOrStderr(), "not using the service: %s\n", sanitize.Line(err.Error()))
	}
	if localErr != nil {
		return healthDoc{}, localErr
	}
	defer startActivityAfter(cmd.ErrOrStderr(), "Checking the quorum", quietFor).stop()
	result, err := t.checker().Diagnose(cmd.Context())
	return healthDoc{result}, err
}

func selectsDirectCheck(cmd *cobra.Command, arg string) bool {
	flags := []string{"config", "data", "controllers", "brokers", "command-config", "broker-login"}
	return isConfig(arg) || strings.Contains(arg, ":") || slices.ContainsFunc(flags, cmd.Flags().Changed)
}

func serviceResponds(cmd *cobra.Command) bool {
	ctx, cancel := context.WithTimeout(cmd.Context(), serviceWait)
	defer cancel()
	c, err := newClient(cmd)
	if err == nil {
		_, err = c.List(ctx)
	}
	_, refused := errors.AsType[*client.Refusal](err)
	return err == nil || refused
}

func diagnoseByService(cmd *cobra.Command, args []string) (doc healthDoc, err error) {
	err = onMigration(cmd, args, func(c *client.Client, name string) error {
		doc.Result, err = c.Quorum(cmd.Context(), name)
		return err
	})
	return doc, err
}

// requireControllers detects a service that has another cluster of this name, or an older file.
func (t quorumTarget) requireControllers(checked []quorum.Controller) error {
	for _, n := range t.cluster.Inventory().Controllers {
		address := configgen.HostPort(n)
		if !slices.ContainsFunc(checked, func(c quorum.Controller) bool { return c.ID == n.ID && c.Address == address }) {
			return fmt.Errorf("it has not checked %s at %s, which your migrations.yaml lists", n.Name(), address)
		}
	}
	return nil
}
