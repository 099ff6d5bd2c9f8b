package config

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
)

// ofEnvironment is a variable of a shell, a compose file or a template. What has a colon
// belongs to one of Kafka's config providers.
var ofEnvironment = regexp.MustCompile(`\$\{\w+\}|\{\{[^{}]*\}\}`)

// settings are the defaults' with those of the node over them, key by key; an empty
// list at the node is none at all.
func (c *checker) settings(s source, in filler, n *Node) {
	own := map[string]bool{}
	for _, r := range s.own.Settings {
		own[r.Key.value] = true
	}
	if s.own.Settings == nil || len(own) > 0 {
		c.properties(s.defaultsAt+".settings", s.common.Settings, own, in, n)
	}
	c.properties(s.nodeAt+".settings", s.own.Settings, nil, in, n)
	if len(own) > 0 {
		c.checkKRaftValues(s.nodeAt+".settings", n)
	} else {
		c.checkKRaftValues(s.defaultsAt+".settings", n)
	}
}

// properties takes lines for a node's file, except for what the node itself says.
func (c *checker) properties(at string, raw []rawSetting, except map[string]bool, in filler, n *Node) {
	for i, r := range raw {
		here := fmt.Sprintf("%s[%d]", at, i)
		if except[r.Key.value] {
			continue
		}
		key, ok := c.required(here+".key", r.Key, "a Kafka property, such as log.dirs")
		secret := c.secret(here+".value", r.Value.secret)
		value, _ := c.scalar(here+".value", r.Value.text.joined())
		if !r.Value.text.set && !r.Value.secret.set {
			c.addMissing(here+".value", "write \"\" for an empty value")
		}
		if !ok {
			continue
		}
		if strings.ContainsAny(key, "\r\n\x00 =:") {
			name, _, _ := strings.Cut(key, "=") // what follows could be a secret
			c.add(here+".key", "%q is not a valid property name", name)
			continue
		}
		if strings.ContainsAny(value, "\r\n\x00") {
			c.add(here+".value", "the value must be a single line")
		}
		one := Setting{Key: key, Modes: c.modes(here+".modes", r.Modes, n.Role)}
		if slices.ContainsFunc(n.Settings, one.overlaps) {
			c.add(here+".key", "%s is set twice", key)
		}
		if secret != nil && !configgen.Secret(key) {
			c.add(here+".value", "the value of %s is shown in plans and on the dashboard, so it cannot be a secret: write the value itself, or use a Kafka config provider", key)
		}
		if configgen.Redact(key, value) != value && !strings.Contains(value, "${") {
			c.warn(here+".value", "this secret is visible to everyone who can read this file: specify where it is stored instead, %s", sources)
		}
		in.hushed = configgen.Secret(key)
		if found := ofEnvironment.FindString(value); found != "" && !in.hushed {
			c.add(here+".value", "%s is not expanded, because Kafka does not substitute variables: write the value itself", found)
		}
		one.Value = in.fill(here+".value", value)
		if secret != nil {
			one.Secret = &LateSecret{From: secret}
		}
		n.Settings = append(n.Settings, one)
	}
}

// folders warns of two answers to one question: format writes to log_dirs, and the
// controller looks where its file says.
func (c *checker) folders(s source, n *Node) {
	at, _ := s.texts("log_dirs", func(r rawSettings) texts { return r.LogDirs })
	if n.Role != cluster.Controller || n.Contained() {
		return
	}
	var said []string
	for _, one := range n.Settings {
		if slices.Contains([]string{"log.dirs", "log.dir", "metadata.log.dir"}, one.Key) {
			for dir := range strings.SplitSeq(one.Value, ",") {
				said = append(said, strings.TrimSpace(dir))
			}
		}
	}
	if len(said) > 0 && !slices.ContainsFunc(said, func(dir string) bool { return slices.Contains(n.LogDirs, dir) }) {
		c.warn(at, "%s here, but log.dirs in `settings` is %s, so the controller would not use the formatted directory. Write the same directory in both places",
			strings.Join(n.LogDirs, ", "), strings.Join(said, ", "))
	}
}

// Contained says whether a node may see its folders under other names than its machine.
func (n Node) Contained() bool {
	m, ok := n.Manager()
	return n.Access.Container() != "" || n.Deliver != nil || ok && m.Kind == "docker"
}
