package sshlink

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"migrator/internal/base/homedir"
)

// settings is what an ssh_config says of one host, read as ssh_config(5) has it:
// of most keys the first line counts, sections apply in their order. A line that
// cannot be understood is an error where it could change who logs in where.
type settings struct {
	path   string
	host   string // as migrations.yaml names it
	me     string // the service's own user
	values map[string][][]string
}

// readConfig reads the file anew for each connection, so that it can be mended
// while the service runs.
func readConfig(w Way, me string) (settings, error) {
	s := settings{path: w.Config, host: w.Host, me: me, values: map[string][][]string{}}
	if w.User != "" {
		s.values["user"] = [][]string{{w.User}}
	}
	if s.path == "" {
		dir, err := homedir.Dir()
		if err != nil {
			return s, nil // a service without a home has no ssh_config
		}
		s.path = filepath.Join(dir, ".ssh", "config")
		if _, err := os.Stat(s.path); errors.Is(err, fs.ErrNotExist) {
			return s, nil
		}
	}
	if err := s.read(s.path, 0); err != nil {
		return s, fmt.Errorf("%w (you can set access.config to a separate file for migrator)", err)
	}
	return s, nil
}

// maxIncludes is how deep files may include others, as in OpenSSH.
const maxIncludes = 16

func (s *settings) read(path string, depth int) error {
	if depth > maxIncludes {
		return fmt.Errorf("read ssh_config %s: includes are nested more than %d levels deep", path, maxIncludes)
	}
	data, err := readText(path)
	if err != nil {
		return fmt.Errorf("read ssh_config: %w", err)
	}
	applies, number := true, 0
	for line := range strings.Lines(string(data)) {
		number++
		words, err := configWords(line)
		if err == nil && len(words) > 0 {
			applies, err = s.take(strings.ToLower(words[0]), words[1:], applies, depth)
		}
		if err != nil {
			return fmt.Errorf("ssh_config %s:%d: %w", path, number, err)
		}
	}
	return nil
}

// take reads one line and says whether the next ones apply to the host.
func (s *settings) take(key string, args []string, applies bool, depth int) (bool, error) {
	if len(args) == 0 {
		return applies, fmt.Errorf("%s has no value", key)
	}
	switch key {
	case "host":
		return matches(s.host, args), nil
	case "match":
		return s.matchLine(args)
	case "include":
		if applies {
			return true, s.include(args, depth)
		}
	default:
		// Of these two the first one said counts.
		other := map[string]string{"proxyjump": "proxycommand", "proxycommand": "proxyjump"}[key]
		if applies && s.values[other] == nil {
			s.values[key] = append(s.values[key], args)
		}
	}
	return applies, nil
}

func (s *settings) include(patterns []string, depth int) error {
	dir, _ := homedir.Dir() // without one only absolute paths lead anywhere
	for _, p := range patterns {
		if rest, ok := strings.CutPrefix(p, "~/"); ok {
			p = filepath.Join(dir, rest)
		} else if !filepath.IsAbs(p) {
			p = filepath.Join(dir, ".ssh", p)
		}
		files, err := filepath.Glob(p)
		if err != nil {
			return fmt.Errorf("include %s: %w", p, err)
		}
		for _, f := range files {
			if err := s.read(f, depth+1); err != nil {
				return err
			}
		}
	}
	return nil
}

// matchLine judges a Match line. What it cannot judge, such as exec, is an error
// unless another condition of the line already says no.
func (s *settings) matchLine(args []string) (bool, error) {
	var unclear string
	applies := true
	for len(args) > 0 {
		word, value, has := strings.Cut(args[0], "=")
		word, negated := strings.CutPrefix(strings.ToLower(word), "!")
		args = args[1:]
		if word == "all" && !has {
			continue
		}
		if slices.Contains([]string{"canonical", "final"}, word) {
			unclear = word
			continue
		}
		if !has {
			if len(args) == 0 {
				return false, fmt.Errorf("Match %s has no value", word)
			}
			value, args = args[0], args[1:]
		}
		subject, known := s.subject(word)
		if !known {
			unclear = word
		} else if strings.HasSuffix(word, "host") { // names of hosts know no case
			subject, value = strings.ToLower(subject), strings.ToLower(value)
		}
		if known && matches(subject, strings.Split(value, ",")) == negated {
			applies = false
		}
	}
	if applies && unclear != "" {
		return false, fmt.Errorf("Match %s is not supported: use Host, or Match host, originalhost, user or localuser", unclear)
	}
	return applies, nil
}

// subject is what a condition of a Match line looks at.
func (s *settings) subject(condition string) (string, bool) {
	switch condition {
	case "host": // the one that an earlier HostName leads to
		return s.hostName(), true
	case "originalhost":
		return s.host, true
	case "user":
		return cmp.Or(s.get("User"), s.me), true
	case "localuser":
		return s.me, true
	}
	return "", false
}

// hostName is the host to connect to.
func (s *settings) hostName() string {
	if name := s.get("HostName"); name != "" {
		return strings.NewReplacer("%%", "%", "%h", s.host).Replace(name)
	}
	return s.host
}

// get is the value of a key, its first word; empty when nothing is said.
func (s *settings) get(key string) string {
	if list := s.list(key); len(list) > 0 {
		return list[0]
	}
	return ""
}

// list is the value of a key that may hold several words.
func (s *settings) list(key string) []string {
	if lines := s.values[strings.ToLower(key)]; len(lines) > 0 {
		return lines[0]
	}
	return nil
}

// all are the values of a key that adds up, such as IdentityFile.
func (s *settings) all(key string) []string {
	var out []string
	for _, line := range s.values[strings.ToLower(key)] {
		out = append(out, line[0])
	}
	return out
}
