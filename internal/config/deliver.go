package config

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/base/shellquote"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
)

// Deliver specifies how the configs in a node's properties file reach a node whose real file is
// generated. Exactly one of EnvFile, Compose, Command and Pod is set.
type Deliver struct {
	Prefix string // of the variables, with EnvFile and Compose

	EnvFile string

	Compose  []string // the user's files, which are never written
	Override string   // the file that migrator writes
	Service  string
	Project  string

	Command []string // runs on the service's host

	Pod bool // implied by access: {kind: kubernetes}
}

// String describes the delivery in a plan. It is empty if there is none.
func (d *Deliver) String() string {
	switch {
	case d == nil:
		return ""
	case d.EnvFile != "":
		return d.Prefix + " variables in " + d.EnvFile
	case len(d.Compose) > 0:
		return d.Prefix + " variables of the service " + d.Service + " in " + d.Override
	case d.Pod:
		return "the pod's entry in migrator's Secret"
	}
	return "the command " + shellquote.Join(d.Command)
}

// FindContainer is the command that prints the ID of the service's container, if it has one. With
// --all, Compose would also list the containers of `docker compose run`.
func (d *Deliver) FindContainer() []string {
	return d.ComposeCommand("ps", "--quiet", "--status=running", "--status=restarting", "--status=paused", "--status=exited", "--status=created", d.Service)
}

// ComposeCommand is a docker compose command on the user's files, without the override.
func (d *Deliver) ComposeCommand(arguments ...string) []string {
	argv := []string{"docker", "compose"}
	if d.Project != "" {
		argv = append(argv, "-p", d.Project)
	}
	for _, file := range d.Compose {
		argv = append(argv, "-f", file)
	}
	return append(argv, arguments...)
}

// Composed reports whether Docker Compose runs the node.
func (n Node) Composed() bool { return n.Deliver != nil && len(n.Deliver.Compose) > 0 }

// StartedWith is the properties file on the command line of the node's process.
func (n Node) StartedWith() string {
	if n.RunsWith != "" {
		return n.RunsWith
	}
	return n.Properties
}

type rawDeliver struct {
	EnvFile  text  `yaml:"env_file"`
	Compose  texts `yaml:"compose"`
	Service  text  `yaml:"service"`
	Project  text  `yaml:"project"`
	Override text  `yaml:"override"`
	Prefix   text  `yaml:"prefix"`
	Command  texts `yaml:"command"`
}

var (
	variablePrefix = regexp.MustCompile(`^[A-Z][A-Z0-9_]*_$`)
	composeName    = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]*$`)
)

// deliver reads the node's own `deliver`, or else that of its role, and `runs_with`.
func (c *checker) deliver(s source, in filler, n *Node) {
	at, file := s.text("runs_with", func(r rawSettings) text { return r.RunsWith })
	n.RunsWith = c.pathOnNode(at, file, in)
	at, raw := s.nodeAt+".deliver", s.own.Deliver
	if raw == nil {
		at, raw = s.defaultsAt+".deliver", s.common.Deliver
	}
	if raw == nil {
		return
	}
	chosen := slices.DeleteFunc([]bool{raw.EnvFile.set, raw.Compose.set, raw.Command.set}, func(set bool) bool { return !set })
	switch {
	case !n.Access.AcceptsDeliver():
		c.add(at, "this key is not valid for %s access: remove it", n.Access.Kind)
		return
	case len(chosen) != 1:
		c.add(at, "specify exactly one of env_file, compose and command")
		return
	}
	d := &Deliver{}
	n.Deliver = d
	for key, value := range map[string]text{"service": raw.Service, "project": raw.Project, "override": raw.Override} {
		if value.set && !raw.Compose.set {
			c.add(at+"."+key, "this key is valid only with `compose`")
		}
	}
	switch {
	case raw.Command.set:
		d.Command = c.argv(at+".command", raw.Command, in)
		if raw.Prefix.set {
			c.add(at+".prefix", "this key is valid only with `env_file` or `compose`")
		}
		return
	case raw.Compose.set:
		c.compose(at, raw, in, d)
	default:
		d.EnvFile = c.pathOnNode(at+".env_file", raw.EnvFile, in)
	}
	var ok bool
	if d.Prefix, ok = c.required(at+".prefix", raw.Prefix, "KAFKA_ for the images of Confluent and Apache, or KAFKA_CFG_ for Bitnami's"); ok && !variablePrefix.MatchString(d.Prefix) {
		c.add(at+".prefix", "%q is not a variable prefix: write capital letters with a final underscore, such as KAFKA_ or KAFKA_CFG_", d.Prefix)
	}
}

func (c *checker) compose(at string, raw *rawDeliver, in filler, d *Deliver) {
	files, ok := c.list(at+".compose", raw.Compose.listed(), "[/srv/kafka/compose.yaml]")
	if ok && len(files) == 0 {
		c.add(at+".compose", "empty: write the path of the Compose file")
	}
	for _, file := range in.fillAll(at+".compose", files) {
		d.Compose = append(d.Compose, c.absolute(at+".compose", file))
	}
	name := func(key, value string, given bool) string {
		value = in.fill(at+"."+key, value)
		if given && !composeName.MatchString(value) {
			c.add(at+"."+key, "%q is not a valid Compose %s name", value, key)
		}
		return value
	}
	service, ok := c.required(at+".service", raw.Service, `the node's service in the Compose file, such as "kafka-{id}"`)
	d.Service = name("service", service, ok)
	project, ok := c.scalar(at+".project", raw.Project)
	d.Project = name("project", project, ok)
	if v, ok := c.scalar(at+".override", raw.Override); ok {
		d.Override = c.absolute(at+".override", in.fill(at+".override", v))
	} else if len(d.Compose) > 0 {
		// Compose loads a file of this name automatically, so a plain `docker compose up` keeps the mode.
		ext := path.Ext(d.Compose[0])
		d.Override = strings.TrimSuffix(d.Compose[0], ext) + ".override" + ext
	}
	if slices.Contains(d.Compose, d.Override) {
		c.add(at+".override", "migrator would write %s, which is listed in `compose`: set `override` to a new file", d.Override)
	}
}

