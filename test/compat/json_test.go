package compat

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/types"
	"maps"
	"reflect"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

// encoders write their last argument as a JSON document for users.
var encoders = []string{"printJSON", "answer", "sendValue", "c.JSON"}

// otherDocuments need no encoder: webhooks, requests and errors.
var otherDocuments = []string{"notify.Message", "httpapi.order", "httpapi.fleetApproval", "httpapi.fleetSelection", "httpapi.problem"}

// schema is a set of lines: "document TYPE", "TYPE FIELD TYPE" and "TYPE = VALUE".
type schema struct {
	lines, visited map[string]bool
}

// describeTypes reads types rather than samples, so that it also finds rare fields and values.
func describeTypes(sources []*packages.Package, names ...string) schema {
	s := schema{map[string]bool{}, map[string]bool{}}
	for _, p := range sources {
		for _, name := range p.Types.Scope().Names() {
			if slices.Contains(names, p.Name+"."+name) {
				s.lines["document "+s.describe(p.Types.Scope().Lookup(name).Type(), "")] = true
			}
		}
	}
	return s
}

// describeJSON describes every document that users send or receive.
func describeJSON(sources []*packages.Package) []string {
	s := describeTypes(sources, otherDocuments...)
	for _, p := range sources {
		for _, file := range p.Syntax {
			for node := range ast.Preorder(file) {
				if call, ok := node.(*ast.CallExpr); ok && slices.Contains(encoders, types.ExprString(call.Fun)) && len(call.Args) > 1 {
					s.addDocument(p, call.Args[len(call.Args)-1])
				}
			}
		}
	}
	return slices.Sorted(maps.Keys(s.lines))
}

func (s schema) addDocument(p *packages.Package, value ast.Expr) {
	literal, isLiteral := value.(*ast.CompositeLit)
	if _, isMap := p.TypesInfo.TypeOf(value).(*types.Map); !isLiteral || !isMap {
		s.lines["document "+s.describe(p.TypesInfo.TypeOf(value), p.Name)] = true
		return
	}
	s.lines["document "+p.Name] = true
	for _, element := range literal.Elts {
		pair := element.(*ast.KeyValueExpr)
		s.addField(p.Name, strings.Trim(types.ExprString(pair.Key), `"`), p.TypesInfo.TypeOf(pair.Value), "")
	}
}

// describe adds a type to the schema and returns its name. An anonymous struct is named by its place.
func (s schema) describe(t types.Type, place string) string {
	switch t := types.Unalias(t).(type) {
	case *types.Pointer:
		return s.describe(t.Elem(), place)
	case *types.Map:
		return "{}" + s.describe(t.Elem(), place)
	case interface{ Elem() types.Type }:
		return "[]" + s.describe(t.Elem(), place)
	case *types.Struct:
		s.addFields(place, t)
		return place
	case *types.Named:
		return s.describeNamed(t)
	case *types.Basic:
		if t.Info()&types.IsNumeric != 0 && t.Kind() != types.Byte {
			return "number"
		}
		return t.Name()
	}
	return "any"
}

func (s schema) describeNamed(t *types.Named) string {
	pkg, name := t.Obj().Pkg(), types.TypeString(t, (*types.Package).Name)
	_, isStruct := t.Underlying().(*types.Struct)
	switch {
	case name == "jsontext.Value": // since Go 1.27, json.RawMessage is an alias of it
		return "json.RawMessage"
	case pkg == nil || !strings.HasPrefix(pkg.Path(), "migrator/") || s.visited[name]:
		return name
	case strings.HasPrefix(name, "facts.Fact["): // it marshals its unexported value
		return "fact:" + s.describe(t.TypeArgs().At(0), name)
	case !isStruct && t.Underlying() != types.Typ[types.String]:
		return s.describe(t.Underlying(), name)
	}
	s.visited[name] = true
	s.describe(t.Underlying(), name)
	for _, constant := range pkg.Scope().Names() {
		if c, ok := pkg.Scope().Lookup(constant).(*types.Const); ok && types.Identical(c.Type(), t) {
			s.lines[fmt.Sprint(name, " = ", c.Val().ExactString())] = true
		}
	}
	return name
}

func (s schema) addFields(owner string, t *types.Struct) {
	for i := range t.NumFields() {
		field := t.Field(i)
		key, options, _ := strings.Cut(reflect.StructTag(t.Tag(i)).Get("json"), ",")
		inner := field.Type()
		if pointer, ok := inner.(*types.Pointer); ok {
			inner = pointer.Elem()
		}
		if embedded, ok := inner.Underlying().(*types.Struct); ok && field.Embedded() && key == "" {
			s.addFields(owner, embedded)
		} else if field.Exported() && key != "-" {
			s.addField(owner, cmp.Or(key, field.Name()), inner, options)
		}
	}
}

func (s schema) addField(owner, key string, t types.Type, options string) {
	s.lines[strings.TrimSpace(owner+" "+key+" "+s.describe(t, owner+"."+key)+" "+options)] = true
}
