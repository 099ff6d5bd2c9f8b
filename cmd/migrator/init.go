package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/preflight/draft"
	"migrator/internal/preflight/hostsetup"
	"migrator/internal/preflight/survey"
)

const initLong = `init reads a cluster's ZooKeeper and writes a commented migrations.yaml with the brokers,
their IDs, hosts, racks and listeners, and proposed controllers. It does not change the
cluster, and it never overwrites a file.

If init can inspect a running broker, it also records the properties file, server logs,
systemd unit or container, and Kafka version, and derives the controllers from that
process, with their own ports and files. It inspects this host and, with --ssh, the brokers'
hosts, using sudo if that needs no password. Keys, ports and jump hosts are taken from
~/.ssh/config.

On a secured cluster, init gives the controller listener the same protection as the
inter-broker listener. It generates the passwords that this needs into NAME-secrets.properties.

If a migration has already begun, init lists the existing controllers instead. If every
broker is in KRaft mode, pass one of them as --bootstrap.

With --namespace, init finds the brokers' StatefulSet through kubectl, and also generates
controllers.yaml, a manifest for the controllers. Run it where the pods can be reached.
Keystores that the chart builds in an init container are copied next to these files.

Missing values are marked "# FILL IN:", and proposed values "# CHECK:".

If ZooKeeper or the brokers require authentication, pass --command-config. It takes the
client.properties file that you use with Kafka's own tools, or a YAML file with the tls,
sasl and digest keys of migrations.yaml:

  zookeeper: {digest: {user: super, password: {env: ZK_PASSWORD}}}
  kafka: {tls: {ca: /etc/kafka/ca.pem}, sasl: {mechanism: SCRAM-SHA-512, user: migrator, password: {env: KAFKA_PASSWORD}}}`

// asked is what init was told on its command line.
type asked struct {
	credentials config.Credentials // read from login

	connect, name, out, login string
	bootstrap                 []string
	ssh, key                  string
	pod                       config.Pod // only its cluster and namespace
	statefulSet               string
}

// ownUser is --ssh without a user, as the help shows it: ssh's own choice.
const ownUser = "your own"

func newInitCommand() *cobra.Command {
	var a asked
	cmd := &cobra.Command{
		Use:   "init {--zookeeper CONNECT [--ssh [USER]] | --namespace NS} [--out migrations.yaml]",
		Short: "inspect a cluster and generate its migrations.yaml",
		Long:  initLong,
		Example: "  migrator init --zookeeper zk1:2181,zk2:2181,zk3:2181/kafka --name payments --ssh deploy\n" +
			"  migrator init --namespace kafka\n  migrator init --zookeeper zk1:2181 --out -\n  migrator init --zookeeper zk1:2182 --command-config /etc/kafka/client.properties",
		Args: func(cmd *cobra.Command, args []string) error {
			if a.ssh == ownUser && len(args) == 1 {
				a.ssh = args[0] // --ssh USER, as ssh -l takes it
				return nil
			}
			return cobra.NoArgs(cmd, args)
		},
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := a.checkSource(); err != nil {
				return err
			}
			if a.name == "" {
				a.name = cmp.Or(a.pod.Namespace, nameOf(a.connect))
			}
			if !config.ValidName(a.name) {
				return usagef("--name %q: use up to 63 letters, digits, dots, dashes and underscores, starting with a letter or digit", a.name)
			}
			login, err := a.sshLogin()
			if err != nil {
				return err
			}
			if a.login != "" {
				if a.credentials, err = loadLogin(cmd.ErrOrStderr(), a.login); err != nil {
					return err
				}
			}
			done := startActivity(cmd.ErrOrStderr(), "Inspecting the cluster").stop
			defer done()
			c, err := a.inspect(cmd.Context(), login)
			if err != nil {
				return err
			}
			if c, err = deriveSecurity(cmd.Context(), a.out, c); err != nil {
				return err
			}
			done()
			return writeDraft(cmd.OutOrStdout(), cmd.ErrOrStderr(), a.out, c)
		},
	}
	cmd.Flags().StringVar(&a.connect, "zookeeper", "", "the brokers' zookeeper.connect, including the chroot")
	cmd.Flags().StringSliceVar(&a.bootstrap, "bootstrap", nil, "brokers as host:port, if the registered listeners cannot be reached from here")
	pathVar(cmd.Flags(), &a.login, "command-config", "", "credentials file: a client.properties, or YAML with tls, sasl and digest")
	cmd.Flags().StringVar(&a.ssh, config.OverSSH, "", "also inspect the brokers' hosts, as this `user` (default: from the SSH configuration)")
	cmd.Flags().Lookup(config.OverSSH).NoOptDefVal = ownUser
	pathVar(cmd.Flags(), &a.key, "key", "", "private key `file` for --ssh (default: from the SSH configuration)")
	cmd.Flags().StringVar(&a.name, "name", "", "name of the cluster (default: the last part of its chroot)")
	pathVar(cmd.Flags(), &a.out, "out", "migrations.yaml", "output file; - is standard output")
	clusterFlags(cmd, &a.pod)
	cmd.Flags().StringVar(&a.statefulSet, "statefulset", "", "the brokers' StatefulSet, if the namespace has several")
	return cmd
}

