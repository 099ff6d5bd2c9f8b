package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/homedir"
	"migrator/internal/config"
	"migrator/internal/quorum"
	"migrator/internal/recovery/quorumread"
	"migrator/internal/recovery/recoveryrun"
)

func newQuorumCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "quorum",
		Short: "check, monitor and recover a KRaft controller quorum",
		Long: `These commands work on any KRaft cluster of Kafka 3.7 to 4.x, whether or not it was
migrated. They do not need the service. During an incident, run "migrator quorum status"
first, and follow its instructions.

To check a quorum, the controllers' addresses are enough. restart, replace, recover and
rejoin work on the hosts, so they need a migrations.yaml. A cluster without ZooKeeper
needs only this:

  migrations:
    - name: payments
      kafka: {version: 4.4.0, bootstrap: [b1:9092, b2:9092]}
      broker_defaults: &node
        access: {kind: ssh, become: [sudo, -n]}
        properties: /etc/kafka/server.properties
        commands:
          start: [systemctl, start, kafka]
          stop: [systemctl, stop, kafka]
          running: [systemctl, is-active, --quiet, kafka]
      controller_defaults: *node
      brokers: [{id: 1-3, host: "b[1:3]"}]
      controllers: [{id: 101-103, host: "c[1:3]", log_dirs: [/var/lib/kafka]}]

List a combined broker and controller under controllers only.`,
		Example: "  migrator quorum status --controllers c1:9093,c2:9093,c3:9093\n  migrator quorum recover payments",
		Args:    cobra.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newQuorumPlanCommand(), newQuorumStatusCommand(), newQuorumWatchCommand(), newQuorumProbeCommand(),
		newQuorumInspectCommand(), newQuorumRestartCommand(), newQuorumRecoverCommand(), newQuorumReturnCommand(), newQuorumReplaceCommand(), newQuorumJournalCommand())
	return cmd
}

// quorumFlags select a quorum by cluster name or by controller addresses.
type quorumFlags struct {
	config, login, brokerLogin string
	controllers, brokers       []string
}

func (f *quorumFlags) addNameFlags(cmd *cobra.Command) {
	configFlag(cmd, &f.config)
	pathVar(cmd.Flags(), new(string), "data", "", "directory for the recovery journal and the offsets that watch records (MIGRATOR_DATA; default ~/.local/state/migrator)")
}

func (f *quorumFlags) addNameOrAddressFlags(cmd *cobra.Command) {
	f.addNameFlags(cmd)
	cmd.Flags().StringSliceVar(&f.controllers, "controllers", nil, "all controllers, as host:port or id@host:port, instead of a migrations.yaml")
	cmd.Flags().StringSliceVar(&f.brokers, "brokers", nil, "with --controllers: one or two brokers as host:port, to detect a working quorum that this host cannot reach")
	pathVar(cmd.Flags(), &f.login, "command-config", "", "with --controllers: a client.properties file with TLS and SASL properties")
	pathVar(cmd.Flags(), &f.brokerLogin, "broker-login", "", "client.properties file for --brokers (default: the same as for the controllers)")
}

// quorumTarget is the quorum that a command operates on.
type quorumTarget struct {
	cluster config.Migration
	reader  *quorumread.Reader
	// Both fields are empty if the quorum was selected by address.
	selector quorum.Selector
	dir      string // journal directory; also empty if there is no home directory
}

func (f *quorumFlags) target(cmd *cobra.Command, args []string) (quorumTarget, error) {
	switch byAddress := cmd.Flags().Changed("controllers"); {
	case byAddress && (len(args) > 0 || f.config != ""):
		return quorumTarget{}, usagef("specify either a cluster of migrations.yaml or --controllers; separate addresses with commas, without spaces")
	case byAddress:
		return f.targetFromAddresses(cmd.ErrOrStderr())
	case f.login != "" || f.brokerLogin != "" || len(f.brokers) > 0:
		return quorumTarget{}, usagef("--command-config and --brokers require --controllers: otherwise migrations.yaml provides both")
	case len(args) > 0 && strings.Contains(args[0], ":") && cmd.Flags().Lookup("controllers") != nil:
		return quorumTarget{}, usagef("pass addresses with a flag: %s %s", cmd.CommandPath(), cmdline.New("--controllers %v", args[0]))
	case f.config == "" && !isConfig(strings.Join(args, "")) && !slices.ContainsFunc(defaultConfigPaths(), exists):
		return quorumTarget{}, usagef("no migrations.yaml was found: specify one with --config FILE (`migrator quorum --help` shows a short example). To check a quorum, addresses are enough: migrator quorum status --controllers c1:9093,c2:9093,c3:9093")
	}
	m, err := loadCluster(cmd, f.config, args, true)
	if err != nil {
		return quorumTarget{}, err
	}
	p, err := process(cmd)
	selector := []string{m.Name}
	if f.config != "" {
		selector = append(selector, "--config", f.config)
	} else if len(args) > 0 && isConfig(args[0]) {
		selector = append(selector, "--config", args[0])
	}
	if cmd.Flags().Changed("data") {
		selector = append(selector, "--data", p.DataDir)
	}
	t := quorumTarget{cluster: m, reader: quorumread.New(m), selector: selector}
	if data, homeErr := homedir.Path(cmp.Or(p.DataDir, "~/.local/state/migrator")); homeErr == nil {
		t.dir = recoveryrun.Dir(data, m.Name)
	}
	return t, err
}

func (f *quorumFlags) targetFromAddresses(stderr io.Writer) (t quorumTarget, err error) {
	controllerLogin, err := readLogin(stderr, f.login)
	if err != nil {
		return t, err
	}
	if t.cluster.Kafka = controllerLogin; f.brokerLogin != "" {
		if t.cluster.Kafka, err = readLogin(stderr, f.brokerLogin); err != nil {
			return t, err
		}
	}
	t.cluster.Quorum.TLS, t.cluster.Quorum.SASL = controllerLogin.TLS, controllerLogin.SASL
	for _, address := range f.brokers {
		address = strings.TrimSpace(address)
		if err := quorumread.CheckAddress(address); err != nil {
			return t, usagef("--brokers: %v", err)
		}
		t.cluster.Kafka.Bootstrap = append(t.cluster.Kafka.Bootstrap, address)
	}
	if t.reader, err = quorumread.ByAddress(t.cluster, f.controllers); err != nil {
		return t, usagef("--controllers: %v", err)
	}
	return t, nil
}

func readLogin(stderr io.Writer, path string) (config.Kafka, error) {
	if path == "" {
		return config.Kafka{}, nil
	}
	login, err := loadLogin(stderr, path)
	return login.Kafka, err
}

// writeList prints a heading with its entries, unless there are none.
func writeList(b *strings.Builder, heading string, entries []string) {
	if len(entries) > 0 {
		fmt.Fprintf(b, "\n%s\n  - %s\n", heading, strings.Join(entries, "\n  - "))
	}
}
