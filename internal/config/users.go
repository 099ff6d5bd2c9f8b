package config

import (
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// Role determines a user's permissions in the service.
type Role string

const (
	Viewer   Role = "viewer"   // read-only access
	Operator Role = "operator" // everything except approving finalize or a revert
	Approver Role = "approver" // everything
)

// Roles returns all roles, from least to most privileged.
func Roles() []Role { return []Role{Viewer, Operator, Approver} }

// User is an account with an individual token for the service.
type User struct {
	Name string
	Role Role
	Hash string // bcrypt hash of the token
}

// Service is the service section of migrations.yaml.
type Service struct {
	Users string // path of the users file; empty: no individual tokens
	URL   string // external URL of the dashboard
	Login *Login // nil: OpenID Connect login is disabled

	// TrustedProxies may report the client's address in X-Forwarded-For.
	TrustedProxies []netip.Prefix
	// MaxRolling is how many clusters may restart nodes at once; 0 is no limit.
	MaxRolling int
}

// IdentifiesUsers reports whether the service can distinguish individual users.
func (s Service) IdentifiesUsers() bool { return s.Users != "" || s.Login != nil }

type rawService struct {
	Users text               `yaml:"users"`
	URL   text               `yaml:"url"`
	Login *rawDashboardLogin `yaml:"login"`

	TrustedProxies texts `yaml:"trusted_proxies"`
	MaxRolling     text  `yaml:"max_rolling"`
}

type rawUser struct {
	Name text `yaml:"name"`
	Role text `yaml:"role"`
	Hash text `yaml:"hash"`
}

var (
	userPattern = regexp.MustCompile(`^[\pL\p{Nd}]( ?[\pL\pM\p{Nd}._@+'#-])*$`)
	// A cost above 14 takes seconds for each comparison.
	hashPattern = regexp.MustCompile(`^\$2[aby]\$(0[4-9]|1[0-4])\$[./A-Za-z0-9]{53}$`)
)

// reservedUserNames are the journal's actor names for actions without an individual user.
var reservedUserNames = []string{"migrator", "configuration", "rehearsal", ServiceTokenUser}

// UserNameRule describes a valid user name for error messages.
const UserNameRule = "use up to 120 bytes of letters, digits, single spaces and . _ @ + - ' #, starting with a letter or digit; the service's own names are reserved"

const maxUserName = 120

// ValidUser reports whether name is a valid user name.
func ValidUser(name string) bool {
	invisible := func(r rune) bool {
		return unicode.In(r, unicode.Other_Default_Ignorable_Code_Point, unicode.Variation_Selector)
	}
	return len(name) <= maxUserName && userPattern.MatchString(name) && !strings.ContainsFunc(name, invisible) && !slices.Contains(reservedUserNames, name)
}

// NormalizeUser gives a name one spelling, so that a user does not count as two
// approvers: ü can be one code point or two, and an apostrophe straight or curly.
func NormalizeUser(name string) string {
	return strings.ReplaceAll(norm.NFC.String(name), "’", "'")
}

func (c *checker) service(at string, raw rawService) Service {
	var s Service
	if raw.Users.not != "" {
		c.add(at+".users", "users are listed in a separate file: write its path here, such as /etc/migrator/users.yaml")
	} else if v, ok := c.scalar(at+".users", raw.Users); ok {
		s.Users = c.here(at+".users", v)
	}
	if raw.URL.set || raw.Login != nil {
		s.URL = c.serviceURL(at+".url", raw.URL)
	}
	s.TrustedProxies = c.trustedProxies(at+".trusted_proxies", raw.TrustedProxies)
	c.number(at+".max_rolling", raw.MaxRolling, 1, 1000, &s.MaxRolling)
	if raw.Login != nil {
		s.Login = c.login(at+".login", *raw.Login)
	}
	return s
}

// LoadUsers reads the `service.users` file. It returns validation errors as *Problems, which never
// include a hash.
func LoadUsers(path string) ([]User, error) {
	data, err := readBounded(path)
	if err != nil {
		return nil, err
	}
	users, c := parseUsers(data)
	return users, c.verdict(path)
}

func parseUsers(data []byte) ([]User, *checker) {
	var raw []rawUser
	c := decode(data, &raw, "the file is empty: it needs a list of {name, role, hash}; `migrator service token NAME --role ROLE` generates an entry")
	if c.doc == nil {
		return nil, c
	}
	var out []User
	for i, r := range raw {
		at := fmt.Sprintf("[%d]", i)
		var u User
		u.Name, _ = c.required(at+".name", r.Name, "the user's name in the journal")
		u.Name = NormalizeUser(u.Name)
		if u.Name != "" && !ValidUser(u.Name) {
			c.add(at+".name", "%q: %s", u.Name, UserNameRule)
		}
		if slices.ContainsFunc(out, func(other User) bool { return strings.EqualFold(other.Name, u.Name) }) {
			c.add(at+".name", "%s is listed twice", u.Name)
		}
		if _, ok := c.required(at+".role", r.Role, "viewer, operator or approver"); ok {
			u.Role = c.parseRole(at+".role", r.Role)
		}
		u.Hash, _ = c.required(at+".hash", r.Hash, "the hash of the user's token, from `migrator service token`")
		if u.Hash != "" && !hashPattern.MatchString(u.Hash) {
			c.add(at+".hash", "not a bcrypt hash: `migrator service token` generates one")
		}
		out = append(out, u)
	}
	return out, c
}

// parseRole returns the role in t, or "" if it is missing or invalid.
func (c *checker) parseRole(at string, t text) Role {
	var words []string
	for _, r := range Roles() {
		words = append(words, string(r))
	}
	var v string
	c.word(at, t, words, &v)
	return Role(v)
}

// ByWhom returns f with the approvers' names added to each migration. It fails if a migration
// requires two approvals and there are too few approvers.
func (f File) ByWhom(users []User) (File, error) {
	names := Grants{Users: users}.Approvers()
	f.Migrations = slices.Clone(f.Migrations)
	for i := range f.Migrations {
		m := &f.Migrations[i]
		if f.Service.Login != nil {
			continue // the identity provider may have more approvers
		}
		m.Approvers = names
		if m.Approvals > len(names) && m.Approvals > 1 {
			return f, fmt.Errorf("migration %s requires two approvers (approvals: 2), but %s lists %d with the role approver: add an approver, or remove approvals: 2", m.Name, f.Service.Users, len(names))
		}
	}
	return f, nil
}
