package secrets

import (
	"crypto/sha256"
	"sync"

	"migrator/internal/base/limit"
	"migrator/internal/config"
	"migrator/internal/configgen"
)

// maxDigests bounds the cache that keeps each poll from scanning the same files.
const maxDigests = 1 << 16

// given are the secrets that this process has read, to be covered wherever they
// come back, such as in the output of a command that prints its arguments.
var given struct {
	sync.RWMutex
	values configgen.Secrets
	files  map[[sha256.Size]byte]bool
}

func remember(s config.Secret) {
	given.Lock()
	defer given.Unlock()
	given.values.Add(s.Reveal())
	given.values.AddConfig("", s.Reveal()) // the password within a JAAS entry or a URL
}

// Learn makes Redact hide the secrets in a node's file.
func Learn(file []byte) {
	digest := sha256.Sum256(file)
	given.Lock()
	defer given.Unlock()
	if given.files[digest] || limit.KnownSecrets.Check(given.values.Size()) != nil {
		return
	}
	if given.files == nil || len(given.files) >= maxDigests {
		given.files = map[[sha256.Size]byte]bool{}
	}
	given.files[digest] = true
	given.values.AddFile(file)
}

// Redact covers secrets in text from outside: those that were read by this
// process, and lines that look as if they held one. Never parse its result.
func Redact(text string) string {
	given.RLock()
	text = given.values.Hide(text)
	given.RUnlock()
	return configgen.RedactText(text)
}
