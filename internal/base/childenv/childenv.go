// Package childenv keeps migrator's secrets out of the environment of the programs that it starts.
package childenv

import (
	"os"
	"slices"
	"strings"
	"sync"
)

// hidden only grows, because a variable still has its secret after a reload has dropped the reference.
var hidden sync.Map

// Hide marks a variable as a secret.
func Hide(name string) { hidden.Store(name, true) }

// Environ is os.Environ without the secrets, and without migrator's own settings, which include its token.
func Environ() []string {
	return slices.DeleteFunc(os.Environ(), func(entry string) bool {
		name, _, _ := strings.Cut(entry, "=")
		_, secret := hidden.Load(name)
		return secret || strings.HasPrefix(name, "MIGRATOR_")
	})
}