// composeRunning exits 9 if the engine is unreachable, because its own exit code 1 would mean "stopped".
const composeRunning = `up=$("$@") || exit 9; test -n "$up"`

// composeLogScript follows a service across its containers, which `docker compose logs` does not do.
// Each run of a container is printed once; the one that is found at first, from its end.
const composeLogScript = `service=$1; shift
project=$("$@" | sed -n 's/^name: "\{0,1\}\([^"]*\).*/\1/p') && [ -n "$project" ] || exit 1
from=" --tail=0"
while id=$(docker ps -aq --filter "label=com.docker.compose.project=$project" --filter "label=com.docker.compose.service=$service" --filter label=com.docker.compose.oneoff=False); do
  started=$([ -z "$id" ] || docker inspect --format '{{.State.StartedAt}}' "$id" 2>/dev/null)
  case $started in
  "" | 0001-* | "$seen") sleep 1 ;;
  *) seen=$started; docker logs --follow ${from:---since=$started} "$id" 2>&1 || exit ;;
  esac
  from=
done
exit 1`

func composeLogs(d *Deliver) []string {
	return append([]string{"sh", "-c", composeLogScript, "sh", d.Service}, d.ComposeCommand("config")...)
}

// impliedCommands are the defaults that follow from `deliver` and `access`.
func impliedCommands(n Node) Commands {
	if n.Access.IsPod() {
		return podCommands()
	}
	if !n.Composed() {
		return Commands{}
	}
	d := n.Deliver
	out := Commands{
		Start:   d.ComposeCommand("-f", d.Override, "up", "--detach", "--no-deps", d.Service),
		Stop:    d.ComposeCommand("stop", "--timeout=300", d.Service),
		Running: append([]string{"sh", "-c", composeRunning, "sh"}, d.ComposeCommand("ps", "--quiet", "--status=running", "--status=restarting", d.Service)...),
	}
	if n.Role == cluster.Controller {
		out.Kill = d.ComposeCommand("kill", d.Service)
	}
	return out
}

// deliverable rejects combinations with which the variables would not take effect.
func (c *checker) deliverable(s source, n Node, m Migration) {
	d := n.Deliver
	if d == nil || d.Prefix == "" {
		return
	}
	at, _ := s.texts("commands.start", func(r rawSettings) texts { return r.Commands.Start })
	if manager, ok := n.Manager(); ok && manager.Kind == "docker" {
		c.add(at, "this command starts an existing container, which keeps the variables that it was created with: use a command that creates the container again, such as a systemd unit with `docker run --env-file`, or `docker compose up`")
	}
	if n.Role != cluster.Controller || m.QuorumOnly || d.Prefix != configgen.ConfluentPrefix {
		return
	}
	bound := slices.ContainsFunc(n.Settings, func(s Setting) bool { return s.Key == "listeners" && !configgen.ListensOnAll(s.Value) })
	if !bound && !configgen.Loopback(n.Host) {
		c.add(s.defaultsAt+".settings", `the images of Confluent and Apache exit if a controller has KAFKA_ADVERTISED_LISTENERS, so a controller must listen on its own name: add {key: listeners, value: "%s://{host}:{port}"}`, m.Quorum.Listener.Name)
	}
}
