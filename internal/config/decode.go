package config

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"

	"migrator/internal/base/limit"
)

// reader decodes a YAML syntax tree into the raw types and continues after errors. The library's
// decoder stops at the first error, and its messages refer to Go types.
type reader struct {
	c         *checker
	root      reflect.Type
	anchors   map[string]ast.Node         // the most recent node for each &name
	aliases   map[*ast.AliasNode]ast.Node // the target of each *name
	remaining int                         // node budget, because nested aliases can expand exponentially
}

// read decodes the document into raw, which must point to a raw type.
func (c *checker) read(raw any) {
	r := &reader{c: c, root: reflect.TypeOf(raw), anchors: map[string]ast.Node{}, aliases: map[*ast.AliasNode]ast.Node{}, remaining: int(limit.Expanded.Max)}
	if r.root == reflect.TypeFor[*rawFile]() {
		c.doc = wrapSingleMigration(c.doc)
	}
	r.indexAliases(c.doc)
	r.decodeValue("", c.doc, reflect.ValueOf(raw).Elem())
	switch {
	case r.tooManyErrors():
		last := c.problems[len(c.problems)-1]
		c.addAt(place{last.Line, last.Column}, "", "the file %v, so the rest was not checked", limit.ExceededError{Limit: limit.KeyErrors})
		c.doc = nil
	case r.remaining <= 0:
		c.add("", "the file %v: write the repeated parts out", limit.ExceededError{Limit: limit.Expanded})
		c.doc = nil
	}
}

func (r *reader) tooManyErrors() bool { return limit.KeyErrors.Check(len(r.c.problems)) != nil }

// indexAliases records the target of each alias. An anchor is registered only after its value has
// been visited, which prevents cycles.
func (r *reader) indexAliases(node ast.Node) {
	switch n := node.(type) {
	case *ast.AliasNode:
		r.aliases[n] = r.anchors[n.Value.GetToken().Value]
	case *ast.AnchorNode:
		r.indexAliases(n.Value)
		r.anchors[n.Name.GetToken().Value] = n.Value
	case *ast.TagNode:
		r.indexAliases(n.Value)
	case *ast.SequenceNode:
		for _, v := range n.Values {
			r.indexAliases(v)
		}
	case *ast.MappingNode, *ast.MappingValueNode:
		for _, entry := range entries(n) {
			r.indexAliases(entry.Value)
		}
	}
}

func (r *reader) decodeValue(at string, node ast.Node, to reflect.Value) {
	node = r.resolve(at, node)
	if r.remaining--; r.remaining <= 0 || r.tooManyErrors() || node == nil || node.Type() == ast.NullType {
		return
	}
	if to.Kind() == reflect.Pointer {
		to.Set(reflect.New(to.Type().Elem()))
		to = to.Elem()
	}
	if leaf, ok := to.Addr().Interface().(yaml.NodeUnmarshaler); ok {
		_ = leaf.UnmarshalYAML(r.expandAliases(at, node)) // accepts any node; validation comes later
		return
	}
	if to.Kind() == reflect.Slice {
		r.decodeList(at, node, to)
		return
	}
	r.decodeMapping(at, node, to)
}

// markUnreadable reports a node that cannot be decoded, and suppresses follow-up errors under it.
func (r *reader) markUnreadable(at, format string, args ...any) {
	r.c.add(at, format, args...)
	r.c.spoilt = append(r.c.spoilt, at)
}

func (r *reader) decodeList(at string, node ast.Node, to reflect.Value) {
	list, ok := node.(*ast.SequenceNode)
	if !ok {
		r.markUnreadable(at, "found %s, expected a list: write %s", describeNodeType(node), shapes[lastKey(at)].example)
		return
	}
	list.Values = r.expandShorthand(at, list.Values, to.Type().Elem())
	r.c.sizes[at] = len(list.Values)
	to.Set(reflect.MakeSlice(to.Type(), len(list.Values), len(list.Values)))
	for i := range list.Values {
		childPath := fmt.Sprintf("%s[%d]", at, i)
		list.Values[i] = r.reshape(childPath, list.Values[i], to.Type().Elem())
		r.decodeValue(childPath, list.Values[i], to.Index(i))
	}
}

