package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kafkaadmin"
	"migrator/internal/preflight"
	"migrator/internal/preflight/findings"
	"migrator/internal/preflight/privileges"
	"migrator/internal/remote/connect"
)

func newGrantCommand() *cobra.Command {
	var path, adminFile string
	var yes bool
	cmd := &cobra.Command{
		Use:   "grant [NAME] [--command-config FILE] [--yes]",
		Short: "create migrator's Kafka user and ACLs",
		Long: `grant shows the ACLs that migrator and the controllers lack on the brokers, and adds them after
you confirm. It also creates migrator's SCRAM user if that does not exist. It removes nothing,
and never adds the first ACL to a resource that is open without one. It is safe to repeat.

It connects with an administrator's client file. Without one, or if Kafka rejects the change,
it prints the commands for Kafka's own tools and exits 4. In a script without --yes, it prints
the changes and exits 4.`,
		Example: "  migrator grant --command-config admin.properties\n  migrator grant payments",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			m, err := loadMigration(cmd, path, args)
			if err != nil {
				return err
			}
			var admin config.Credentials
			if adminFile != "" {
				if admin, err = loadLogin(cmd.ErrOrStderr(), adminFile); err != nil {
					return err
				}
			}
			reading := startActivity(cmd.ErrOrStderr(), "Reading the ACLs")
			survey, err := preflight.Identities(cmd.Context(), m)
			reading.stop()
			if err != nil {
				return err
			}
			grants, err := findings.MissingGrants(survey)
			if err != nil {
				return fmt.Errorf("%w: %s shows the cause", err, cmdline.For(m.Name, "migrator preflight").Code())
			}
			result := "No user or ACL is missing."
			if grants.User || len(grants.ACLs) > 0 {
				if err := offerGrants(cmd, m, grants, admin.Kafka, yes); err != nil {
					return err
				}
				result = "The changes are applied."
			}
			if len(grants.Manual) > 0 {
				return &answered{code: exitWaiting, text: strings.Join(grants.Manual, "\n")}
			}
			_, err = fmt.Fprintln(cmd.OutOrStdout(), result)
			return err
		},
	}
	configFlag(cmd, &path)
	pathVar(cmd.Flags(), &adminFile, "command-config", "", "the client.properties of a Kafka administrator")
	cmd.Flags().BoolVar(&yes, "yes", false, "apply the changes without a prompt")
	return cmd
}

func offerGrants(cmd *cobra.Command, m config.Migration, g findings.Grants, admin config.Kafka, yes bool) error {
	out := cmd.OutOrStdout()
	byHand := func(why string) error {
		printGrantCommands(out, m, g)
		return &answered{code: exitWaiting, text: why + ": have an administrator run the commands above"}
	}
	if !cmd.Flags().Changed("command-config") {
		return byHand("nothing was changed without --command-config")
	}
	if g.User {
		fmt.Fprintf(out, "create the %s user %s\n", m.Kafka.SASL.Mechanism, sanitize.Line(m.Kafka.SASL.User))
	}
	for _, a := range g.ACLs {
		fmt.Fprintln(out, sanitize.Line(fmt.Sprintf("allow %s to %s %s", a.Principal, a.Operation, describeResource(a))))
	}
	if err := confirmChanges(cmd, yes); err != nil {
		return err
	}
	admin.Bootstrap = m.Kafka.Bootstrap
	switch err := applyGrants(cmd.Context(), connect.Canary(admin), m.Kafka.SASL, g); {
	case errors.Is(err, kafkaadmin.ErrLoginRejected):
		return &answered{code: exitRefused, text: "nothing was changed, because the brokers reject the login in --command-config: correct its user and password"}
	case err != nil:
		return byHand(fmt.Sprintf("not all changes were applied (%s)", sanitize.Cause(err.Error())))
	default:
		return nil
	}
}

func applyGrants(ctx context.Context, admin kafkaadmin.Cluster, own *config.SASL, g findings.Grants) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	if g.User {
		password, err := secrets.Read(ctx, own.Password)
		if err == nil {
			err = kafkaadmin.CreateUser(ctx, admin, own.Mechanism, own.User, password.Reveal())
		}
		if err != nil || len(g.ACLs) == 0 {
			return err
		}
	}
	return kafkaadmin.CreateACLs(ctx, admin, g.ACLs)
}

func describeResource(a cluster.ACL) string {
	if a.Prefixed {
		return a.Resource + " with the prefix " + a.Name
	}
	return a.Resource + " " + a.Name
}

func printGrantCommands(w io.Writer, m config.Migration, g findings.Grants) {
	if login := m.Kafka.SASL; g.User {
		create := cmdline.New("kafka-configs.sh --bootstrap-server %v --command-config ADMIN.properties", m.Kafka.Bootstrap[0]).
			With("--alter --entity-type users --entity-name %v --add-config %v", login.User, login.Mechanism+"=[password=PASSWORD]")
		fmt.Fprintf(w, "# PASSWORD is %s\n%s\n", sanitize.Line(login.Password.String()), create)
	}
	for _, a := range g.ACLs {
		add := cmdline.New("kafka-acls.sh --bootstrap-server %v --command-config ADMIN.properties", m.Kafka.Bootstrap[0]).
			With("--add --allow-principal %v --operation %v", a.Principal, a.Operation)
		switch a.Resource {
		case privileges.Cluster:
			add = add.With("--cluster")
		case privileges.TransactionalID:
			add = add.With("--transactional-id %v", a.Name)
		case privileges.Group:
			add = add.With("--group %v", a.Name)
		default:
			add = add.With("--topic %v", a.Name)
		}
		if a.Prefixed {
			add = add.With("--resource-pattern-type prefixed")
		}
		fmt.Fprintln(w, add)
	}
}
