package config

import (
	"reflect"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"
)

// shape describes the unambiguous shorthand notations that a section accepts.
type shape struct {
	scalarKey  string // the key that a bare scalar sets, such as kind for `access: ssh`
	key, value string // for a list written as a mapping: the fields that its keys and values set
	example    string // the correct notation, for error messages
}

// shapes maps the section keys of migrations.yaml to their notations.
var shapes = map[string]shape{
	"access":            {scalarKey: "kind", example: "{kind: ssh}"},
	"zookeeper":         {scalarKey: "connect", example: "{connect: \"zk1:2181,zk2:2181,zk3:2181/kafka\"}"},
	"kafka":             {example: "{version: 3.9.2, bootstrap: [\"b1:9092\", \"b2:9092\"]}"},
	"quorum":            {scalarKey: "mode", example: "{mode: static}"},
	"listener":          {scalarKey: "name", example: "{name: CONTROLLER, protocol: PLAINTEXT, port: 9093}"},
	"commands":          {example: "{start: [systemctl, start, kafka], stop: [systemctl, stop, kafka]}"},
	"gates":             {example: "{good_polls: 3, poll_interval: 2s}"},
	"drill":             {example: "{kinds: [clean, crash], max_unavailable: 15s}"},
	"roll":              {scalarKey: "batch", example: "{batch: rack}"},
	"canary":            {example: "{topic: __migrator_canary}, or {off: true}"},
	"hooks":             {example: "{before_node: [silence-alerts, \"{host}\"]}"},
	"require_rehearsal": {scalarKey: "within", example: "{within: 720h}"},
	"tls":               {example: "{ca: /etc/migrator/ca.pem}, or {} to trust the system CAs"},
	"sasl":              {example: "{mechanism: SCRAM-SHA-512, user: migrator, password: {env: KAFKA_PASSWORD}}"},
	"digest":            {example: "{user: migrator, password: {env: ZK_PASSWORD}}"},

	"migrations":  {key: "name", example: "- name: payments, with its other keys indented under name"},
	"brokers":     {key: "id", value: "host", example: "- {id: 1, host: b1}"},
	"controllers": {key: "id", value: "host", example: "- {id: 3001, host: c1}"},
	"settings":    {key: "key", value: "value", example: "- {key: log.dirs, value: /var/lib/kafka}"},
	"soak":        {key: "phase", value: "duration", example: "- {phase: dual-write, duration: 72h}"},
	"waivers":     {key: "code", value: "reason", example: "- {code: MIG283, reason: scratch topics with one replica}"},
	"receivers":   {key: "name", example: "- {name: pager, kind: webhook, url: \"https://pager.example.org/in\"}"},
	"roles":       {key: "value", value: "role", example: "- {value: kafka-admins, role: approver}"},
}

func lastKey(path string) string {
	path = indexes.ReplaceAllString(path, "")
	return path[strings.LastIndexByte(path, '.')+1:]
}

// mappingExample returns an example of the expected mapping for an error message.
func mappingExample(at string, t reflect.Type) string {
	if form := shapes[lastKey(at)].example; form != "" {
		return strings.TrimPrefix(form, "- ")
	}
	return "key: value, with the keys " + joinKeys(yamlFields(t))
}

func describeNodeType(node ast.Node) string {
	switch node.(type) {
	case *ast.SequenceNode:
		return "a list"
	case *ast.MappingNode, *ast.MappingValueNode:
		return "a mapping"
	}
	return "a single value"
}

// reshape expands an unambiguous shorthand to its full form, and returns other nodes unchanged. New
// nodes keep the original source positions.
func (r *reader) reshape(at string, node ast.Node, kind reflect.Type) ast.Node {
	full, s := r.resolve(at, node), shapes[lastKey(at)]
	if full == nil || full.Type() == ast.NullType {
		return node
	}
	word, single := full.(ast.ScalarNode)
	switch {
	case kind.Kind() == reflect.Slice && len(entries(full)) > 0 && s.key != "":
		return r.mappingToList(full, s, yamlFields(kind.Elem()))
	case !single || strings.HasSuffix(at, "]"):
		return node
	case kind == reflect.TypeFor[*rawTLS]() && yes(word.GetToken().Value):
		return ast.Mapping(word.GetToken(), true)
	case kind == reflect.TypeFor[*rawTLS]() && no(word.GetToken().Value), lastKey(at) == "canary" && yes(word.GetToken().Value):
		return ast.Null(word.GetToken())
	case lastKey(at) == "canary" && no(word.GetToken().Value):
		return newMapping(word.GetToken(), "off", ast.String(token.String("true", "true", word.GetToken().Position)))
	case kind == reflect.TypeFor[[]rawSetting]() && strings.Contains(scalarValue(full), "="):
		return parsePropertyLines(full)
	case isMappingType(kind) && assignment.MatchString(word.GetToken().Value): // version:3.9.2
		m := assignment.FindStringSubmatch(word.GetToken().Value)
		if _, ok := findField(yamlFields(derefType(kind)), m[1]); ok {
			name := ast.String(token.String(word.GetToken().Value, "", word.GetToken().Position))
			return ast.Mapping(word.GetToken(), true, ast.MappingValue(word.GetToken(), name, ast.Null(word.GetToken())))
		}
	}
	if s.scalarKey != "" && isMappingType(kind) {
		return newMapping(word.GetToken(), s.scalarKey, word)
	}
	return node
}