func (r *reader) decodeMapping(at string, node ast.Node, to reflect.Value) {
	if at == "" && len(entries(node)) == 0 && r.root == reflect.TypeFor[*rawFile]() {
		r.markUnreadable("", "this is not a migrations.yaml file, which starts with `migrations:` followed by `- name: ...`; `migrator init` generates one")
		return
	}
	if len(entries(node)) == 0 {
		if m, ok := node.(*ast.MappingNode); !ok || len(m.Values) > 0 {
			r.markUnreadable(at, "found %s, expected a mapping: write %s", describeNodeType(node), mappingExample(at, to.Type()))
		}
		return
	}
	keys := yamlFields(to.Type())
	for _, entry := range r.mergeEntries(at, node, keys) {
		name := keyOf(entry)
		field, ok := findField(keys, name)
		if !ok {
			continue // already reported
		}
		childPath := strings.TrimPrefix(at+"."+name, ".")
		entry.Value = r.reshape(childPath, entry.Value, field.kind)
		r.decodeValue(childPath, entry.Value, to.FieldByIndex(field.index))
	}
}

// mergeEntries returns a mapping's entries, followed by the entries from << merge keys that the
// mapping does not override.
func (r *reader) mergeEntries(at string, node ast.Node, keys []field) []*ast.MappingValueNode {
	seen := map[string]*ast.MappingValueNode{}
	var out []*ast.MappingValueNode
	for i, entry := range entries(node) {
		if r.remaining--; r.remaining <= 0 || r.tooManyErrors() {
			break
		}
		if entry.Key.IsMergeKey() || !r.checkKey(at, entries(node)[:i], entry, keys) {
			continue
		}
		name := keyOf(entry)
		if first := seen[name]; first != nil {
			p := start(entry.Key)
			r.c.addAt(p, strings.TrimPrefix(at+"."+name, "."), "duplicate key, first defined on line %d: keep only one", start(first.Key).line)
			continue
		}
		seen[name], out = entry, append(out, entry)
	}
	return r.appendMerged(at, node, out, func(source ast.Node) []*ast.MappingValueNode { return r.mergeEntries(at, source, keys) })
}

// freeEntries is mergeEntries for a mapping whose keys are data, such as the names of Kafka configs.
func (r *reader) freeEntries(node ast.Node) []*ast.MappingValueNode {
	own := slices.DeleteFunc(slices.Clone(entries(node)), func(e *ast.MappingValueNode) bool {
		return e.Key.IsMergeKey() || strings.HasPrefix(keyOf(e), "x-")
	})
	r.remaining -= len(entries(node))
	return r.appendMerged("", node, own, r.freeEntries)
}

// appendMerged reads the mappings that a node merges, and appends the entries whose keys are new.
func (r *reader) appendMerged(at string, node ast.Node, out []*ast.MappingValueNode, read func(ast.Node) []*ast.MappingValueNode) []*ast.MappingValueNode {
	var from []ast.Node
	for _, entry := range entries(node) {
		if entry.Key.IsMergeKey() {
			from = append(from, entry.Value)
		}
	}
	taken := map[string]bool{}
	for _, entry := range out {
		taken[keyOf(entry)] = true
	}
	for len(from) > 0 && r.remaining > 0 {
		r.remaining--
		source := r.resolve(at, from[0])
		from = from[1:]
		if list, ok := source.(*ast.SequenceNode); ok {
			from = append(append([]ast.Node{}, list.Values...), from...)
			continue
		}
		for _, entry := range read(source) {
			if !taken[keyOf(entry)] {
				out, taken[keyOf(entry)] = append(out, entry), true
			}
		}
	}
	return out
}

// resolve returns the target of an alias, or the node itself if it is not an alias.
func (r *reader) resolve(at string, node ast.Node) ast.Node {
	node = unwrap(node)
	alias, ok := node.(*ast.AliasNode)
	if !ok {
		return node
	}
	if r.remaining--; r.aliases[alias] == nil {
		// Omit the value from the message: it may be an unquoted password that starts with *.
		r.markUnreadable(at, "a value that starts with * is a YAML alias, but no earlier anchor (&) has this name: put the value in quotes")
		return nil
	}
	return r.resolve(at, r.aliases[alias])
}

// expandAliases returns a subtree with all aliases resolved, for types with a custom unmarshaler.
func (r *reader) expandAliases(at string, node ast.Node) ast.Node {
	node = r.resolve(at, node)
	if r.remaining--; r.remaining <= 0 {
		return nil
	}
	switch n := node.(type) {
	case *ast.SequenceNode:
		out := *n
		out.Values = nil
		for _, v := range n.Values {
			out.Values = append(out.Values, r.expandAliases(at, v))
		}
		return &out
	case *ast.MappingNode:
		out := *n
		out.Values = nil
		for _, v := range n.Values {
			one := *v
			one.Value = r.expandAliases(at, v.Value)
			out.Values = append(out.Values, &one)
		}
		return &out
	}
	return node
}
