package config

import (
	"reflect"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"
)

// shape is how a part may be written besides its full form, where that is clear.
type shape struct {
	word       string // a single word is the value of this key: access: ssh
	key, value string // of a list: also a mapping from this key's values to that one's
	form       string // what to write where something else stands
}

// shapes has the parts of migrations.yaml by their keys.
var shapes = map[string]shape{
	"access":            {word: "kind", form: "{kind: ssh}"},
	"zookeeper":         {word: "connect", form: "{connect: \"zk1:2181,zk2:2181,zk3:2181/kafka\"}"},
	"kafka":             {form: "{version: 3.9.2, bootstrap: [\"b1:9092\", \"b2:9092\"]}"},
	"quorum":            {word: "mode", form: "{mode: static}"},
	"listener":          {word: "name", form: "{name: CONTROLLER, protocol: PLAINTEXT, port: 9093}"},
	"commands":          {form: "{start: [systemctl, start, kafka], stop: [systemctl, stop, kafka]}"},
	"gates":             {form: "{good_polls: 3, poll_interval: 2s}"},
	"drill":             {form: "{kinds: [clean, crash], max_unavailable: 15s}"},
	"roll":              {word: "batch", form: "{batch: rack}"},
	"canary":            {form: "{topic: __migrator_canary}, or {off: true}"},
	"hooks":             {form: "{before_node: [silence-alerts, \"{host}\"]}"},
	"require_rehearsal": {word: "within", form: "{within: 720h}"},
	"tls":               {form: "{ca: /etc/migrator/ca.pem}, or {} to trust the system CAs"},
	"sasl":              {form: "{mechanism: SCRAM-SHA-512, user: migrator, password: {env: KAFKA_PASSWORD}}"},
	"digest":            {form: "{user: migrator, password: {env: ZK_PASSWORD}}"},

	"migrations":  {key: "name", form: "- name: payments, with its other keys indented under name"},
	"brokers":     {key: "id", value: "host", form: "- {id: 1, host: b1}"},
	"controllers": {key: "id", value: "host", form: "- {id: 3001, host: c1}"},
	"settings":    {key: "key", value: "value", form: "- {key: log.dirs, value: /var/lib/kafka}"},
	"soak":        {key: "phase", value: "duration", form: "- {phase: dual-write, duration: 72h}"},
	"waivers":     {key: "code", value: "reason", form: "- {code: MIG283, reason: scratch topics with one replica}"},
	"receivers":   {key: "name", form: "- {name: pager, kind: webhook, url: \"https://pager.example.org/in\"}"},
	"roles":       {key: "value", value: "role", form: "- {value: kafka-admins, role: approver}"},
}

func lastKey(path string) string {
	path = indexes.ReplaceAllString(path, "")
	return path[strings.LastIndexByte(path, '.')+1:]
}

// formOf is what to write for a mapping.
func formOf(at string, t reflect.Type) string {
	if form := shapes[lastKey(at)].form; form != "" {
		return strings.TrimPrefix(form, "- ")
	}
	return "key: value, with the keys " + listed(keysIn(t))
}

func shapeOf(node ast.Node) string {
	switch node.(type) {
	case *ast.SequenceNode:
		return "a list"
	case *ast.MappingNode, *ast.MappingValueNode:
		return "a mapping"
	}
	return "a single value"
}

// reshape gives a part its full form where another one is clear, and leaves it as it
// is otherwise. New nodes keep the places of the old ones.
func (r *reader) reshape(at string, node ast.Node, kind reflect.Type) ast.Node {
	full, s := r.resolve(at, node), shapes[lastKey(at)]
	if full == nil || full.Type() == ast.NullType {
		return node
	}
	word, single := full.(ast.ScalarNode)
	switch {
	case kind.Kind() == reflect.Slice && len(entries(full)) > 0 && s.key != "":
		return r.listOf(full, s, keysIn(kind.Elem()))
	case !single || strings.HasSuffix(at, "]"):
		return node
	case kind == reflect.TypeFor[*rawTLS]() && yes(word.GetToken().Value):
		return ast.Mapping(word.GetToken(), true)
	case kind == reflect.TypeFor[*rawTLS]() && no(word.GetToken().Value), lastKey(at) == "canary" && yes(word.GetToken().Value):
		return ast.Null(word.GetToken())
	case lastKey(at) == "canary" && no(word.GetToken().Value):
		return mappingOf(word.GetToken(), "off", ast.String(token.String("true", "true", word.GetToken().Position)))
	case kind == reflect.TypeFor[[]rawSetting]() && strings.Contains(textOf(full), "="):
		return propertyLines(full)
	case takesKeys(kind) && assignment.MatchString(word.GetToken().Value): // version:3.9.2
		m := assignment.FindStringSubmatch(word.GetToken().Value)
		if _, ok := find(keysIn(structOf(kind)), m[1]); ok {
			name := ast.String(token.String(word.GetToken().Value, "", word.GetToken().Position))
			return ast.Mapping(word.GetToken(), true, ast.MappingValue(word.GetToken(), name, ast.Null(word.GetToken())))
		}
	}
	if s.word != "" && takesKeys(kind) {
		return mappingOf(word.GetToken(), s.word, word)
	}
	return node
}

