package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/preflight/draft"
	"migrator/internal/preflight/survey"
)

const initLong = `init reads a cluster's ZooKeeper, changes nothing anywhere, and writes a commented
migrations.yaml: brokers, ids, hosts, racks, listeners, and proposals for the
controllers. A file that exists is never overwritten.

Where it sees the brokers run it also writes how: properties file, logs, systemd unit
or container, release, and the same layout for the controllers. It looks on this
machine, and with --ssh on theirs, through sudo where that asks for no password. Keys,
ports and jump hosts come from ~/.ssh/config, as ssh itself takes them.

What is still open is marked "# FILL IN:", and what is only proposed "# CHECK:".

Where ZooKeeper or the brokers ask who comes, --login names the client.properties
with which Kafka's own tools get in, or a file with the keys tls, sasl and digest
below zookeeper and kafka, written as in migrations.yaml:

  zookeeper: {digest: {user: super, password: {env: ZK_PASSWORD}}}
  kafka: {tls: {ca: /etc/kafka/ca.pem}, sasl: {mechanism: SCRAM-SHA-512, user: migrator, password: {env: KAFKA_PASSWORD}}}`

// asked is what init was told on its command line.
type asked struct {
	connect, name, out, login string
	bootstrap                 []string
	ssh, key                  string
}

// ownUser is --ssh without a user, as the help shows it: ssh's own choice.
const ownUser = "your own"

func newInitCommand() *cobra.Command {
	var a asked
	cmd := &cobra.Command{
		Use:   "init --zookeeper CONNECT [--ssh [USER]] [--out migrations.yaml]",
		Short: "look at a cluster and write the migrations.yaml for it, with few places to fill in",
		Long:  initLong,
		Example: "  migrator init --zookeeper zk1:2181,zk2:2181,zk3:2181/kafka --name payments --ssh deploy\n" +
			"  migrator init --zookeeper zk1:2181 --out -\n  migrator init --zookeeper zk1:2182 --login /etc/kafka/client.properties",
		Args: func(cmd *cobra.Command, args []string) error {
			if a.ssh == ownUser && len(args) == 1 {
				a.ssh = args[0] // --ssh USER, as ssh -l takes it
				return nil
			}
			return cobra.NoArgs(cmd, args)
		},
		RunE: func(cmd *cobra.Command, _ []string) error {
			if a.name == "" {
				a.name = nameOf(a.connect)
			}
			if !config.ValidName(a.name) {
				return usagef("--name %q: use up to 63 letters, digits, dots, dashes and underscores, beginning with a letter or digit", a.name)
			}
			login, err := a.sshLogin()
			if err != nil {
				return err
			}
			c, err := a.discover(cmd.Context())
			if err != nil {
				return err
			}
			around, cancel := context.WithTimeout(cmd.Context(), survey.InspectTimeout)
			defer cancel()
			if err := survey.InspectHosts(around, &c, login); err != nil {
				return err
			}
			return writeDraft(cmd.OutOrStdout(), a.out, c)
		},
	}
	cmd.Flags().StringVar(&a.connect, "zookeeper", "", "the brokers' zookeeper.connect, chroot included")
	cmd.Flags().StringSliceVar(&a.bootstrap, "bootstrap", nil, "brokers as host:port, if the registered listeners cannot be reached from here")
	pathVar(cmd.Flags(), &a.login, "login", "", "a file that says how to get in: a client.properties, or YAML with TLS, SASL, digest")
	cmd.Flags().StringVar(&a.ssh, config.OverSSH, "", "look at the brokers' machines too, as this `user` (default: ssh's own choice)")
	cmd.Flags().Lookup(config.OverSSH).NoOptDefVal = ownUser
	pathVar(cmd.Flags(), &a.key, "key", "", "the private key `file` for --ssh (default: ssh's own choice)")
	cmd.Flags().StringVar(&a.name, "name", "", "a name for the cluster (default: the end of its chroot)")
	pathVar(cmd.Flags(), &a.out, "out", "migrations.yaml", "the file to write; - is standard output")
	// Only an unknown flag's name makes this fail.
	_ = cmd.MarkFlagRequired("zookeeper")
	return cmd
}

