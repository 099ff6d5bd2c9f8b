package config

import (
	"reflect"
	"strings"
	"testing"
)

// Each variable sets exactly one field, and every field has a variable.
func TestProcessKeys_DocumentEveryVariable(t *testing.T) {
	for _, k := range ProcessKeys() {
		t.Setenv(k.Path, "") // clear any inherited value
	}
	defaults, err := LoadProcess(nil)
	if err != nil {
		t.Fatal(err)
	}
	set := map[string]string{}
	for _, k := range ProcessKeys() {
		t.Run(k.Path, func(t *testing.T) {
			if value, ok := parseLiteral(k.Default); ok {
				t.Setenv(k.Path, value)
				if got, err := LoadProcess(nil); err != nil || got != defaults {
					t.Errorf("documented default %s is not the actual default: %+v, %v", value, got, err)
				}
			}
			t.Setenv(k.Path, k.Example)
			got, err := LoadProcess(nil)
			if err != nil {
				t.Fatalf("the example %s: %v", k.Example, err)
			}
			var fields []string
			for i := range reflect.TypeFor[Process]().NumField() {
				if !reflect.ValueOf(got).Field(i).Equal(reflect.ValueOf(defaults).Field(i)) {
					fields = append(fields, reflect.TypeFor[Process]().Field(i).Name)
				}
			}
			if len(fields) != 1 {
				t.Fatalf("%s=%s sets %v", k.Path, k.Example, fields)
			}
			set[fields[0]] = k.Path
		})
	}
	for i := range reflect.TypeFor[Process]().NumField() {
		if name := reflect.TypeFor[Process]().Field(i).Name; set[name] == "" {
			t.Errorf("no variable in keys.go sets %s; documented variables: %s", name, strings.Join(variableNames(), ", "))
		}
	}
}

func variableNames() []string {
	var out []string
	for _, k := range ProcessKeys() {
		out = append(out, k.Path)
	}
	return out
}
