package sshlink

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"slices"
	"strings"
	"time"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/agent"

	"migrator/internal/config/secrets"
)

// AuthError is a host that does not let the user in, a key that cannot be used,
// or an ssh_config that is not understood. Trying again changes nothing until a person did something.
type AuthError struct{ text string }

func (e *AuthError) Error() string { return e.text }

// identities are the keys to offer, in order, and what to say of them.
type identities struct {
	signers []ssh.Signer
	notes   []string // one a key: what it is, and what is the matter with it
}

// loadIdentities reads key files and asks the agent. A key file that
// migrations.yaml names is offered alone, as with IdentitiesOnly of ssh_config: a
// server counts each key it does not know as a failure.
func loadIdentities(ctx context.Context, l login) (identities, func(), error) {
	var ids identities
	inAgent, done, agentErr := agentSigners(ctx, l.agent)
	for _, path := range l.keys {
		err := ids.addFile(ctx, l, path, inAgent)
		switch {
		case err == nil:
		case l.way.KeyFile != "" && !l.way.lent:
			done()
			return ids, nil, &AuthError{text: err.Error()}
		case l.keysGiven || !errors.Is(err, fs.ErrNotExist):
			ids.notes = append(ids.notes, err.Error())
		}
	}
	if !l.keysOnly {
		for _, s := range inAgent {
			ids.add(s, "agent key")
		}
	}
	if agentErr != nil && l.way.KeyFile == "" {
		ids.notes = append(ids.notes, agentErr.Error())
	}
	ids.certify(l.certificates, inAgent)
	if len(ids.signers) == 0 {
		done()
		return ids, nil, &AuthError{text: fmt.Sprintf("no SSH key is available for %s: %s. Set key_file, or start the service with SSH_AUTH_SOCK pointing to an agent that has a key", l, ids.said())}
	}
	return ids, done, nil
}

func (ids *identities) said() string {
	if len(ids.notes) == 0 {
		return "no default key file exists, and SSH_AUTH_SOCK is not set"
	}
	return strings.Join(ids.notes, "; ")
}

func (ids *identities) add(s ssh.Signer, what string) {
	if among(ids.signers, s.PublicKey()) != nil {
		return // a server counts each offer
	}
	ids.signers = append(ids.signers, s)
	note := what + " " + ssh.FingerprintSHA256(s.PublicKey())
	if cert, ok := s.PublicKey().(*ssh.Certificate); ok {
		note = what + " certificate " + cert.KeyId
		switch now := uint64(time.Now().Unix()); {
		case cert.ValidBefore != ssh.CertTimeInfinity && now >= cert.ValidBefore:
			note += ", which expired at " + time.Unix(int64(cert.ValidBefore), 0).UTC().Format(time.RFC3339)
		case now < cert.ValidAfter:
			note += ", which is valid only from " + time.Unix(int64(cert.ValidAfter), 0).UTC().Format(time.RFC3339)
		}
	}
	ids.notes = append(ids.notes, note)
}

// addFile takes a private key, and before it the certificate beside it.
func (ids *identities) addFile(ctx context.Context, l login, path string, inAgent []ssh.Signer) error {
	signer, err := readKey(ctx, l, path, inAgent)
	if err != nil {
		return err
	}
	certified, err := readCertificate(path, signer)
	if err != nil {
		return err
	}
	if certified != nil {
		ids.add(certified, path)
	}
	ids.add(signer, path)
	return nil
}

// certify puts the certificates that ssh_config names before the keys that they
// are for. The agent may hold such a key though it is not offered by itself.
func (ids *identities) certify(paths []string, inAgent []ssh.Signer) {
	plain := *ids
	*ids = identities{}
	for _, path := range paths {
		cert, err := parseCertificate(path)
		if err != nil {
			ids.notes = append(ids.notes, err.Error())
			continue
		}
		key := among(slices.Concat(plain.signers, inAgent), cert.Key)
		if key == nil {
			ids.notes = append(ids.notes, fmt.Sprintf("certificate %s: its key is neither an IdentityFile nor in the agent", path))
			continue
		}
		if certified, err := ssh.NewCertSigner(cert, key); err == nil { // it is for this key
			ids.add(certified, path)
		}
	}
	ids.signers = append(ids.signers, plain.signers...)
	ids.notes = append(ids.notes, plain.notes...)
}

