package config

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/base/limit"
	"migrator/internal/base/textfile"
)

// Krb5Conf is a krb5.conf with its includes. The Kerberos library's own parser
// rejects, or panics on, the default files of current distributions.
type Krb5Conf struct {
	settings    []Krb5Setting
	files, size int // read so far
}

// Krb5Setting is one assignment of a krb5.conf. Its Values are empty if the key is not set.
type Krb5Setting struct {
	Key    string
	Values []string

	file    string
	line    int
	section string
	block   string // the enclosing blocks, separated by spaces
}

// ReadKrb5Conf accepts a missing default file, because the KDCs may come from DNS.
func ReadKrb5Conf(file string) (c Krb5Conf, err error) {
	if file != "" {
		err = c.read(file, 0)
		return c, err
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

func (c *Krb5Conf) read(file string, depth int) error {
	if depth > maxIncludeDepth {
		return fmt.Errorf("%s: the includes are nested too deeply (the limit is %d levels)", file, maxIncludeDepth)
	}
	switch info, err := os.Stat(file); {
	case err != nil:
		return err
	case !info.Mode().IsRegular(): // a pipe would block
		return fmt.Errorf("%s is not a regular file", file)
	}
	data, err := limit.ConfigFile.ReadFile(file)
	if err != nil {
		return err
	}
	c.files, c.size = c.files+1, c.size+len(data)
	text, err := textfile.Decode(data)
	if err := cmp.Or(limit.Includes.Check(c.files), limit.ConfigFile.Check(c.size), err); err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	var section, previous string
	var blocks []string
	for i, line := range strings.Split(string(text), "\n") {
		block := strings.Join(blocks, " ")
		if err := cmp.Or(limit.Depth.Check(len(blocks)), limit.KeyPath.Check(len(block))); err != nil {
			return fmt.Errorf("%s:%d: %w", file, i, err)
		}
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
			if values := valueWords(value); len(values) > 0 {
				c.settings = append(c.settings, Krb5Setting{key, values, file, i + 1, section, block})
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
func (c *Krb5Conf) include(path string, directory bool, depth int) error {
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
