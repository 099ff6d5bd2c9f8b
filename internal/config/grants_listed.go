package config

import (
	"regexp"
	"slices"
	"strings"

	"migrator/internal/base/limit"
	"migrator/internal/base/textfile"
)

// ListedGrants reads the credentials that the files of f list now, whatever errors they have.
// What cannot be read is not listed. The result is not validated, so use it only to revoke.
func (f File) ListedGrants() Grants {
	service, certain := listedService(f.Path)
	if service.Users == "" && !certain {
		service.Users = f.Service.Users // damage to migrations.yaml does not revoke every token
	}
	return Grants{Users: listedUsers(service.Users), Login: service.Login}
}

var (
	topLevelKey = regexp.MustCompile(`(?m)^["']?\w`)
	serviceKey  = regexp.MustCompile(`^["']?service["']?\s*:`)
	usersKey    = regexp.MustCompile(`(?m)^(?:[^#\n]*[ \t{,"'])?users\b`)
	listEntry   = regexp.MustCompile(`(?m)^[ \t]*-\s`)
)

// listedService finds the service section. certain is false if an error may hide a part of it.
func listedService(path string) (service Service, certain bool) {
	files, err := yamlFiles(path)
	if err != nil {
		files = []string{path}
	}
	certain = len(files) > 0
	for _, file := range files {
		data, _ := readBounded(file) // an unreadable file counts as empty
		p := readConfigFile(file, data)
		mayHideSection := p.c.doc == nil || len(p.c.problems) > 0 && usersKey.Match(textfile.Normalize(data))
		certain = certain && !mayHideSection
		for _, section := range splitBefore(topLevelKey, data) {
			if p.c.doc == nil && serviceKey.MatchString(section) {
				p = readConfigFile(file, []byte(section))
			}
		}
		if node, _ := child(p.c.doc, "service"); node != nil {
			service = p.c.service("service", p.raw.Service)
			return service, !p.c.hasProblemIn("service")
		}
	}
	return Service{}, certain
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
	users, c := parseUsers(data)
	if c.doc != nil {
		return users
	}
	for _, entry := range splitBefore(listEntry, data) {
		one, _ := parseUsers([]byte(entry))
		users = append(users, one...)
	}
	return users
}

// splitBefore returns the parts of a file that begin with a match.
func splitBefore(start *regexp.Regexp, data []byte) []string {
	text := string(textfile.Normalize(data))
	matches := start.FindAllStringIndex(text, int(limit.Entries.Max))
	parts := make([]string, len(matches))
	for i, match := range slices.Backward(matches) {
		text, parts[i] = text[:match[0]], text[match[0]:]
	}
	return parts
}
