package sshlink

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"slices"
	"strings"

	"github.com/skeema/knownhosts"
	"golang.org/x/crypto/ssh"
	xknownhosts "golang.org/x/crypto/ssh/knownhosts"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/limit"
)

// HostKeyError is a host that could not prove to be the one known. Nothing was
// sent to it. Its text tells a person what to compare.
type HostKeyError struct {
	Host    string
	Offered string // kind and fingerprint
	Known   []string
	text    string
}

func (e *HostKeyError) Error() string { return e.text }

// hostKeys judges the keys that hosts offer by known_hosts files.
type hostKeys struct {
	login login
	db    *knownhosts.HostKeyDB
	names []string // the files, for messages
}

// readHostKeys reads the files anew for each connection: who adds a key need
// not restart the service. A missing file knows no host.
func readHostKeys(l login) (hostKeys, error) {
	h := hostKeys{login: l, names: l.knownHosts}
	var there []string
	for _, f := range slices.Concat(l.knownHosts, l.globalHosts) {
		if f == "none" {
			continue
		}
		switch err := limit.SSHFile.CheckFile(f); {
		case err == nil:
			there = append(there, f)
		case !errors.Is(err, fs.ErrNotExist):
			return h, fmt.Errorf("known_hosts: %w", err)
		}
	}
	var err error
	h.db, err = knownhosts.NewDB(there...)
	if err != nil {
		return h, fmt.Errorf("known_hosts: %w%s", err, encodingHint(there))
	}
	return h, nil
}

// algorithms asks the host for a key of a kind that is known, else one with
// several keys offers another one and looks changed. The other kinds come last,
// so that a host that was set up anew with one of them shows its key. Who trusts
// an authority takes its certificates for keys of any kind.
func (h hostKeys) algorithms() []string {
	var certified, plain []string
	others := ssh.SupportedAlgorithms().HostKeys
	isCertificate := func(kind string) bool { return strings.Contains(kind, "-cert-") }
	if len(h.authorities()) > 0 {
		certified = slices.DeleteFunc(slices.Clone(others), func(kind string) bool { return !isCertificate(kind) })
	}
	for _, name := range h.lookups() {
		for _, kind := range h.db.HostKeyAlgorithms(name) {
			if !isCertificate(kind) {
				plain = append(plain, kind)
			}
		}
	}
	for _, kind := range others {
		if !isCertificate(kind) && !slices.Contains(plain, kind) {
			plain = append(plain, kind)
		}
	}
	return append(certified, plain...)
}

// authorities are the fingerprints of those that may vouch for the host.
func (h hostKeys) authorities() []string {
	var out []string
	for _, name := range h.lookups() {
		for _, k := range h.db.HostKeys(name) {
			if k.Cert {
				out = append(out, ssh.FingerprintSHA256(k.PublicKey))
			}
		}
	}
	return out
}

// lookups are the names that known_hosts may have the host under. As for ssh, a
// line without a port will do for a host that listens on another one, and ssh
// writes names in small letters.
func (h hostKeys) lookups() []string {
	names := []string{h.login.known(), strings.ToLower(h.login.known())}
	if h.login.alias == "" {
		bare := net.JoinHostPort(h.login.host, "22")
		names = append(names, bare, strings.ToLower(bare))
	}
	return names
}

// check is the ssh.HostKeyCallback.
func (h hostKeys) check(_ string, remote net.Addr, key ssh.PublicKey) error {
	if _, _, err := net.SplitHostPort(remote.String()); err != nil {
		remote = &net.TCPAddr{IP: net.IPv4zero} // behind a jump host there is no address of its own
	}
	var err error
	for i, name := range h.lookups() {
		again := h.db.HostKeyCallback()(name, remote, key)
		if i == 0 || again == nil {
			err = again
		}
		if err == nil || knownhosts.IsHostKeyChanged(err) {
			break
		}
	}
	var unknown *xknownhosts.KeyError
	var revoked *xknownhosts.RevokedError
	switch {
	case err == nil:
		return nil
	case errors.As(err, &revoked):
		return &HostKeyError{Host: h.login.known(), Offered: shown(key), text: fmt.Sprintf(
			"the host offers the key %s, which %s:%d marks as revoked, so it may be compromised. No command was sent. Generate a new host key",
			shown(key), revoked.Revoked.Filename, revoked.Revoked.Line)}
	case errors.As(err, &unknown):
		// An authority's key is none that the host has changed.
		known := h.authorities()
		return h.refusal(key, slices.DeleteFunc(unknown.Want, func(k xknownhosts.KnownKey) bool {
			return slices.Contains(known, ssh.FingerprintSHA256(k.Key))
		}))
	default:
		return &HostKeyError{Host: h.login.known(), Offered: shown(key), text: fmt.Sprintf("the host offers the key %s, which was rejected: %v", shown(key), err)}
	}
}

// refusal says what was offered, what is known, and how to find out which is right.
func (h hostKeys) refusal(key ssh.PublicKey, want []xknownhosts.KnownKey) error {
	e := &HostKeyError{Host: h.login.known(), Offered: shown(key)}
	for _, w := range want {
		e.Known = append(e.Known, fmt.Sprintf("%s:%d has %s", w.Filename, w.Line, shown(w.Key)))
	}
	compare := fmt.Sprintf("Compare it with the output of %s on the host's console. Only if they match, run: ", cmdline.New("ssh-keygen -lf /etc/ssh/ssh_host_%v_key.pub", short(key.Type())))
	if len(want) == 0 {
		e.text = fmt.Sprintf("the SSH host key is unknown: the host offers %s, and %s has no entry for %s%s. %s%s", e.Offered, strings.Join(h.names, ", "), h.name(), encodingHint(h.names), compare, h.scan(key))
		return e
	}
	e.text = fmt.Sprintf("the SSH host key has changed: the host offers %s, but %s. No command was sent. The host was reinstalled, or a different host is responding. %s%s; %s",
		e.Offered, strings.Join(e.Known, ", "), compare, cmdline.New("ssh-keygen -R '%v' -f %v", h.name(), want[0].Filename), h.scan(key))
	return e
}

// scan is the command that fetches a host's key into known_hosts, under the name
// that it is looked for.
func (h hostKeys) scan(key ssh.PublicKey) string {
	line := cmdline.New("ssh-keyscan -t %v -p %v -- %v", short(key.Type()), h.login.port, h.login.host)
	if h.login.jump != nil {
		line = cmdline.New("ssh -- %v", h.login.jump.Host).Args(line.Words()...)
	}
	if h.login.alias != "" {
		replacement := strings.NewReplacer(`\`, `\\`, "/", `\/`, "&", `\&`).Replace(h.login.alias)
		line = line.With("| sed %v", "s/^[^# ][^ ]*/"+replacement+"/")
	}
	for _, f := range h.login.knownHosts {
		if f != "none" && f != os.DevNull {
			return line.With(">> %v", f).String()
		}
	}
	return line.String() + " >> FILE, and set access.known_hosts to that file, because ssh_config specifies " + os.DevNull + ", which stores nothing"
}

// name is how known_hosts writes the host.
func (h hostKeys) name() string { return knownhosts.Normalize(h.login.known()) }

func shown(key ssh.PublicKey) string { return key.Type() + " " + ssh.FingerprintSHA256(key) }

// short is the kind as ssh-keyscan -t and the file names of host keys say it.
func short(keyType string) string {
	switch {
	case strings.HasPrefix(keyType, "ecdsa"):
		return "ecdsa"
	case keyType == ssh.KeyAlgoRSA:
		return "rsa"
	default:
		return strings.TrimPrefix(keyType, "ssh-")
	}
}
