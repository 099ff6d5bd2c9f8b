package config

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"
)

// text is a YAML scalar in its original spelling, so that version 3.10 does not become 3.1.
type text struct {
	value string
	set   bool
	not   string // describes the node if it is not a scalar, such as "a list"
	list  string // the comma-separated values, if the node is a list of scalars
}

// joined converts a YAML list to a comma-separated value, as used in Kafka's properties files.
func (t text) joined() text {
	if t.list == "" {
		return t
	}
	return text{value: t.list, set: true}
}

// UnmarshalYAML stores any scalar. A list or mapping is recorded for later validation.
func (t *text) UnmarshalYAML(node ast.Node) error {
	t.set = true
	if joined, ok := splitScalar(unwrap(node)); ok {
		t.value = joined
		return nil
	}
	switch n := unwrap(node).(type) {
	case *ast.StringNode:
		t.value = n.Value
		if n.Token.Type == token.StringType {
			t.value = trimPasted(n.Value)
		}
	case *ast.LiteralNode:
		t.value = n.Value.Value
	case *ast.SequenceNode:
		t.not = "a list"
		t.list = joinScalars(n)
	case *ast.MappingNode, *ast.MappingValueNode:
		t.not = "a mapping"
	case nil:
		t.not = "a tag without a value"
	default:
		t.value = n.GetToken().Value
	}
	return nil
}

func joinScalars(list *ast.SequenceNode) string {
	var values []string
	for _, item := range list.Values {
		var one text
		if _ = one.UnmarshalYAML(item); one.not != "" { // never fails
			return ""
		}
		values = append(values, one.value)
	}
	return strings.Join(values, ",")
}

// trimPasted strips the Unicode spaces and typographic quotes that word processors and web pages
// add around a value. YAML treats them as part of an unquoted scalar.
func trimPasted(text string) string {
	text = strings.TrimFunc(text, unicode.IsSpace)
	first, n := utf8.DecodeRuneInString(text)
	last, m := utf8.DecodeLastRuneInString(text)
	if len(text) > n+m && strings.ContainsRune("“”„«»‘’‚", first) && strings.ContainsRune("“”«»‘’", last) {
		return text[n : len(text)-m]
	}
	return text
}

// splitScalar recovers a scalar that was parsed as a mapping: an unquoted {id}, or b1:9092 in a
// flow list inside a flow mapping. goccy/go-yaml 1.19 splits the latter, although YAML requires a
// space after such a colon.
func splitScalar(node ast.Node) (string, bool) {
	pairs := entries(node)
	if len(pairs) != 1 || pairs[0].Value == nil {
		return "", false
	}
	pair := pairs[0]
	if m, ok := node.(*ast.MappingNode); ok && m.IsFlowStyle && pair.Start == pair.Key.GetToken() { // {id} without quotes
		return "{" + keyOf(pair) + "}", true
	}
	key, colon, value := pair.Key.GetToken(), pair.Start, pair.Value.GetToken()
	if _, scalar := pair.Value.(ast.ScalarNode); !scalar || key == nil || colon == nil || value == nil || key.Indicator == token.QuotedScalarIndicator {
		return "", false
	}
	if key.Position.Line != value.Position.Line || key.Position.Column+len([]rune(key.Value)) != colon.Position.Column || colon.Position.Column+1 != value.Position.Column {
		return "", false
	}
	return key.Value + ":" + value.Value, true
}

// texts is a list of scalars, or a single value in place of the list.
type texts struct {
	items []text
	set   bool
	one   *text
}

// UnmarshalYAML decodes a list, and records any other node for later validation.
func (t *texts) UnmarshalYAML(node ast.Node) error {
	t.set = true
	list, ok := unwrap(node).(*ast.SequenceNode)
	if !ok {
		t.one = &text{}
		return t.one.UnmarshalYAML(node)
	}
	for _, item := range list.Values {
		var one text
		if item != nil && item.Type() != ast.NullType {
			_ = one.UnmarshalYAML(item) // never fails
		}
		t.items = append(t.items, one)
	}
	return nil
}
