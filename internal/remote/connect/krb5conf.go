package connect

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/base/textfile"
)

// krb5Conf is the part of a krb5.conf that a login needs. The Kerberos library's
// own parser rejects, or panics on, the default files of current distributions.
type krb5Conf struct {
	defaultRealm  string
	defaultCache  string
	defaultKeytab string
	lookupKDC     string              // dns_lookup_kdc
	kdcs          map[string][]string // by realm
	realms        map[string]string   // by host or .domain
}

// readKrb5Conf accepts a missing default file, because the KDCs may come from DNS.
func readKrb5Conf(file string) (krb5Conf, error) {
	c := krb5Conf{kdcs: map[string][]string{}, realms: map[string]string{}}
	if file != "" {
		return c, c.read(file, 0)
	}
	for _, file := range filepath.SplitList(cmp.Or(os.Getenv("KRB5_CONFIG"), "/etc/krb5.conf")) {
		if err := c.read(file, 0); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return c, err
		}
	}
	return c, nil
}

// includedName is the rule of includedir, which leaves out backups such as realm.conf.rpmsave.
var includedName = regexp.MustCompile(`^([\w-]+|[^.].*\.conf)$`)

const maxIncludeDepth = 5

func (c *krb5Conf) read(file string, depth int) error {
	if depth > maxIncludeDepth {
		return fmt.Errorf("%s: the includes are nested too deeply", file)
	}
	data, err := readStore(file)
	if err != nil {
		return err
	}
	var section, previous string
	var blocks []string
	for line := range strings.Lines(string(textfile.Normalize(data))) {
		line = strings.TrimSpace(line)
		key, value, assigns := strings.Cut(line, "=")
		key, value = strings.TrimSpace(key), strings.TrimSpace(value)
		switch words := strings.Fields(line); {
		case line == "" || line[0] == '#' || line[0] == ';':
		case len(words) == 2 && (words[0] == "include" || words[0] == "includedir"):
			if err := c.include(words[1], words[0] == "includedir", depth); err != nil {
				return err
			}
		case line[0] == '[':
			section, blocks = strings.Trim(line, "[]*"), nil
		case line[0] == '}':
			blocks = blocks[:max(len(blocks)-1, 0)]
		case line == "{":
			blocks = append(blocks, previous)
		case assigns && value == "{":
			blocks = append(blocks, key)
		case assigns:
			previous = key
			for _, word := range valueWords(value) {
				c.set(section, blocks, key, word)
			}
		}
	}
	return nil
}

// valueWords splits a value at spaces and commas, up to a comment. Java reads several KDCs from one line.
func valueWords(value string) []string {
	if value != "" && (value[0] == '"' || value[0] == '\'') {
		value, _, _ = strings.Cut(value[1:], value[:1])
	}
	words := strings.Fields(strings.ReplaceAll(value, ",", " "))
	if i := slices.IndexFunc(words, func(word string) bool { return word[0] == '#' || word[0] == ';' }); i >= 0 {
		return words[:i]
	}
	return words
}

// include skips what is missing or not readable, such as SSSD's snippets for root.
func (c *krb5Conf) include(path string, directory bool, depth int) error {
	files := []string{path}
	if directory {
		entries, _ := os.ReadDir(path)
		files = nil
		for _, e := range entries {
			if includedName.MatchString(e.Name()) && !e.IsDir() {
				files = append(files, filepath.Join(path, e.Name()))
			}
		}
	}
	for _, file := range files {
		if err := c.read(file, depth+1); err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fs.ErrPermission) {
			return err
		}
	}
	return nil
}

// set keeps the first value of a key, as MIT Kerberos does.
func (c *krb5Conf) set(section string, blocks []string, key, value string) {
	switch {
	case section == "libdefaults" && len(blocks) == 0 && key == "default_realm":
		c.defaultRealm = cmp.Or(c.defaultRealm, value)
	case section == "libdefaults" && len(blocks) == 0 && key == "default_ccache_name":
		c.defaultCache = cmp.Or(c.defaultCache, value)
	case section == "libdefaults" && len(blocks) == 0 && key == "default_keytab_name":
		c.defaultKeytab = cmp.Or(c.defaultKeytab, value)
	case section == "libdefaults" && len(blocks) == 0 && key == "dns_lookup_kdc":
		c.lookupKDC = cmp.Or(c.lookupKDC, value)
	case section == "realms" && len(blocks) == 1 && key == "kdc" && !strings.Contains(value, "://"): // not a KDC proxy
		c.kdcs[blocks[0]] = append(c.kdcs[blocks[0]], withKDCPort(strings.TrimPrefix(value, "tcp/")))
	case section == "domain_realm" && len(blocks) == 0:
		c.realms[strings.ToLower(key)] = cmp.Or(c.realms[strings.ToLower(key)], value)
	}
}

func (c *krb5Conf) allowsDNS() bool {
	return !slices.Contains([]string{"false", "no", "n", "off", "0"}, strings.ToLower(c.lookupKDC))
}

func withKDCPort(address string) string {
	if _, _, err := net.SplitHostPort(address); err == nil {
		return address
	}
	return net.JoinHostPort(strings.Trim(address, "[]"), "88")
}
