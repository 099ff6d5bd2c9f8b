package config

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
)

// unexpandedVariablePattern matches a shell, Compose or template variable. It excludes ${...} with
// a colon, which refers to a Kafka config provider.
var unexpandedVariablePattern = regexp.MustCompile(`\$\{\w+\}|\{\{[^{}]*\}\}`)

// settings merges the node's settings over the defaults, key by key. An empty list on the node
// clears the defaults.
func (c *checker) settings(s source, in filler, n *Node) {
	own := map[string]bool{}
	for _, r := range s.own.Settings {
		own[r.Key.value] = true
	}
	if s.own.Settings == nil || len(own) > 0 {
		c.addProperties(s.defaultsAt+".settings", s.common.Settings, own, in, n)
	}
	c.addProperties(s.nodeAt+".settings", s.own.Settings, nil, in, n)
	if len(own) > 0 {
		c.checkKRaftValues(s.nodeAt+".settings", n)
	} else {
		c.checkKRaftValues(s.defaultsAt+".settings", n)
	}
}

// addProperties validates the properties in raw and adds them to the node, skipping the keys in
// except.
func (c *checker) addProperties(at string, raw []rawSetting, except map[string]bool, in filler, n *Node) {
	for i, r := range raw {
		entryPath := fmt.Sprintf("%s[%d]", at, i)
		if except[r.Key.value] {
			continue
		}
		key, ok := c.required(entryPath+".key", r.Key, "a Kafka property, such as log.dirs")
		secret := c.secret(entryPath+".value", r.Value.secret)
		value, _ := c.scalar(entryPath+".value", r.Value.text.joined())
		if !r.Value.text.set && !r.Value.secret.set {
			c.addMissing(entryPath+".value", "write \"\" for an empty value")
		}
		if !ok {
			continue
		}
		if strings.ContainsAny(key, "\r\n\x00 =:") {
			name, _, _ := strings.Cut(key, "=") // the rest could be a secret
			c.add(entryPath+".key", "%q is not a valid property name", name)
			continue
		}
		if strings.ContainsAny(value, "\r\n\x00") {
			c.add(entryPath+".value", "the value must be a single line")
		}
		setting := Setting{Key: key, Modes: c.modes(entryPath+".modes", r.Modes, n.Role)}
		if slices.ContainsFunc(n.Settings, setting.overlaps) {
			c.add(entryPath+".key", "%s is set twice", key)
		}
		if secret != nil && !configgen.Secret(key) {
			c.add(entryPath+".value", "the value of %s is shown in plans and on the dashboard, so it cannot be a secret: write the value itself, or use a Kafka config provider", key)
		}
		if configgen.HasSecret(key, value) && !strings.Contains(value, "${") {
			c.warn(entryPath+".value", "this secret is visible to everyone who can read this file: specify where it is stored instead, %s", sources)
		}
		in.hushed = configgen.Secret(key)
		if found := unexpandedVariablePattern.FindString(value); found != "" && !in.hushed {
			c.add(entryPath+".value", "%s is not expanded, because Kafka does not substitute variables: write the value itself", found)
		}
		setting.Value = in.fill(entryPath+".value", value)
		if secret != nil {
			setting.Secret = &LateSecret{From: secret}
		}
		n.Settings = append(n.Settings, setting)
	}
}

// folders warns if a controller's log_dirs conflicts with the directories in its settings. The
// format command writes to log_dirs, but the controller uses the directories in its properties
// file.
func (c *checker) folders(s source, n *Node) {
	at, _ := s.texts("log_dirs", func(r rawSettings) texts { return r.LogDirs })
	if n.Role != cluster.Controller || n.Contained() {
		return
	}
	for _, key := range []string{"metadata.log.dir", "log.dirs", "log.dir"} { // Kafka's order of precedence
		i := slices.IndexFunc(n.Settings, func(s Setting) bool { return s.Key == key })
		if i < 0 {
			continue
		}
		if first, _, _ := strings.Cut(n.Settings[i].Value, ","); !slices.Contains(n.LogDirs, strings.TrimSpace(first)) {
			c.warn(at, "%s here, but %s in `settings` is %s, so the controller would not use the formatted directory. Write the same directory in both places",
				strings.Join(n.LogDirs, ", "), key, n.Settings[i].Value)
		}
		return
	}
}

// Contained reports whether the node may run in a container, where paths can differ from those on
// its host.
func (n Node) Contained() bool {
	m, ok := n.Manager()
	return n.Access.Container() != "" || n.Deliver != nil || ok && m.Kind == "docker"
}
