// Package sshlink keeps authenticated ssh connections to hosts, shares them
// among all who ask, and runs command lines on them. It trusts no host key that
// known_hosts does not have, and it never asks a person anything.
package sshlink

import (
	"cmp"
	"fmt"
	"net"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/base/homedir"
	"migrator/internal/config"
)

// Way is a login as migrations.yaml has it; ssh_config fills in the rest each
// time a connection is made.
type Way struct {
	Host string
	config.SSH
	// lent says that this is a jump host of a node: key file and known_hosts are
	// the node's, and count beside those that ssh_config has for the jump host.
	lent bool
}

// login is a Way with everything filled in.
type login struct {
	way          Way
	user         string
	host         string // to connect to
	port         string
	alias        string // HostKeyAlias
	keys         []string
	keysGiven    bool // by migrations.yaml or ssh_config, not the usual names
	keysOnly     bool // no others of the agent
	certificates []string
	agent        string   // socket of the agent to ask; empty: none
	knownHosts   []string // the user's files, which new hosts are added to
	globalHosts  []string
	jump         *Way // the last one before the host
}

func (l login) address() string { return net.JoinHostPort(l.host, l.port) }

// known is the name that known_hosts has it under. An alias stands there without
// the port, whatever that is.
func (l login) known() string {
	if l.alias != "" {
		return net.JoinHostPort(l.alias, "22")
	}
	return l.address()
}

// String is user@host:port, for messages.
func (l login) String() string { return l.user + "@" + l.address() }

// resolve fills a way in from its ssh_config, then from ssh's own defaults.
func resolve(w Way) (login, error) {
	me, err := user.Current()
	if err != nil {
		return login{}, fmt.Errorf("determine the service's user, which is the default SSH user: %w", err)
	}
	settings, err := readConfig(w, me.Username)
	if err != nil {
		return login{}, err
	}
	if c := settings.get("ProxyCommand"); c != "" && c != "none" && w.Jump == "" {
		return login{}, fmt.Errorf("%s: ProxyCommand is not supported: use ProxyJump there, or jump in migrations.yaml", settings.path)
	}
	l := login{way: w, host: settings.hostName(), port: cmp.Or(settings.get("Port"), "22"), alias: settings.get("HostKeyAlias")}
	if w.Port != 0 {
		l.port = strconv.Itoa(w.Port)
	}
	l.user = cmp.Or(settings.get("User"), me.Username) // the way's own comes first there
	l.fillFiles(settings)
	l.agent = l.agentSocket(settings.get("IdentityAgent"))
	l.jump, err = jumpHost(w, cmp.Or(w.Jump, settings.get("ProxyJump")))
	return l, err
}

func (l *login) fillFiles(s settings) {
	if l.way.KeyFile == "" || l.way.lent {
		l.keys = s.all("IdentityFile")
	}
	if l.way.KeyFile != "" {
		l.keys = append(l.keys, l.way.KeyFile)
	}
	l.keysGiven = len(l.keys) > 0
	if !l.keysGiven {
		l.keys = []string{"~/.ssh/id_ed25519", "~/.ssh/id_ecdsa", "~/.ssh/id_rsa"}
	}
	l.keysOnly = l.way.KeyFile != "" || strings.EqualFold(s.get("IdentitiesOnly"), "yes")
	l.certificates = s.all("CertificateFile")
	if l.way.KnownHosts == "" || l.way.lent {
		l.knownHosts = s.list("UserKnownHostsFile")
	}
	if l.way.KnownHosts != "" {
		l.knownHosts = append(slices.Clone(l.knownHosts), l.way.KnownHosts)
	}
	if len(l.knownHosts) == 0 {
		l.knownHosts = []string{"~/.ssh/known_hosts"}
	}
	if l.globalHosts = s.list("GlobalKnownHostsFile"); len(l.globalHosts) == 0 {
		l.globalHosts = []string{"/etc/ssh/ssh_known_hosts", "/etc/ssh/ssh_known_hosts2"}
	}
	for _, list := range []*[]string{&l.keys, &l.certificates, &l.knownHosts, &l.globalHosts} {
		*list = slices.Clone(*list)
		for i, path := range *list {
			(*list)[i] = l.expand(path)
		}
	}
}

// agentSocket reads ssh_config's IdentityAgent: a path, the name of a variable
// behind a dollar sign, SSH_AUTH_SOCK as by default, or none.
func (l *login) agentSocket(said string) string {
	switch {
	case said == "" || said == "SSH_AUTH_SOCK":
		return os.Getenv("SSH_AUTH_SOCK")
	case strings.EqualFold(said, "none"):
		return ""
	case strings.HasPrefix(said, "$"):
		return os.Getenv(strings.Trim(said[1:], "{}"))
	}
	return l.expand(said)
}

// expand replaces what ssh_config(5) allows in paths.
func (l *login) expand(path string) string {
	dir, err := homedir.Dir()
	if err != nil {
		dir = "/"
	}
	if rest, ok := strings.CutPrefix(path, "~/"); ok {
		path = filepath.Join(dir, rest)
	}
	return strings.NewReplacer("%%", "%", "%d", dir, "%h", l.host, "%n", l.way.Host, "%p", l.port, "%r", l.user).Replace(path)
}

// jumpHost reads [user@]host[:port], several with commas, and gives the last one.
// Those before it are its own jump; the first one's is what its section of
// ssh_config says, as for any other host.
func jumpHost(w Way, list string) (*Way, error) {
	before, text, several := cutLast(list, ",")
	text = strings.TrimPrefix(strings.TrimSpace(text), "ssh://")
	if text == "" && !several || strings.EqualFold(text, "none") {
		return nil, nil
	}
	j := &Way{lent: true, SSH: config.SSH{KeyFile: w.KeyFile, Passphrase: w.Passphrase, KnownHosts: w.KnownHosts, Config: w.Config, MaxConnections: w.MaxConnections, Jump: before}}
	if at := strings.LastIndexByte(text, '@'); at >= 0 {
		j.User, text = text[:at], text[at+1:]
	}
	j.Host = strings.Trim(text, "[]")
	if host, port, err := net.SplitHostPort(text); err == nil {
		n, err := strconv.Atoi(port)
		if err != nil || n < 1 || n > 65535 {
			return nil, fmt.Errorf("jump host %q: the port must be a number from 1 to 65535", text)
		}
		j.Host, j.Port = host, n
	}
	if j.Host == "" {
		return nil, fmt.Errorf("jump host %q: expected [user@]host[:port]", list)
	}
	if w.lent && w.Jump == "" && j.Host == w.Host && (j.Port == 0 || j.Port == w.Port) {
		return nil, nil // a line for all hosts, which the jump host itself is one of
	}
	return j, nil
}

// cutLast cuts at the last separator; without one all is the last part.
func cutLast(text, separator string) (before, last string, found bool) {
	if i := strings.LastIndex(text, separator); i >= 0 {
		return text[:i], text[i+len(separator):], true
	}
	return "", text, false
}

// maxJumps is how many jump hosts there may be one behind the other.
const maxJumps = 8

// endless says that the jump hosts of a login lead in a circle, where each would
// wait for the next for ever.
func endless(l login) error {
	first := l
	for range maxJumps {
		if l.jump == nil {
			return nil
		}
		next, err := resolve(*l.jump)
		if err != nil {
			return err
		}
		l = next
	}
	return fmt.Errorf("the jump hosts form a loop, or there are more than %d: check ProxyJump for %s in ssh_config", maxJumps, first.jump.Host)
}
