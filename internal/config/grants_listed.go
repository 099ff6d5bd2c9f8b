package config

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/base/limit"
	"migrator/internal/base/textfile"
)

// ListedGrants reads the credentials that the files of f list now, whatever errors they have.
// What cannot be read is not listed. The result is not validated, so use it only to revoke.
func (f File) ListedGrants() (listed Grants) {
	for i, service := range f.listedServices() {
		one := Grants{Users: listedUsers(service.Users), Login: service.Login}
		if i > 0 { // either file may be an outdated copy of the other
			one, _ = one.Within(listed)
		}
		listed = one
	}
	return listed
}

var (
	topLevelKey = regexp.MustCompile(`(?m)^["']?\w`)
	serviceKey  = regexp.MustCompile(`^["']?service["']?\s*:`)
	usersKey    = regexp.MustCompile(`(?m)^(?:[^#\n]*[ \t{,"'])?users\b`)
	listEntry   = regexp.MustCompile(`(?m)^[ \t]*-\s`)
	commentLine = regexp.MustCompile(`(?m)^[ \t]*#.*`)
)

// listedServices finds the service sections. If an error may hide the key users, its previous
// value counts, so that damage to migrations.yaml does not revoke every token.
func (f File) listedServices() (services []Service) {
	files, err := yamlFiles(f.Path)
	if err != nil {
		files = []string{f.Path}
	}
	certain := len(files) > 0
	for _, file := range files {
		data, _ := readBounded(file) // an unreadable file counts as empty
		p := readConfigFile(file, data)
		text, _ := textfile.Decode(data) // p has the error
		mayHideSection := p.c.doc == nil || len(p.c.problems) > 0 && usersKey.Match(text)
		certain = certain && !mayHideSection
		for _, section := range splitBefore(topLevelKey, data) {
			if p.c.doc == nil && serviceKey.MatchString(section) {
				p = readConfigFile(file, []byte(section))
			}
		}
		if node, _ := child(p.c.doc, "service"); node != nil {
			service := p.c.service("service", p.raw.Service)
			if service.Users == "" && p.c.hasProblemIn("service") {
				service.Users = f.Service.Users
			}
			services = append(services, service)
		}
	}
	if len(services) == 0 && !certain {
		return []Service{{Users: f.Service.Users}}
	}
	return services
}

func (c *checker) hasProblemIn(section string) bool {
	for _, p := range c.problems {
		if strings.HasPrefix(p.Path, section) {
			return true
		}
	}
	return false
}

// listedUsers reads each entry separately if the file is not valid YAML, so that one broken line
// does not lock out the other users.
func listedUsers(path string) []User {
	data, err := readBounded(path)
	if err != nil {
		return nil
	}
	users, isYAML := usersIn(data)
	if isYAML {
		return users
	}
	for _, entry := range splitBefore(listEntry, data) {
		one, _ := usersIn(commentLine.ReplaceAll([]byte(entry), nil)) // a comment in another encoding revokes nobody
		users = append(users, one...)
	}
	return users
}

// usersIn gives no role to an entry with an error, because a key such as `disabled` may be an
// attempt to revoke it.
func usersIn(data []byte) (users []User, isYAML bool) {
	users, c := parseUsers(data)
	for i := range users {
		if c.hasProblemIn(fmt.Sprintf("[%d]", i)) {
			users[i].Role = ""
		}
	}
	return users, c.doc != nil
}

// splitBefore returns the parts of a file that begin with a match.
func splitBefore(start *regexp.Regexp, data []byte) []string {
	decoded, _ := textfile.Decode(data) // a part with an error fails when it is parsed
	text := string(decoded)
	matches := start.FindAllStringIndex(text, int(limit.Entries.Max))
	parts := make([]string, len(matches))
	for i, match := range slices.Backward(matches) {
		text, parts[i] = text[:match[0]], text[match[0]:]
	}
	return parts
}
