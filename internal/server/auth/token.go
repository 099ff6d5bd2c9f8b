// Package auth authenticates users, by token or through an OpenID Connect provider
// (authorization code with PKCE, state and nonce), and checks their roles. Sessions
// are kept by httpapi.
package auth

import (
	"crypto/rand"
	"fmt"
	"net/url"
	"strings"
	"sync"

	"golang.org/x/crypto/bcrypt"

	"migrator/internal/config"
)

// NewToken generates a random token for a user, and its hash for the users file. The name is
// percent-encoded, so that the token is safe in a header and a shell.
func NewToken(name string) (token config.Secret, hash string, err error) {
	secret := rand.Text() // 130 bits, which rules out a dictionary attack
	h, err := bcrypt.GenerateFromPassword([]byte(secret), bcrypt.DefaultCost)
	if err != nil {
		return token, "", fmt.Errorf("hash the token: %w", err)
	}
	return config.NewSecret(url.PathEscape(name) + "." + secret), string(h), nil
}

// Users authenticates the entries of the users file.
type Users struct {
	users map[string]config.User
	// hashMu serializes bcrypt comparisons, so that a flood of invalid tokens takes at most one
	// core from the migration loops.
	hashMu sync.Mutex
}

// NewUsers indexes the entries of the users file by name.
func NewUsers(users []config.User) *Users {
	r := &Users{users: map[string]config.User{}}
	for _, u := range users {
		r.users[u.Name] = u
	}
	return r
}

// Any reports whether at least one user is configured.
func (r *Users) Any() bool { return len(r.users) > 0 }

// dummyHash is compared for unknown names, so that response times do not reveal which users exist.
const dummyHash = "$2a$10$ja6oM0GHU12gFud044xgy.a9zsj6k2r.Jl/fuMHWnND1eIUKncoG2"

// Authenticate returns the owner of a token. The bcrypt comparison takes tens of milliseconds.
func (r *Users) Authenticate(token string) (config.User, bool) {
	at := max(strings.LastIndex(token, "."), 0)
	name, _ := url.PathUnescape(token[:at]) // empty on error, which matches no user
	user, ok := r.users[name]
	hash := user.Hash
	if !ok {
		hash = dummyHash
	}
	r.hashMu.Lock()
	defer r.hashMu.Unlock()
	same := bcrypt.CompareHashAndPassword([]byte(hash), []byte(strings.TrimPrefix(token[at:], "."))) == nil
	return user, ok && same
}