func readKey(ctx context.Context, l login, path string, inAgent []ssh.Signer) (ssh.Signer, error) {
	data, err := readText(path)
	if err != nil || strings.HasSuffix(path, ".pub") {
		if held := publicHalf(path, inAgent); held != nil {
			return held, nil
		}
	}
	if err != nil {
		return nil, fmt.Errorf("key %w", err)
	}
	signer, err := ssh.ParsePrivateKey(data)
	var locked *ssh.PassphraseMissingError
	if !errors.As(err, &locked) {
		if err != nil {
			return nil, noKey(path, data, err)
		}
		return signer, nil
	}
	if l.way.Passphrase == nil {
		if held := among(inAgent, locked.PublicKey); held != nil {
			return held, nil // ssh-add was given the passphrase
		}
		return nil, fmt.Errorf("key %s is protected by a passphrase: set access.passphrase to {file: PATH}, {env: NAME} or {command: [argv]}, or load the key into an agent", path)
	}
	passphrase, err := secrets.Read(ctx, l.way.Passphrase)
	if err != nil {
		return nil, fmt.Errorf("passphrase of key %s: %w", path, err)
	}
	if signer, err = ssh.ParsePrivateKeyWithPassphrase(data, []byte(passphrase.Reveal())); err != nil {
		return nil, fmt.Errorf("key %s: the passphrase from %s is wrong: %w", path, l.way.Passphrase, err)
	}
	return signer, nil
}

// readCertificate reads KEY-cert.pub; nil when there is none.
func readCertificate(path string, signer ssh.Signer) (ssh.Signer, error) {
	path += "-cert.pub"
	cert, err := parseCertificate(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	certified, err := ssh.NewCertSigner(cert, signer)
	if err != nil {
		return nil, fmt.Errorf("certificate %s: it does not match its key: %w", path, err)
	}
	return certified, nil
}

func parseCertificate(path string) (*ssh.Certificate, error) {
	data, err := readText(path)
	if err != nil {
		return nil, fmt.Errorf("certificate %w", err)
	}
	public, _, _, _, err := ssh.ParseAuthorizedKey(data)
	if err != nil {
		return nil, fmt.Errorf("certificate %s: %w", path, err)
	}
	cert, ok := public.(*ssh.Certificate)
	if !ok {
		return nil, fmt.Errorf("certificate %s: the file contains a plain key", path)
	}
	return cert, nil
}

// publicHalf is the agent's key whose public half is named, or lies beside a
// private one that is not there: so IdentityFile chooses among the many keys of
// an agent.
func publicHalf(path string, inAgent []ssh.Signer) ssh.Signer {
	data, err := readText(strings.TrimSuffix(path, ".pub") + ".pub")
	if err != nil {
		return nil
	}
	public, _, _, _, err := ssh.ParseAuthorizedKey(data)
	if err != nil {
		return nil
	}
	return among(inAgent, public)
}

// agentSigners are the keys that the agent holds. They sign through the agent's
// connection, which done closes.
func agentSigners(ctx context.Context, socket string) (list []ssh.Signer, done func(), err error) {
	none := func() {}
	if socket == "" {
		return nil, none, nil
	}
	var d net.Dialer
	conn, err := d.DialContext(ctx, "unix", socket)
	if err != nil {
		return nil, none, fmt.Errorf("the SSH agent at %s is unreachable: %w", socket, err)
	}
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() }) // an agent that hangs
	done = func() {
		stop()
		_ = conn.Close()
	}
	if list, err = agent.NewClient(conn).Signers(); err != nil {
		done()
		return nil, none, fmt.Errorf("the SSH agent at %s did not list its keys: %w", socket, err)
	}
	return list, done, nil
}

func among(list []ssh.Signer, key ssh.PublicKey) ssh.Signer {
	for _, s := range list {
		if key != nil && bytes.Equal(s.PublicKey().Marshal(), key.Marshal()) {
			return s
		}
	}
	return nil
}
