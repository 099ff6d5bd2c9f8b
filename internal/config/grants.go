package config

import (
	"crypto/sha256"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// ServiceTokenUser is the journal's name for the service's own token if users have individual ones.
const ServiceTokenUser = "MIGRATOR_TOKEN"

// Grants are the credentials that a reload can revoke.
type Grants struct {
	Users []User
	Login *Login
	// Required keeps authentication on after the last user has been revoked.
	Required bool
}

// Includes reports whether r has all permissions of other.
func (r Role) Includes(other Role) bool {
	return slices.Index(Roles(), r) >= slices.Index(Roles(), other)
}

func lowerRole(a, b Role) Role {
	if a.Includes(b) {
		return b
	}
	return a
}

// Grant identifies the user's token in the journal. It cannot be used to test guesses,
// because it does not reveal the salt of the hash.
func (u User) Grant() string { return grantID(u.Name, u.Hash) }

// Grant identifies the rules that give a role to the provider's users.
func (l Login) Grant(role Role) string {
	var values []string
	for _, r := range l.Roles {
		if r.Role == role {
			values = append(values, r.Value)
		}
	}
	slices.Sort(values)
	return grantID(append(values, l.identity(), string(role))...)
}

// identity covers the settings that give names and claim values their meaning.
func (l Login) identity() string { return grantID(l.Issuer, l.ClientID, l.Name, l.Claim) }

func grantID(parts ...string) string {
	return fmt.Sprintf("%.8x", sha256.Sum256(fmt.Appendf(nil, "%q", parts)))
}

// LocalAccountGrant is that of an account in the service's group, which is checked when it connects.
const LocalAccountGrant = "local-account"

// Allows reports whether a grant still gives its user a role.
func (g Grants) Allows(name, grant string, role Role) bool {
	if name == ServiceTokenUser || grant == LocalAccountGrant {
		return true
	}
	for _, u := range g.Users {
		if strings.EqualFold(u.Name, name) && u.Role.Includes(role) && grant == u.Grant() {
			return true
		}
	}
	return g.Login != nil && slices.ContainsFunc(g.Login.Roles, func(r LoginRole) bool {
		return r.Role.Includes(role) && grant == g.Login.Grant(r.Role)
	})
}

// Approvers returns their names, or nil if an identity provider may have more.
func (g Grants) Approvers() (names []string) {
	for _, u := range g.Users {
		if u.Role == Approver && g.Login == nil {
			names = append(names, u.Name)
		}
	}
	return names
}

// WithRolesOf returns l with the roles of next. It has no roles if next is nil, or if its roles
// refer to another provider or claim.
func (l *Login) WithRolesOf(next *Login) *Login {
	if l == nil {
		return nil
	}
	out := *l
	if out.Roles = nil; next != nil && next.identity() == l.identity() {
		out.Roles = next.Roles
	}
	return &out
}

// NeedsRestart reports whether next differs in more than its roles.
func (l *Login) NeedsRestart(next *Login) bool { return !reflect.DeepEqual(l.WithRolesOf(next), next) }

// Within returns the part of g that listed also grants, and describes the rest.
func (g Grants) Within(listed Grants) (kept Grants, revoked []string) {
	remains := func(what string, was, now Role) bool {
		if now == "" {
			revoked = append(revoked, what)
		} else if !now.Includes(was) {
			revoked = append(revoked, fmt.Sprintf("the role %s of %s", was, what))
		}
		return now != ""
	}
	kept = Grants{Login: g.Login.WithRolesOf(nil), Required: g.Required || len(g.Users) > 0}
	for _, u := range g.Users {
		if now := listed.tokenRole(u); remains("the token of "+u.Name, u.Role, now) {
			kept.Users = append(kept.Users, User{u.Name, lowerRole(u.Role, now), u.Hash})
		}
	}
	if g.Login == nil {
		return kept, revoked
	}
	login := g.Login.WithRolesOf(listed.Login)
	for _, r := range g.Login.Roles {
		if now := login.valueRole(r.Value); remains("the logins of "+r.Value, r.Role, now) {
			kept.Login.Roles = append(kept.Login.Roles, LoginRole{r.Value, lowerRole(r.Role, now)})
		}
	}
	return kept, revoked
}

// tokenRole returns the lowest role that a user's entries give to a token. A second entry with
// another hash is a rotation in which the old line was left behind, so it revokes the token.
func (g Grants) tokenRole(user User) Role {
	role, found := Approver, false
	for _, u := range g.Users {
		if !strings.EqualFold(u.Name, user.Name) {
			continue
		}
		if u.Grant() != user.Grant() {
			return ""
		}
		role, found = lowerRole(role, u.Role), true
	}
	if !found {
		return ""
	}
	return role
}

func (l Login) valueRole(value string) (best Role) {
	for _, r := range l.Roles {
		if r.Value == value && r.Role.Includes(best) {
			best = r.Role
		}
	}
	return best
}
