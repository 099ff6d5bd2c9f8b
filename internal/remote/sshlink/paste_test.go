package sshlink

import (
	"crypto/ed25519"
	"testing"

	"golang.org/x/crypto/ssh"
	"golang.org/x/crypto/ssh/knownhosts"

	"migrator/test/pastetest"
)

func TestHostKeyError_IsSafeToPaste(t *testing.T) {
	key, err := ssh.NewPublicKey(make(ed25519.PublicKey, ed25519.PublicKeySize))
	if err != nil {
		t.Fatal(err)
	}
	pastetest.Check(t, "ssh-keygen -R", func(v string) string {
		h := hostKeys{login: login{host: "b1", port: "22", knownHosts: []string{v}}}
		return h.refusal(key, []knownhosts.KnownKey{{Key: key, Filename: v}}).Error()
	})
}
