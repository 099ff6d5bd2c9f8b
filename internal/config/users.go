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

// Role is what a person may do in the service.
type Role string

const (
	Viewer   Role = "viewer"   // reads
	Operator Role = "operator" // everything but approvals of finalize and of a way back
	Approver Role = "approver" // everything
)

// Roles lists them all, the least first.
func Roles() []Role { return []Role{Viewer, Operator, Approver} }

// User is a person who has a token of their own for the service.
type User struct {
	Name string
	Role Role
	Hash string // of the token, by bcrypt
}

// Service is what migrations.yaml says about the service itself.
type Service struct {
	Users string // path of the file that lists who may do what; empty: nobody has a token of their own
	URL   string // under which people reach the page
	Login *Login // nil: nobody logs in there

	// TrustedProxies may report the client's address in X-Forwarded-For.
	TrustedProxies []netip.Prefix
	// MaxRolling is how many clusters may restart nodes at once; 0 is no limit.
	MaxRolling int
}

// IdentifiesUsers says whether two of them can be told apart.
func (s Service) IdentifiesUsers() bool { return s.Users != "" || s.Login != nil }

type rawService struct {
	Users text          `yaml:"users"`
	URL   text          `yaml:"url"`
	Login *rawLoginPage `yaml:"login"`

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

// reserved are names that the journal gives to what happens without a person.
var reserved = []string{"migrator", "configuration", "rehearsal", "MIGRATOR_TOKEN"}

// UserNameRule describes a valid user name for error messages.
const UserNameRule = "use up to 120 bytes of letters, digits, single spaces and . _ @ + - ' #, starting with a letter or digit; the service's own names are reserved"

const maxUserName = 120

// ValidUser says whether a person may be called so.
func ValidUser(name string) bool {
	invisible := func(r rune) bool {
		return unicode.In(r, unicode.Other_Default_Ignorable_Code_Point, unicode.Variation_Selector)
	}
	return len(name) <= maxUserName && userPattern.MatchString(name) && !strings.ContainsFunc(name, invisible) && !slices.Contains(reserved, name)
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

// LoadUsers reads the file that `service.users` names. Faults of the file come
// as *Problems, which never quote a hash.
func LoadUsers(path string) ([]User, error) {
	data, err := readBounded(path)
	if err != nil {
		return nil, err
	}
	var raw []rawUser
	c := decode(data, &raw, "the file is empty: it needs a list of {name, role, hash}; `migrator service token NAME --role ROLE` generates an entry")
	if c.doc == nil {
		return nil, c.verdict(path)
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
			u.Role = c.role(at+".role", r.Role)
		}
		u.Hash, _ = c.required(at+".hash", r.Hash, "the hash of the user's token, from `migrator service token`")
		if u.Hash != "" && !hashPattern.MatchString(u.Hash) {
			c.add(at+".hash", "not a bcrypt hash: `migrator service token` generates one")
		}
		out = append(out, u)
	}
	return out, c.verdict(path)
}

// role is empty where no known one stands.
func (c *checker) role(at string, t text) Role {
	var words []string
	for _, r := range Roles() {
		words = append(words, string(r))
	}
	var v string
	c.word(at, t, words, &v)
	return Role(v)
}

// ByWhom adds the names of those who may approve. An error names a migration that
// waits for more of them than there are.
func (f File) ByWhom(users []User) (File, error) {
	var names []string
	for _, u := range users {
		if u.Role == Approver {
			names = append(names, u.Name)
		}
	}
	f.Migrations = slices.Clone(f.Migrations)
	for i := range f.Migrations {
		m := &f.Migrations[i]
		if f.Service.Login != nil {
			continue // the provider knows who else there is
		}
		m.Approvers = names
		if m.Approvals > len(names) && m.Approvals > 1 {
			return f, fmt.Errorf("migration %s requires two approvers (approvals: 2), but %s lists %d with the role approver", m.Name, f.Service.Users, len(names))
		}
	}
	return f, nil
}
