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

// NewToken makes a random token for a person, and the hash that the users' file keeps.
// The name is percent-encoded, so that the token is safe in a header and a shell.
func NewToken(name string) (token config.Secret, hash string, err error) {
	secret := rand.Text() // 130 bits: no list of words finds it
	h, err := bcrypt.GenerateFromPassword([]byte(secret), bcrypt.DefaultCost)
	if err != nil {
		return token, "", fmt.Errorf("hash the token: %w", err)
	}
	return config.NewSecret(url.PathEscape(name) + "." + secret), string(h), nil
}

// Users is who is known by name.
type Users struct {
	users map[string]config.User
	// one: a flood of wrong tokens takes no more than one core from the loops.
	one sync.Mutex
}

// NewUsers takes the users' file as it was read.
func NewUsers(users []config.User) *Users {
	r := &Users{users: map[string]config.User{}}
	for _, u := range users {
		r.users[u.Name] = u
	}
	return r
}

// Any says whether anybody is.
func (r *Users) Any() bool { return len(r.users) > 0 }

// dummyHash is compared for a name that does not exist, so that the time of an
// answer does not tell which names do.
const dummyHash = "$2a$10$ja6oM0GHU12gFud044xgy.a9zsj6k2r.Jl/fuMHWnND1eIUKncoG2"

// Authenticate answers whose token this is. It takes a good part of a tenth of a second.
func (r *Users) Authenticate(token string) (config.User, bool) {
	at := max(strings.LastIndex(token, "."), 0)
	name, _ := url.PathUnescape(token[:at]) // empty on error, which matches no user
	user, ok := r.users[name]
	hash := user.Hash
	if !ok {
		hash = dummyHash
	}
	r.one.Lock()
	defer r.one.Unlock()
	same := bcrypt.CompareHashAndPassword([]byte(hash), []byte(strings.TrimPrefix(token[at:], "."))) == nil
	return user, ok && same
}