func scalarValue(node ast.Node) string {
	var t text
	_ = t.UnmarshalYAML(node) // never fails
	return t.value
}

// parsePropertyLines converts text in properties syntax to a list of settings.
func parsePropertyLines(node ast.Node) ast.Node {
	list, at := ast.Sequence(node.GetToken(), true), node.GetToken()
	for line := range strings.Lines(scalarValue(node)) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		if key == "" || key[0] == '#' {
			continue
		}
		one := newMapping(at, "key", ast.String(token.String(strings.TrimSpace(key), "", at.Position)))
		one.Values = append(one.Values, newMapping(at, "value", ast.String(token.String(strings.TrimSpace(value), "", at.Position))).Values...)
		list.Values = append(list.Values, one)
	}
	return list
}

func derefType(kind reflect.Type) reflect.Type {
	if kind.Kind() == reflect.Pointer {
		return kind.Elem()
	}
	return kind
}

// isMappingType reports whether a raw type is decoded from a mapping.
func isMappingType(kind reflect.Type) bool {
	kind = derefType(kind)
	return kind.Kind() == reflect.Struct && !reflect.PointerTo(kind).Implements(reflect.TypeFor[yaml.NodeUnmarshaler]())
}

// expandShorthand converts list entries such as `dual-write: 72h` and log.dirs=/data to full
// mappings.
func (r *reader) expandShorthand(at string, values []ast.Node, kind reflect.Type) []ast.Node {
	s := shapes[lastKey(at)]
	if s.value == "" {
		return values
	}
	keys := yamlFields(derefType(kind))
	var out []ast.Node
	for _, v := range values {
		full := r.resolve(at, v)
		_, single := full.(ast.ScalarNode)
		switch pairs := entries(full); {
		case single && s.key == "key" && strings.Contains(scalarValue(full), "="):
			out = append(out, parsePropertyLines(full).(*ast.SequenceNode).Values...)
		case len(pairs) == 1 && pairs[0].Value != nil && pairs[0].Value.Type() != ast.NullType && r.isUnknownKey(keyOf(pairs[0]), s, keys):
			out = append(out, r.mappingToList(full, s, keys).(*ast.SequenceNode).Values...)
		default:
			out = append(out, v)
		}
	}
	return out
}

// isUnknownKey reports whether name matches no key of a list entry, even as a misspelling.
func (r *reader) isUnknownKey(name string, s shape, keys []field) bool {
	if s.key == "key" {
		return strings.Contains(name, ".")
	}
	return name != "<<" && !strings.HasPrefix(name, "x-") && !assignment.MatchString(name) && suggestKey(name, keys) == ""
}

// wrapSingleMigration moves a migration that is written at the top level into a migrations list.
func wrapSingleMigration(doc ast.Node) ast.Node {
	m, ok := unwrap(doc).(*ast.MappingNode)
	if !ok {
		return doc
	}
	has := func(key string) bool {
		return slices.ContainsFunc(m.Values, func(e *ast.MappingValueNode) bool { return keyOf(e) == key })
	}
	if hasList := slices.ContainsFunc(m.Values, func(e *ast.MappingValueNode) bool { return levenshtein(folded(keyOf(e)), "migrations") < 4 }); hasList || !has("zookeeper") || !has("kafka") {
		return doc
	}
	file, one := *m, *m
	file.Values, one.Values = nil, nil
	for _, entry := range m.Values {
		if keyOf(entry) == "service" {
			file.Values = append(file.Values, entry)
		} else {
			one.Values = append(one.Values, entry)
		}
	}
	list := ast.Sequence(m.Start, false)
	list.Values = []ast.Node{&one}
	file.Values = append(file.Values, newMapping(m.Start, "migrations", list).Values...)
	return &file
}

// mappingToList converts a shorthand such as {dual-write: 72h}, or a single entry without its dash,
// to a list.
func (r *reader) mappingToList(node ast.Node, s shape, keys []field) ast.Node {
	list := ast.Sequence(node.GetToken(), true)
	all := r.freeEntries(node)
	for _, entry := range all {
		if _, ok := findField(keys, keyOf(entry)); ok {
			list.Values = []ast.Node{node}
			return list
		}
	}
	for _, entry := range all {
		one := newMapping(entry.Start, s.key, entry.Key)
		value := r.resolve("", entry.Value)
		if inner := entries(value); len(inner) > 0 && s.key != "key" {
			one.Values = append(one.Values, inner...)
		} else if s.value != "" {
			one.Values = append(one.Values, newMapping(entry.Start, s.value, entry.Value).Values...)
		}
		list.Values = append(list.Values, one)
	}
	return list
}

func newMapping(at *token.Token, key string, value ast.Node) *ast.MappingNode {
	name := ast.String(token.String(key, key, value.GetToken().Position))
	return ast.Mapping(at, true, ast.MappingValue(at, name, value))
}
