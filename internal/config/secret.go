package config

import (
	"strings"

	"github.com/goccy/go-yaml/ast"

	"migrator/internal/base/childenv"
)

// SecretSource says where a secret is kept; the file never holds one itself.
// Exactly one of Env, File and Command is set.
type SecretSource struct {
	Env     string   // name of a variable of the service's environment
	File    string   // absolute path on the service's machine
	Key     string   // the one value of a properties file that is meant; empty: all of the file
	Command []string // argv whose output is the secret
	// Section makes File a JAAS file. Option selects an option of its login module, or of that
	// in Key, other than the password.
	Section, Option string
}

// String names the source, which is no secret.
func (s *SecretSource) String() string {
	switch {
	case s == nil:
		return "no source"
	case s.Env != "":
		return "environment variable " + s.Env
	case s.Key != "":
		return s.Key + " in the file " + s.File
	case s.File != "":
		return "file " + s.File
	}
	return "command " + s.Command[0]
}

// rawSecret is {env: NAME}, {file: PATH}, also with the key of a properties file, or
// {command: [argv]}; anything else is
// remembered without its text, which could be the secret itself.
type rawSecret struct {
	set     bool
	plain   bool // a bare value stands there
	unknown bool // a key of another name
	env     text
	file    text
	key     text
	command texts

	section, option string // never from migrations.yaml
}

// UnmarshalYAML never fails and never keeps a bare value.
func (r *rawSecret) UnmarshalYAML(node ast.Node) error {
	r.set = true
	var pairs []*ast.MappingValueNode
	switch n := unwrap(node).(type) {
	case *ast.MappingNode:
		pairs = n.Values
	case *ast.MappingValueNode:
		pairs = []*ast.MappingValueNode{n}
	default:
		r.plain = true
		return nil
	}
	for _, pair := range pairs {
		switch keyOf(pair) {
		case "env":
			_ = r.env.UnmarshalYAML(pair.Value) // keeps any shape
		case "file":
			_ = r.file.UnmarshalYAML(pair.Value)
		case "key":
			_ = r.key.UnmarshalYAML(pair.Value)
		case "command":
			_ = r.command.UnmarshalYAML(pair.Value)
		default:
			r.unknown = true
		}
	}
	return nil
}

const sources = "{env: NAME}, {file: /path} or {command: [argv]}"

// PlacedSecret is a source with where it stands.
type PlacedSecret struct {
	At   Problem // without a message
	From *SecretSource
}

// secret judges a source; nil where none is given or it is at fault.
func (c *checker) secret(at string, raw rawSecret) *SecretSource {
	const say = "specify where it is stored: " + sources
	if !raw.set {
		return nil
	}
	given := 0
	for _, set := range []bool{raw.env.set, raw.file.set, raw.command.set} {
		if set {
			given++
		}
	}
	switch {
	case raw.plain:
		c.add(at, "a secret must not be written in this file: %s", say)
		return nil
	case raw.unknown || given != 1 || raw.key.set && !raw.file.set:
		c.add(at, "exactly one source is required: %s", say)
		return nil
	}
	out := &SecretSource{}
	switch {
	case raw.env.set:
		out.Env, _ = c.required(at+".env", raw.env, "the name of an environment variable")
		if childenv.Hide(out.Env); strings.ContainsAny(out.Env, "= \x00") {
			c.add(at+".env", "not a valid environment variable name")
		}
	case raw.file.set:
		if v, ok := c.required(at+".file", raw.file, "the path of a file that contains the secret"); ok {
			if !strings.HasPrefix(v, "/") && !strings.HasPrefix(v, "~/") { // not quoted: it could be the secret itself
				c.add(at+".file", "not an absolute path")
				return nil
			}
			out.File = c.here(at+".file", v)
		}
		out.Key, _ = c.scalar(at+".key", raw.key)
		out.Section, out.Option = raw.section, raw.option
	case raw.command.set:
		out.Command = c.localCommand(at+".command", raw.command, "an argument list such as [pass, show, kafka]")
	}
	line, column := position(c.doc, at)
	c.secrets = append(c.secrets, PlacedSecret{At: Problem{File: c.file, Path: at, Line: line, Column: column}, From: out})
	return out
}
