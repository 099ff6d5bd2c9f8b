package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
)

// tier says when a group runs.
type tier string

const (
	engineTier  tier = "engine"
	areaTier    tier = "area"
	releaseTier tier = "release"
)

var occasions = map[tier]string{
	engineTier:  "once for a change to engine behavior",
	areaTier:    "once for a change to this area",
	releaseTier: "for the release candidate",
}

// group is the suites that prove one part of the product.
type group struct {
	Name   string   `yaml:"name"`
	Tier   tier     `yaml:"tier"`
	Suites []string `yaml:"suites"`
	Covers []string `yaml:"covers"`
}

// expand replaces the names of areas by their paths.
func expand(covers []string, areas map[string][]string) (paths []string) {
	for _, entry := range covers {
		name, excluded := strings.CutPrefix(entry, "!")
		if areas[name] == nil {
			paths = append(paths, entry)
		}
		for _, pattern := range areas[name] {
			if excluded {
				pattern = "!" + pattern
			}
			paths = append(paths, pattern)
		}
	}
	return paths
}

// adopt validates the group, and links its suites to it.
func (g *group) adopt(root string, suites []suite) error {
	switch {
	case !validName.MatchString(g.Name) || slices.ContainsFunc(suites, func(s suite) bool { return s.group.Name == g.Name }):
		return errName
	case occasions[g.Tier] == "":
		return errors.New("set its tier to engine, area or release")
	case len(g.Covers) == 0 || len(g.Suites) == 0:
		return errors.New("list its suites, and the paths that they cover")
	}
	for _, pattern := range g.Covers {
		glob := strings.TrimSuffix(strings.TrimPrefix(pattern, "!"), "/...")
		if found, _ := fs.Glob(os.DirFS(root), glob); len(found) == 0 {
			return fmt.Errorf("covers %q, which is neither an area nor a path", pattern)
		}
	}
	for _, name := range g.Suites {
		i := slices.IndexFunc(suites, func(s suite) bool { return s.Name == name && s.group.Name == "" })
		if i < 0 {
			return fmt.Errorf("the suite %q does not exist, or is already in a group", name)
		}
		suites[i].group = *g
	}
	return nil
}

// covers reports whether a pattern includes the file, and none excludes it.
func (g *group) covers(file string) (covered bool) {
	isTest := strings.HasSuffix(file, "_test.go") || strings.Contains(file, "/testdata/")
	for _, entry := range g.Covers {
		switch pattern, excluded := strings.CutPrefix(entry, "!"); {
		case !matches(pattern, file):
		case excluded:
			return false
		case !isTest || strings.HasSuffix(pattern, "_test.go"): // `make test` runs the other tests
			covered = true
		}
	}
	return covered
}

func matches(pattern, file string) bool {
	if dir, recursive := strings.CutSuffix(pattern, "/..."); recursive {
		return strings.HasPrefix(file, dir+"/")
	}
	isFile, _ := path.Match(pattern, file)
	isDir, _ := path.Match(pattern, path.Dir(file))
	return isFile || isDir || strings.HasPrefix(file, pattern+"/testdata/")
}