func textOf(node ast.Node) string {
	var t text
	_ = t.UnmarshalYAML(node) // keeps any shape
	return t.value
}

// propertyLines are settings as a properties file has them.
func propertyLines(node ast.Node) ast.Node {
	list, at := ast.Sequence(node.GetToken(), true), node.GetToken()
	for line := range strings.Lines(textOf(node)) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		if key == "" || key[0] == '#' {
			continue
		}
		one := mappingOf(at, "key", ast.String(token.String(strings.TrimSpace(key), "", at.Position)))
		one.Values = append(one.Values, mappingOf(at, "value", ast.String(token.String(strings.TrimSpace(value), "", at.Position))).Values...)
		list.Values = append(list.Values, one)
	}
	return list
}

func structOf(kind reflect.Type) reflect.Type {
	if kind.Kind() == reflect.Pointer {
		return kind.Elem()
	}
	return kind
}

// takesKeys says whether a raw type is a mapping.
func takesKeys(kind reflect.Type) bool {
	kind = structOf(kind)
	return kind.Kind() == reflect.Struct && !reflect.PointerTo(kind).Implements(reflect.TypeFor[yaml.NodeUnmarshaler]())
}

// expandShorthand gives entries such as `dual-write: 72h` and log.dirs=/data their keys.
func (r *reader) expandShorthand(at string, values []ast.Node, kind reflect.Type) []ast.Node {
	s := shapes[lastKey(at)]
	if s.value == "" {
		return values
	}
	keys := keysIn(structOf(kind))
	var out []ast.Node
	for _, v := range values {
		full := r.resolve(at, v)
		_, single := full.(ast.ScalarNode)
		switch pairs := entries(full); {
		case single && s.key == "key" && strings.Contains(textOf(full), "="):
			out = append(out, propertyLines(full).(*ast.SequenceNode).Values...)
		case len(pairs) == 1 && pairs[0].Value != nil && pairs[0].Value.Type() != ast.NullType && r.unknownKey(keyOf(pairs[0]), s, keys):
			out = append(out, r.listOf(full, s, keys).(*ast.SequenceNode).Values...)
		default:
			out = append(out, v)
		}
	}
	return out
}

// unknownKey says whether a key is none that an entry can have, however it is written.
func (r *reader) unknownKey(name string, s shape, keys []field) bool {
	if s.key == "key" {
		return strings.Contains(name, ".")
	}
	return name != "<<" && !strings.HasPrefix(name, "x-") && !assignment.MatchString(name) && nearest(name, keys) == ""
}

// alone makes a file of the one migration that stands there without its list.
func alone(doc ast.Node) ast.Node {
	m, ok := unwrap(doc).(*ast.MappingNode)
	if !ok {
		return doc
	}
	has := func(key string) bool {
		return slices.ContainsFunc(m.Values, func(e *ast.MappingValueNode) bool { return keyOf(e) == key })
	}
	if nearest := slices.ContainsFunc(m.Values, func(e *ast.MappingValueNode) bool { return levenshtein(folded(keyOf(e)), "migrations") < 4 }); nearest || !has("zookeeper") || !has("kafka") {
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
	file.Values = append(file.Values, mappingOf(m.Start, "migrations", list).Values...)
	return &file
}

// listOf makes a list of {dual-write: 72h}, and of the single entry that stands
// without its dash.
func (r *reader) listOf(node ast.Node, s shape, keys []field) ast.Node {
	list := ast.Sequence(node.GetToken(), true)
	for _, entry := range entries(node) {
		if _, ok := find(keys, keyOf(entry)); ok {
			list.Values = []ast.Node{node}
			return list
		}
	}
	for _, entry := range entries(node) {
		if entry.Key.IsMergeKey() || strings.HasPrefix(keyOf(entry), "x-") {
			continue
		}
		one := mappingOf(entry.Start, s.key, entry.Key)
		value := r.resolve("", entry.Value)
		if inner := entries(value); len(inner) > 0 && s.key != "key" {
			one.Values = append(one.Values, inner...)
		} else if s.value != "" {
			one.Values = append(one.Values, mappingOf(entry.Start, s.value, entry.Value).Values...)
		}
		list.Values = append(list.Values, one)
	}
	return list
}

func mappingOf(at *token.Token, key string, value ast.Node) *ast.MappingNode {
	name := ast.String(token.String(key, key, value.GetToken().Position))
	return ast.Mapping(at, true, ast.MappingValue(at, name, value))
}
