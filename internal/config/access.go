package config

import (
	"net"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// Access is the way to a node. What another kind has is zero.
type Access struct {
	Kind  string   // one of Kinds
	Host  string   // ssh: the node's host, unless it has another address for this
	SSH   SSH      // ssh
	Argv  []string // wrapper: what stands before every command
	Pod   Pod      // kubernetes
	Files string   // manual: the node's folder on this machine, which a person fills
}

// SSH is a login on another machine. What is zero comes from the user's
// ssh_config, else from ssh's own defaults.
type SSH struct {
	User           string
	Port           int
	KeyFile        string
	Passphrase     *SecretSource
	KnownHosts     string
	Config         string   // the ssh_config to read in place of ~/.ssh/config
	Jump           string   // [user@]host[:port], several with commas
	Become         []string // before every command and file access, such as [sudo, -n]
	MaxConnections int      // per host
}

// rawAccess names the keys of every kind; which kind has which is judged.
type rawAccess struct {
	Kind           text      `yaml:"kind"`
	Address        text      `yaml:"address"`
	User           text      `yaml:"user"`
	Port           text      `yaml:"port"`
	KeyFile        text      `yaml:"key_file"`
	Passphrase     rawSecret `yaml:"passphrase"`
	KnownHosts     text      `yaml:"known_hosts"`
	Config         text      `yaml:"config"`
	Jump           text      `yaml:"jump"`
	Become         texts     `yaml:"become"`
	MaxConnections text      `yaml:"max_connections"`
	Argv           texts     `yaml:"argv"`
	Files          text      `yaml:"files"`
	Namespace      text      `yaml:"namespace"`
	Pod            text      `yaml:"pod"`
	Container      text      `yaml:"container"`
	Context        text      `yaml:"context"`
	Kubeconfig     text      `yaml:"kubeconfig"`
}

// given says which keys besides kind are there.
func (r *rawAccess) given() map[string]bool {
	return map[string]bool{"address": r.Address.set, "user": r.User.set, "port": r.Port.set, "key_file": r.KeyFile.set, "passphrase": r.Passphrase.set,
		"known_hosts": r.KnownHosts.set, "config": r.Config.set, "jump": r.Jump.set, "become": r.Become.set,
		"max_connections": r.MaxConnections.set, "argv": r.Argv.set, "files": r.Files.set,
		"namespace": r.Namespace.set, "pod": r.Pod.set, "container": r.Container.set, "context": r.Context.set, "kubeconfig": r.Kubeconfig.set}
}

// over is the access with what it leaves out taken from the defaults.
func (r rawAccess) over(common rawAccess) rawAccess {
	for _, f := range []struct{ own, common *text }{{&r.Kind, &common.Kind}, {&r.Address, &common.Address}, {&r.User, &common.User}, {&r.Port, &common.Port},
		{&r.KeyFile, &common.KeyFile}, {&r.KnownHosts, &common.KnownHosts}, {&r.Config, &common.Config}, {&r.Jump, &common.Jump},
		{&r.MaxConnections, &common.MaxConnections}, {&r.Files, &common.Files},
		{&r.Namespace, &common.Namespace}, {&r.Pod, &common.Pod}, {&r.Container, &common.Container}, {&r.Context, &common.Context}, {&r.Kubeconfig, &common.Kubeconfig}} {
		if !f.own.set {
			*f.own = *f.common
		}
	}
	if !r.Passphrase.set {
		r.Passphrase = common.Passphrase
	}
	if !r.Become.set {
		r.Become = common.Become
	}
	if !r.Argv.set {
		r.Argv = common.Argv
	}
	return r
}

// access reads the way to a node: its own keys over those of the defaults, unless
// it is of another kind.
func (c *checker) access(s source, n *Node) {
	own, common := s.own.Access, s.common.Access
	r := accessReader{c: c, ownAt: s.nodeAt + ".access", commonAt: s.defaultsAt + ".access", in: filler{c: c, node: n, nodeAt: s.nodeAt}}
	switch {
	case own == nil && common == nil:
		c.addMissing(r.ownAt, "specify how to access the node, such as {kind: %s}", Local)
		return
	case own == nil:
		r.raw = *common
	case common == nil || own.Kind.set && !strings.EqualFold(own.Kind.value, common.Kind.value):
		r.raw, r.own, r.commonAt = *own, own.given(), r.ownAt
	default:
		r.raw, r.own = own.over(*common), own.given()
	}
	kindAt := r.commonAt + ".kind"
	if own != nil && own.Kind.set {
		kindAt = r.ownAt + ".kind"
	}
	if kind := folded(r.raw.Kind.value); kind == "kubectl" || kind == "k8s" {
		c.add(kindAt, "%q is not an access kind: write %s", r.raw.Kind.value, Kubernetes)
		return
	}
	if argv := intoContainer[folded(r.raw.Kind.value)]; argv != "" {
		c.add(kindAt, "%q is a program, not an access kind: write {kind: wrapper, argv: %s}", r.raw.Kind.value, argv)
		return
	}
	if _, ok := c.required(kindAt, r.raw.Kind, AccessKindList()); !ok || !c.word(kindAt, r.raw.Kind, Kinds(), &n.Access.Kind) {
		return
	}
	w := n.Access.way()
	for key, given := range r.raw.given() {
		if given && !slices.Contains(w.keys, key) {
			c.add(r.at(key), "this key is not valid for %s access", w.kind)
		}
	}
	if w.read != nil {
		w.read(r, &n.Access)
	}
}

// intoContainer are the commands that lead into containers, by the words that people
// have for a kind.
var intoContainer = map[string]string{
	"docker": `[docker, exec, -i, "NAME-{id}"]`, "container": `[docker, exec, -i, "NAME-{id}"]`, "podman": `[podman, exec, -i, "NAME-{id}"]`,
}

// accessReader reads the keys that a kind has besides kind.
type accessReader struct {
	c        *checker
	raw      rawAccess
	own      map[string]bool // keys that the node says itself
	ownAt    string
	commonAt string
	in       filler
}

// at is where a key stands, or belongs.
func (r accessReader) at(key string) string {
	if r.own[key] {
		return r.ownAt + "." + key
	}
	return r.commonAt + "." + key
}

func (r accessReader) wrapper(to *Access) {
	if !r.raw.Argv.set {
		r.c.addMissing(r.at("argv"), "the prefix of every command, such as [kubectl, exec, -i, kafka-0, --]")
		return
	}
	to.Argv = r.c.argv(r.at("argv"), r.raw.Argv, r.in)
}

func (r accessReader) manual(to *Access) {
	at := r.at("files")
	v, ok := r.c.required(at, r.raw.Files, "the directory on this host into which an operator copies the node's files")
	if !ok {
		return
	}
	// Each node has a folder of its own, or two would be taken for one.
	to.Files = r.c.here(at, r.in.fill(at, v))
	if !strings.Contains(v, "{id}") && !r.own["files"] {
		to.Files = filepath.Join(to.Files, r.in.fill(at, "{id}"))
	}
}

func (r accessReader) ssh(to *Access) {
	to.SSH = r.login()
	to.Host = r.in.node.Host
	v, ok := r.c.scalar(r.at("address"), r.raw.Address)
	if !ok {
		return
	}
	var port int
	if to.Host, port = r.address(r.in.fill(r.at("address"), v)); port == 0 {
		return
	}
	if r.raw.Port.set && r.own["port"] == r.own["address"] {
		r.c.add(r.at("address"), "%q includes a port, and `port` is also set: specify only one", v)
	}
	if !r.own["port"] { // a node's own port counts before the one in the defaults' address
		to.SSH.Port = port
	}
}

// address is where sshd listens, which need not be what Kafka advertises.
func (r accessReader) address(v string) (host string, port int) {
	if ValidHost(v) {
		return v, 0
	}
	host, digits, err := net.SplitHostPort(v)
	if err == nil && ValidHost(host) && validPort(digits) {
		port, _ = strconv.Atoi(digits)
		return host, port
	}
	if user, rest, ok := strings.Cut(v, "@"); ok {
		r.c.add(r.at("address"), "%q includes a user: write user: %s, and %s here", v, user, rest)
	} else {
		r.c.add(r.at("address"), "%q is not a valid SSH address: write host or host:port", v)
	}
	return v, 0
}

// login is how ssh logs in, wherever that is.
func (r accessReader) login() SSH {
	c, raw, in := r.c, r.raw, r.in
	out := SSH{MaxConnections: 2}
	if v, ok := c.scalar(r.at("user"), raw.User); ok {
		if v == "" || strings.HasPrefix(v, "-") || strings.Trim(v, "@") != v || strings.ContainsAny(v, " :/\x00\r\n") {
			c.add(r.at("user"), "%q is not a valid user name", v)
		}
		out.User = v
	}
	c.number(r.at("port"), raw.Port, 1, 65535, &out.Port)
	c.number(r.at("max_connections"), raw.MaxConnections, 1, 64, &out.MaxConnections)
	out.Passphrase = c.secret(r.at("passphrase"), raw.Passphrase)
	for _, f := range []struct {
		key string
		raw text
		to  *string
	}{{"key_file", raw.KeyFile, &out.KeyFile}, {"known_hosts", raw.KnownHosts, &out.KnownHosts}, {"config", raw.Config, &out.Config}} {
		if v, ok := c.scalar(r.at(f.key), f.raw); ok {
			*f.to = c.here(r.at(f.key), in.fill(r.at(f.key), v))
		}
	}
	if v, ok := c.scalar(r.at("jump"), raw.Jump); ok {
		if v == "" || strings.HasPrefix(v, "-") || strings.ContainsAny(v, " /\x00\r\n") {
			c.add(r.at("jump"), "%q is not [user@]host[:port]", v)
		}
		out.Jump = v
	}
	switch one := raw.Become.one; {
	case one != nil && yes(one.value): // as in Ansible
		out.Become = []string{"sudo", "-n"}
	case raw.Become.set && (one == nil || !no(one.value)):
		out.Become = c.argv(r.at("become"), raw.Become, in)
	}
	return out
}