func (a asked) checkSource() error {
	switch {
	case a.pod.Namespace == "" && a.connect == "":
		return usagef("missing --zookeeper, or --namespace for brokers in Kubernetes")
	case a.pod.Namespace == "" && a.statefulSet+a.pod.Context+a.pod.Kubeconfig != "":
		return usagef("--statefulset, --context and --kubeconfig require --namespace")
	case a.pod.Namespace == "":
		return nil
	case !config.ValidKubernetesName(a.pod.Namespace):
		return usagef("--namespace %q: use lowercase letters, digits and dashes", a.pod.Namespace)
	case a.ssh+a.key != "":
		return usagef("specify either --namespace or --ssh")
	case a.out == "-":
		return usagef("--namespace writes two files, so --out must be a file")
	}
	return nil
}

// inspect reads ZooKeeper and looks at the brokers' hosts or pods.
func (a asked) inspect(ctx context.Context, login *config.SSH) (c draft.Cluster, err error) {
	if a.pod.Namespace == "" {
		if c, err = a.discover(ctx, config.Kafka{}); err == nil {
			err = survey.InspectHosts(ctx, &c, login)
		}
		return c, err
	}
	ctx, cancel := context.WithTimeout(ctx, survey.DiscoverLimit+survey.InspectTimeout)
	defer cancel()
	if a.pod.Kubeconfig != "" {
		if a.pod.Kubeconfig, err = filepath.Abs(a.pod.Kubeconfig); err != nil {
			return c, err
		}
	}
	pods, err := survey.InspectNamespace(ctx, a.pod, a.statefulSet)
	if err != nil {
		return c, err
	}
	a.connect = cmp.Or(a.connect, pods.Connect)
	dir, err := filepath.Abs(filepath.Dir(a.out))
	if err != nil {
		return c, err
	}
	copies, err := writeStores(dir, pods.Stores())
	defer func() {
		for _, file := range copies {
			if err != nil { // do not leave private keys behind
				_ = os.Remove(file)
			}
		}
	}()
	if err != nil {
		return c, err
	}
	if c, err = a.discover(ctx, pods.Kafka(dir)); err != nil {
		return c, fmt.Errorf("%w. Run init in a pod of the namespace, or pass an address that works here with --zookeeper", err)
	}
	return c, pods.Describe(ctx, &c, a.login == "")
}

// discover uses the credentials and addresses in kafka unless the command line has others.
func (a asked) discover(ctx context.Context, kafka config.Kafka) (draft.Cluster, error) {
	ctx, cancel := context.WithTimeout(ctx, survey.DiscoverLimit)
	defer cancel()
	zk := a.credentials.ZooKeeper
	if a.login != "" {
		kafka = a.credentials.Kafka
	}
	if zk.Connect = a.connect; len(a.bootstrap) > 0 {
		kafka.Bootstrap = a.bootstrap
	}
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
		return nil, usagef("--ssh %s: specify only the user, such as --ssh deploy; the hosts are taken from the broker registrations", sanitize.Line(a.ssh))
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
func writeDraft(stdout, stderr io.Writer, out string, c draft.Cluster) error {
	text := draft.YAML(c)
	if out == "-" {
		_, err := io.WriteString(stdout, text)
		return errors.Join(err, writeCredentials(stderr, c))
	}
	switch err := writeFilled(out, []byte(text)); {
	case errors.Is(err, fs.ErrExist):
		return usagef("%s exists and is not overwritten: specify another file with --out, or - for standard output", out)
	case err != nil:
		return fmt.Errorf("write the configuration: %w", err)
	}
	if _, err := io.WriteString(stdout, describeDraft(out, text, c)); err != nil {
		return err
	}
	if err := errors.Join(writeCredentials(stdout, c), writeSetup(stdout, out, c)); err != nil {
		return err
	}
	next := cmdline.For(c.Name, "migrator preflight --config %v", out)
	if _, err := os.Stat(filepath.Join(filepath.Dir(out), hostsetup.FileName(c.Name))); err == nil {
		next = cmdline.For(c.Name, "migrator node install --config %v", out)
	}
	_, err := fmt.Fprintf(stdout, "%sNext, run: %s\n", storesAdvice(filepath.Dir(out), c.Pods), next)
	return err
}

// describeDraft summarizes the generated file, and lists the warnings about it.
func describeDraft(out, text string, c draft.Cluster) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %d brokers of cluster %s; %d values to fill in, %d suggestions to review (grep -E 'FILL IN|CHECK' %s)\n%s",
		out, len(c.Brokers), sanitize.Lines(c.ID), strings.Count(text, ": "+draft.Mark), strings.Count(text, "# "+draft.Check), out, unseen(c))
	if len(c.Absent) > 0 {
		fmt.Fprintln(&b, "WARNING: "+c.Missing())
	}
	if c.Quorum != nil {
		fmt.Fprintln(&b, c.Quorum.Notice())
	}
	return b.String()
}

// unseen says which brokers nobody saw run, each cause once, and what would help.
func unseen(c draft.Cluster) string {
	text := survey.Unseen(c)
	if text != "" {
		text += "init fills in most values if it can inspect the nodes: run it on a node's host, or add --ssh USER (and --key FILE).\n"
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
