package config

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
)

// reader puts the tree of a file into the raw types and goes on after each fault:
// the library's own decoder ends at the first, and speaks of Go's types.
type reader struct {
	c      *checker
	root   reflect.Type
	marked map[string]ast.Node         // the last part so far that &name marks
	meant  map[*ast.AliasNode]ast.Node // what each *name stands for
	left   int                         // parts that may still be read: aliases of aliases make a small file endless
}

const maxValues = 1 << 18

// read fills raw, which points to a raw type.
func (c *checker) read(raw any) {
	r := &reader{c: c, root: reflect.TypeOf(raw), marked: map[string]ast.Node{}, meant: map[*ast.AliasNode]ast.Node{}, left: maxValues}
	if r.root == reflect.TypeFor[*rawFile]() {
		c.doc = alone(c.doc)
	}
	r.follow(c.doc)
	r.value("", c.doc, reflect.ValueOf(raw).Elem())
	if r.left <= 0 {
		c.add("", "YAML aliases expand this file beyond the size limit: write the repeated parts out")
	}
}

// follow finds what aliases stand for. A part counts once it has ended, so that none
// is within itself.
func (r *reader) follow(node ast.Node) {
	switch n := node.(type) {
	case *ast.AliasNode:
		r.meant[n] = r.marked[n.Value.GetToken().Value]
	case *ast.AnchorNode:
		r.follow(n.Value)
		r.marked[n.Name.GetToken().Value] = n.Value
	case *ast.TagNode:
		r.follow(n.Value)
	case *ast.SequenceNode:
		for _, v := range n.Values {
			r.follow(v)
		}
	case *ast.MappingNode, *ast.MappingValueNode:
		for _, entry := range entries(n) {
			r.follow(entry.Value)
		}
	}
}

func (r *reader) value(at string, node ast.Node, to reflect.Value) {
	node = r.resolve(at, node)
	if r.left--; r.left <= 0 || node == nil || node.Type() == ast.NullType {
		return
	}
	if to.Kind() == reflect.Pointer {
		to.Set(reflect.New(to.Type().Elem()))
		to = to.Elem()
	}
	if leaf, ok := to.Addr().Interface().(yaml.NodeUnmarshaler); ok {
		_ = leaf.UnmarshalYAML(r.whole(at, node)) // keeps any shape, for the check
		return
	}
	if to.Kind() == reflect.Slice {
		r.list(at, node, to)
		return
	}
	r.mapping(at, node, to)
}

// markUnreadable notes a part that cannot be read at all.
func (r *reader) markUnreadable(at, format string, args ...any) {
	r.c.add(at, format, args...)
	r.c.spoilt = append(r.c.spoilt, at)
}

func (r *reader) list(at string, node ast.Node, to reflect.Value) {
	list, ok := node.(*ast.SequenceNode)
	if !ok {
		r.markUnreadable(at, "found %s, expected a list: write %s", shapeOf(node), shapes[lastKey(at)].form)
		return
	}
	list.Values = r.expandShorthand(at, list.Values, to.Type().Elem())
	r.c.sizes[at] = len(list.Values)
	to.Set(reflect.MakeSlice(to.Type(), len(list.Values), len(list.Values)))
	for i := range list.Values {
		here := fmt.Sprintf("%s[%d]", at, i)
		list.Values[i] = r.reshape(here, list.Values[i], to.Type().Elem())
		r.value(here, list.Values[i], to.Index(i))
	}
}

func (r *reader) mapping(at string, node ast.Node, to reflect.Value) {
	if at == "" && len(entries(node)) == 0 && r.root == reflect.TypeFor[*rawFile]() {
		r.markUnreadable("", "this is not a migrations.yaml file, which starts with `migrations:` followed by `- name: ...`; `migrator init` generates one")
		return
	}
	if len(entries(node)) == 0 {
		if m, ok := node.(*ast.MappingNode); !ok || len(m.Values) > 0 {
			r.markUnreadable(at, "found %s, expected a mapping: write %s", shapeOf(node), formOf(at, to.Type()))
		}
		return
	}
	keys := keysIn(to.Type())
	for _, entry := range r.merged(at, node, keys) {
		name := keyOf(entry)
		field, ok := find(keys, name)
		if !ok {
			continue // said already
		}
		here := strings.TrimPrefix(at+"."+name, ".")
		entry.Value = r.reshape(here, entry.Value, field.kind)
		r.value(here, entry.Value, to.FieldByIndex(field.index))
	}
}

// merged is a mapping's own entries and, for keys that it has not, those that <<
// brings from elsewhere.
func (r *reader) merged(at string, node ast.Node, keys []field) []*ast.MappingValueNode {
	seen := map[string]*ast.MappingValueNode{}
	var out []*ast.MappingValueNode
	var from []ast.Node
	for i, entry := range entries(node) {
		if entry.Key.IsMergeKey() {
			from = append(from, entry.Value)
			continue
		}
		if !r.known(at, entries(node)[:i], entry, keys) {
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
	for len(from) > 0 && r.left > 0 {
		r.left--
		source := r.resolve(at, from[0])
		from = from[1:]
		if list, ok := source.(*ast.SequenceNode); ok {
			from = append(append([]ast.Node{}, list.Values...), from...)
			continue
		}
		for _, entry := range r.merged(at, source, keys) {
			if name := keyOf(entry); seen[name] == nil {
				seen[name], out = entry, append(out, entry)
			}
		}
	}
	return out
}

// resolve is what an alias stands for, and any other part itself.
func (r *reader) resolve(at string, node ast.Node) ast.Node {
	node = unwrap(node)
	alias, ok := node.(*ast.AliasNode)
	if !ok {
		return node
	}
	if r.left--; r.meant[alias] == nil {
		// Not quoted: an unquoted password may begin with a star.
		r.markUnreadable(at, "a value that starts with * is a YAML alias, but no earlier anchor (&) has this name: put the value in quotes")
		return nil
	}
	return r.resolve(at, r.meant[alias])
}

// whole is a part of the tree without aliases, for types that read it themselves.
func (r *reader) whole(at string, node ast.Node) ast.Node {
	node = r.resolve(at, node)
	if r.left--; r.left <= 0 {
		return nil
	}
	switch n := node.(type) {
	case *ast.SequenceNode:
		out := *n
		out.Values = nil
		for _, v := range n.Values {
			out.Values = append(out.Values, r.whole(at, v))
		}
		return &out
	case *ast.MappingNode:
		out := *n
		out.Values = nil
		for _, v := range n.Values {
			one := *v
			one.Value = r.whole(at, v.Value)
			out.Values = append(out.Values, &one)
		}
		return &out
	}
	return node
}