func (a asked) discover(ctx context.Context) (draft.Cluster, error) {
	ctx, cancel := context.WithTimeout(ctx, survey.DiscoverLimit)
	defer cancel()
	var zk config.ZooKeeper
	var kafka config.Kafka
	if a.login != "" {
		var err error
		if zk, kafka, err = config.LoadLogin(a.login); errors.Is(err, fs.ErrNotExist) {
			return draft.Cluster{}, usagef("%v", err)
		} else if err != nil {
			return draft.Cluster{}, err
		}
	}
	zk.Connect, kafka.Bootstrap = a.connect, a.bootstrap
	c, err := survey.Discover(ctx, zk, kafka)
	c.Name = a.name
	return c, err
}

// sshLogin is how --ssh gets in; nil without it.
func (a asked) sshLogin() (*config.SSH, error) {
	if a.ssh == "" && a.key == "" {
		return nil, nil
	}
	out := config.SSH{User: strings.TrimSuffix(a.ssh, "@"), MaxConnections: 1}
	if a.ssh == ownUser {
		out.User = ""
	}
	if strings.ContainsAny(out.User, "@:/ ") {
		return nil, usagef("--ssh %s: write the user alone, such as --ssh deploy; the hosts are those that the brokers are registered with", sanitize.Line(a.ssh))
	}
	if a.key == "" {
		return &out, nil
	}
	file, err := filepath.Abs(a.key)
	if err == nil {
		_, err = os.Stat(file)
	}
	if err != nil {
		return nil, usagef("--key: %v", err)
	}
	out.KeyFile = file
	return &out, nil
}

// writeDraft writes to a file that was not there, or to standard output for -.
func writeDraft(stdout io.Writer, out string, c draft.Cluster) error {
	text := draft.YAML(c)
	if out == "-" {
		_, err := io.WriteString(stdout, text)
		return err
	}
	switch err := writeFilled(out, []byte(text)); {
	case errors.Is(err, fs.ErrExist):
		return usagef("%s exists and is not overwritten: name another with --out, or - for standard output", out)
	case err != nil:
		return fmt.Errorf("write the configuration: %w", err)
	}
	_, err := fmt.Fprintf(stdout, "%s: %d brokers of cluster %s; %d places to fill in, %d proposals to check (grep -E 'FILL IN|CHECK' %s)\n%s",
		out, len(c.Brokers), sanitize.Lines(c.ID), strings.Count(text, ": "+draft.Mark), strings.Count(text, "# "+draft.Check), out, unseen(c))
	if err == nil && len(c.Absent) > 0 {
		_, err = fmt.Fprintln(stdout, "WARNING: "+c.Missing())
	}
	if err != nil {
		return err
	}
	if err := writeUnit(stdout, filepath.Dir(out), c); err != nil {
		return err
	}
	_, err = fmt.Fprintf(stdout, "then: migrator preflight %s --config %s\n", c.Name, out)
	return err
}

// writeUnit puts the controllers' unit beside migrations.yaml where they have none.
func writeUnit(stdout io.Writer, dir string, c draft.Cluster) error {
	name, text, ok := draft.ControllerUnit(c)
	if !ok {
		return nil
	}
	file := filepath.Join(dir, name)
	switch err := writeNew(file, []byte(text)); {
	case errors.Is(err, fs.ErrExist):
		_, err := fmt.Fprintf(stdout, "%s exists and is not overwritten: see that it fits\n", file)
		return err
	case err != nil:
		return fmt.Errorf("write the controllers' unit: %w", err)
	}
	_, err := fmt.Fprintf(stdout, "%s: a systemd unit for the controllers, which have none yet: put it into /etc/systemd/system on their machines, then systemctl daemon-reload there\n", file)
	return err
}

// unseen says which brokers nobody saw run, each cause once, and what would help.
func unseen(c draft.Cluster) string {
	text := survey.Unseen(c)
	if text != "" {
		text += "Most places fill themselves where init can look: run it on the brokers' machine, or add --ssh USER (and --key FILE).\n"
	}
	return text
}

// nameOf is the last name of the chroot, when it can be a cluster's.
func nameOf(connect string) string {
	if at := strings.LastIndexByte(connect, '/'); at >= 0 && config.ValidName(connect[at+1:]) {
		return connect[at+1:]
	}
	return "kafka"
}
