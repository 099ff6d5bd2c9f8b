package schema

import (
	"cmp"
	"flag"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"migrator/internal/base/lists"
	"migrator/internal/datadir/journal"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

var update = flag.Bool("update", false, "write the description of a new format")

// fieldsOf lists the stored fields of a type. Go names are left out, because they are not stored.
func fieldsOf(path string, t reflect.Type) (fields []string) {
	switch kind := t.Kind(); {
	case kind == reflect.Pointer:
		return fieldsOf(path, t.Elem())
	case kind == reflect.Slice, kind == reflect.Map:
		return fieldsOf(path+"[]", t.Elem())
	case kind != reflect.Struct, t.PkgPath() == "time":
		return []string{"field " + path + " " + kind.String()}
	}
	for field := range t.Fields() {
		switch name, _, _ := strings.Cut(field.Tag.Get("json"), ","); {
		case field.Anonymous && name == "":
			fields = append(fields, fieldsOf(path, field.Type)...)
		case field.IsExported() && name != "-":
			fields = append(fields, fieldsOf(path+"."+cmp.Or(name, field.Name), field.Type)...)
		}
	}
	return fields
}

func describeFormat() []string {
	lines := fieldsOf("body", reflect.TypeFor[record.Body]())
	for _, kind := range record.Kinds() {
		lines = append(lines, "entry "+string(kind))
	}
	for _, kind := range plan.ActionKinds() {
		lines = append(lines, "action "+string(kind))
	}
	for _, gate := range gates.All() {
		lines = append(lines, "gate "+gate.Name)
	}
	slices.Sort(lines)
	return lines
}

// A release ignores the fields that it does not know, so only the number makes it refuse them.
func TestFormat_RisesWhenAJournalCanContainMore(t *testing.T) {
	path, now := fmt.Sprintf("testdata/format-%d.txt", journal.Format), describeFormat()
	stored, err := os.ReadFile(path)
	if err != nil && *update {
		stored = []byte(strings.Join(now, "\n") + "\n")
		err = os.WriteFile(path, stored, 0o644)
	}
	if err != nil {
		t.Fatalf("%v; run make update", err)
	}
	if added := lists.Without(now, strings.Split(string(stored), "\n")); len(added) > 0 {
		t.Errorf("format %d lacks %q: raise journal.Format, delete %s, and run make update", journal.Format, added, path)
	}
}
