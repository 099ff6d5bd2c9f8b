package config

import (
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

// shared are the types that several places have. The manual explains their keys once.
var shared = map[reflect.Type]string{
	reflect.TypeFor[rawMigration](): "",
	reflect.TypeFor[rawSettings]():  "broker_defaults.",
	reflect.TypeFor[rawAccess]():    "access.",
	reflect.TypeFor[rawCommands]():  "commands.",
	reflect.TypeFor[rawDeliver]():   "deliver.",
	reflect.TypeFor[rawTLS]():       "tls.",
	reflect.TypeFor[rawSASL]():      "sasl.",
	reflect.TypeFor[rawDigest]():    "digest.",
}

// Whoever adds a key writes a line for it into keys.go.
func TestEveryKeyIsExplained(t *testing.T) {
	had := map[string]bool{}
	walk(reflect.TypeFor[rawFile](), "", had)
	walk(reflect.TypeFor[[]rawUser](), "[].", had)
	told := map[string]bool{}
	for _, s := range KeySections() {
		for _, k := range s.Keys {
			if told[k.Path] {
				t.Errorf("%s is explained twice in keys.go", k.Path)
			}
			told[k.Path] = true
			if !had[k.Path] {
				t.Errorf("keys.go explains %s, which no file can have", k.Path)
			}
			if k.Meaning == "" || k.Form == "" {
				t.Errorf("keys.go says too little of %s", k.Path)
			}
		}
	}
	for path := range had {
		if !told[path] {
			t.Errorf("%s has no line in keys.go, from which docs/reference/configuration.md is made", path)
		}
	}
}

// walk collects the keys of a raw type, whatever lists and pointers lead to it.
func walk(typ reflect.Type, at string, had map[string]bool) {
	switch typ.Kind() {
	case reflect.Pointer:
		walk(typ.Elem(), at, had)
		return
	case reflect.Slice:
		if at != "[]." && !strings.HasSuffix(at, "[].") {
			at = strings.TrimSuffix(at, ".") + "[]."
		}
		walk(typ.Elem(), at, had)
		return
	case reflect.Struct:
	default:
		return
	}
	if own, ok := shared[typ]; ok {
		at = own
	}
	for i := range typ.NumField() {
		f := typ.Field(i)
		key, options, tagged := strings.Cut(f.Tag.Get("yaml"), ",")
		switch {
		case key != "":
			had[at+key] = true
			walk(f.Type, at+key+".", had)
		case tagged && options == "inline" && shared[f.Type] == "": // others stand where they are explained
			walk(f.Type, at, had)
		case !f.IsExported() && typ == reflect.TypeFor[rawTLS](): // filled from a client.properties
		case !tagged: // a type that reads several shapes keeps its keys within
			walk(f.Type, at, had)
		}
	}
}

// TestExamplesAndDefaultsOfKeysAreTaken writes each example, and each default that is a
// value, into a whole file.
func TestExamplesAndDefaultsOfKeysAreTaken(t *testing.T) {
	for _, s := range KeySections() {
		for _, k := range s.Keys {
			if s.Title == usersFile {
				continue // made by `migrator token`, whose own test reads it back
			}
			t.Run(k.Path, func(t *testing.T) {
				if k.Example != "" {
					_, at, err := with(t, k.Path, k.Example)
					var problems *Problems
					if errors.As(err, &problems) {
						for _, p := range problems.List {
							if strings.HasPrefix(p.Path, at) {
								t.Errorf("the example %s: %s", k.Example, p.In("migrations.yaml"))
							}
						}
					} else if err != nil {
						t.Error(err)
					}
				}
				value, ok := literal(k.Default)
				if !ok {
					return
				}
				without, _, err := with(t, k.Path, "")
				if err != nil {
					t.Fatal(err)
				}
				said, _, err := with(t, k.Path, value)
				if err != nil {
					t.Fatal(err)
				}
				places := cmpopts.IgnoreTypes(Problem{})
				steady := cmpopts.IgnoreFields(Canary{}, "Steady") // tells whether it was said
				if diff := cmp.Diff(without, said, places, steady, cmpopts.IgnoreUnexported(LateSecret{})); diff != "" {
					t.Errorf("%s is not what counts where it is left out (-left out +said):\n%s", value, diff)
				}
			})
		}
	}
}

// literal is a default that is a value: one text in backticks.
func literal(text string) (string, bool) {
	inside, ok := strings.CutPrefix(text, "`")
	inside, whole := strings.CutSuffix(inside, "`")
	return inside, ok && whole && !strings.Contains(inside, "`")
}

// with reads a small file in which a key has a value, or is left out for "". It
// answers the key's place too.
func with(t *testing.T, path, value string) (File, string, error) {
	t.Helper()
	raw, err := os.ReadFile("testdata/minimal.good.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var doc any
	if err := yaml.Unmarshal(raw, &doc); err != nil {
		t.Fatal(err)
	}
	const migration = "migrations[0]."
	at := migration + strings.ReplaceAll(path, "[]", "[0]")
	head, _, _ := strings.Cut(path, ".")
	// What must stand beside the key for it to mean anything.
	switch head {
	case "service":
		at = strings.ReplaceAll(path, "[]", "[0]")
		doc = put(doc, "service", `{url: "https://m.example", login: {issuer: "https://sso.example", client_id: m, roles: [{value: v, role: viewer}]}}`)
	case "migrations":
		at = path
	case "access":
		at = migration + "broker_defaults." + path
		_, key, _ := strings.Cut(path, ".")
		for _, w := range ways {
			if slices.Contains(w.keys, key) {
				doc = put(doc, migration+"broker_defaults.access", "{kind: "+w.kind+"}")
				if w.kind == Kubernetes {
					doc = put(doc, migration+"broker_defaults.access", `{kind: kubernetes, namespace: n, pod: "p-{id}", container: c}`)
				}
			}
		}
	case "deliver":
		at = migration + "broker_defaults." + path
		beside := map[string]string{"deliver.env_file": "{prefix: KAFKA_}", "deliver.command": "{}"}[path]
		if beside == "" {
			beside = `{compose: /compose.yaml, service: "s{id}", prefix: KAFKA_}`
		}
		doc = put(doc, migration+"broker_defaults.deliver", beside)
	case "windows":
		doc = put(doc, migration+"windows", "{zone: UTC, open: [{days: Mon}], freeze: [2027-01-01]}")
	case "commands":
		at = migration + "controller_defaults." + path
	case "tls", "sasl":
		at = migration + "kafka." + path
		if store, ok := strings.CutSuffix(path, "_password"); ok && head == "tls" {
			doc = put(doc, migration+"kafka."+store, "/store")
		}
	case "zookeeper":
		doc = put(doc, migration+"zookeeper.retire.access", "{kind: local}")
	case "digest":
		at = migration + "zookeeper." + path
	case "notify":
		receiver := `{name: n, kind: mail, server: "m.example:25", from: a@m.example, to: [b@m.example]}`
		for _, kind := range []string{PagerDuty, Slack, Webhook} {
			if slices.Contains(keysOf(kind), path[strings.LastIndex(path, ".")+1:]) {
				receiver = "{name: n, kind: " + kind + "}"
			}
		}
		doc = put(doc, migration+"notify", "{receivers: ["+receiver+"]}")
	}
	if value != "" {
		doc = put(doc, at, value)
	} else {
		doc = put(doc, at, "null")
	}
	text, err := yaml.Marshal(doc)
	if err != nil {
		t.Fatal(err)
	}
	f, err := Parse("migrations.yaml", text)
	return f, at, err
}

// put sets the value at a path such as a[0].b; null takes the key away.
func put(doc any, path, value string) any {
	if path == "" {
		var v any
		if err := yaml.Unmarshal([]byte(value), &v); err != nil {
			panic(fmt.Sprintf("%s: %v", value, err))
		}
		return v
	}
	if rest, ok := strings.CutPrefix(path, "["); ok {
		number, rest, _ := strings.Cut(rest, "]")
		i, _ := strconv.Atoi(number)
		list, _ := doc.([]any)
		for len(list) <= i {
			list = append(list, nil)
		}
		list[i] = put(list[i], strings.TrimPrefix(rest, "."), value)
		return list
	}
	end := strings.IndexAny(path, ".[")
	if end < 0 {
		end = len(path)
	}
	keys, _ := doc.(map[string]any)
	if keys == nil {
		keys = map[string]any{}
	}
	key, rest := path[:end], strings.TrimPrefix(path[end:], ".")
	if rest == "" && value == "null" {
		delete(keys, key)
		return keys
	}
	keys[key] = put(keys[key], rest, value)
	return keys
}
