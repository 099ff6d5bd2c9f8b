package config

import (
	"cmp"
	"fmt"
	"strings"
)

// Problem is one fault of migrations.yaml.
type Problem struct {
	File    string // where the configuration is a folder: the file in it
	Path    string // such as migrations[0].brokers[2].host; empty for the whole file
	Line    int    // from 1; of the nearest key that exists when the fault is a missing one
	Column  int    // from 1
	Message string
}

// Problems is every fault found in one file or folder, in the order of the lines.
type Problems struct {
	Path string // of the file or folder
	List []Problem
	// Partial is what could be read, for a caller that has another way to know that the file is valid.
	Partial File
}

// Error prints one line per problem.
func (p *Problems) Error() string {
	lines := make([]string, 0, len(p.List))
	for _, one := range p.List {
		lines = append(lines, one.In(p.Path))
	}
	return strings.Join(lines, "\n")
}

// In is the problem with its place in a file: file:line:column: path: message.
func (p Problem) In(file string) string {
	where := fmt.Sprintf("%s:%d:%d: ", cmp.Or(p.File, file), p.Line, p.Column)
	if p.Path != "" {
		where += p.Path + ": "
	}
	return where + p.Message
}
