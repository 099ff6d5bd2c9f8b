package config

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"

	"migrator/internal/base/sanitize"
)

// field is a key that a part of the file may have.
type field struct {
	key   string
	index []int
	kind  reflect.Type
}

// keysIn are those of a raw type, in its order.
func keysIn(t reflect.Type) []field {
	var out []field
	for i := range t.NumField() {
		f := t.Field(i)
		key, option, _ := strings.Cut(f.Tag.Get("yaml"), ",")
		if !f.IsExported() && !f.Anonymous { // filled from a client.properties
			continue
		}
		if option != "inline" {
			out = append(out, field{key, []int{i}, f.Type})
			continue
		}
		for _, inner := range keysIn(f.Type) {
			out = append(out, field{inner.key, append([]int{i}, inner.index...), inner.kind})
		}
	}
	return out
}

func find(keys []field, key string) (field, bool) {
	i := slices.IndexFunc(keys, func(f field) bool { return f.key == key })
	if i < 0 {
		return field{}, false
	}
	return keys[i], true
}

// folded is a word without what people write in several ways.
func folded(word string) string {
	return strings.NewReplacer("_", "", "-", "", " ", "", ".", "").Replace(strings.ToLower(word))
}

// keyOf is an entry's key without quotes.
func keyOf(entry *ast.MappingValueNode) string {
	var key ast.Node = entry.Key
	if asked, ok := key.(*ast.MappingKeyNode); ok { // ? key
		key = asked.Value
	}
	if key == nil || key.GetToken() == nil {
		return ""
	}
	return key.GetToken().Value
}

// known answers whether an entry's key belongs here, and says what is wrong if not.
// A key that is only written otherwise gets its own name, and so does one whose
// meaning is plain, that what stands below it is judged too.
func (r *reader) known(at string, before []*ast.MappingValueNode, entry *ast.MappingValueNode, keys []field) bool {
	name := keyOf(entry)
	if _, ok := find(keys, name); ok {
		return true
	}
	if strings.HasPrefix(name, "x-") { // parts for aliases, as in compose files
		return false
	}
	for _, f := range keys {
		if folded(f.key) == folded(name) {
			rename(entry, f.key)
			return true
		}
	}
	if r.joined(at, entry, keys) {
		return true
	}
	place, path := start(entry.Key), strings.TrimPrefix(at+"."+sanitize.Truncate(name, 60), ".")
	if len(before) > 0 && isRest(entry) {
		if isRest(before[len(before)-1]) {
			return false // the same text, with more commas
		}
		// Neither quoted nor in the path: it may be the rest of a password.
		r.c.addAt(place, strings.TrimPrefix(at+"."+keyOf(before[len(before)-1]), "."), "the value ends at the comma: put the whole value in quotes")
		return false
	}
	meant := nearest(name, keys)
	switch elsewhere, target := r.suggestParent(name, at, before); {
	case meant == "" && elsewhere != "":
		r.c.addAt(place, path, "unknown key here: it belongs %s", elsewhere)
		r.c.spoilt = append(r.c.spoilt, target)
	case meant == "" && at == "service" && processKeyHint(name) != "":
		r.c.addAt(place, path, "unknown key: this is a startup option of the service, set as %s", processKeyHint(name))
	case meant == "":
		r.c.addAt(place, path, "unknown key: the valid keys here are %s", listed(keys))
	default:
		r.c.addAt(place, path, "unknown key: did you mean %s?", meant)
		if !slices.ContainsFunc(before, func(e *ast.MappingValueNode) bool { return keyOf(e) == meant }) {
			rename(entry, meant)
			return true
		}
	}
	return false
}

// isRest tells what stands behind a comma without a colon: [a, b] in {key: a, b}.
func isRest(entry *ast.MappingValueNode) bool {
	return entry.Start == entry.Key.GetToken() && entry.Value.Type() == ast.NullType
}

func rename(entry *ast.MappingValueNode, key string) {
	old := entry.Key.GetToken()
	entry.Key = ast.String(token.String(key, key, old.Position))
}

func listed(keys []field) string {
	var names []string
	for _, f := range keys {
		names = append(names, f.key)
	}
	return strings.Join(names, ", ")
}

// keySynonyms are keys of other tools.
var keySynonyms = map[string]string{"sudo": "become", "identityfile": "key_file", "identity": "key_file", "sshkey": "key_file", "privatekey": "key_file",
	"ip": "host", "fqdn": "host", "servers": "bootstrap", "env": "settings", "config": "properties"}

// nearest is the key that a word was meant to be: a slip of the finger, or one with
// more or fewer words around it, such as broker_id and timeout.
func nearest(word string, keys []field) string {
	if len(word) > 60 {
		return ""
	}
	if other, ok := find(keys, keySynonyms[folded(word)]); ok {
		return other.key
	}
	best, least := "", len(word)/3+1
	for _, f := range keys {
		if d := levenshtein(folded(word), folded(f.key)); d < least && d < len(f.key)-1 {
			best, least = f.key, d
		}
	}
	if best != "" {
		return best
	}
	parts := strings.FieldsFunc(strings.ToLower(word), func(r rune) bool { return strings.ContainsRune("_-. ", r) })
	for _, f := range keys {
		if slices.Contains(parts, f.key) || len(f.key) > 3 && strings.HasPrefix(strings.ToLower(word), f.key) ||
			slices.Contains(strings.Split(f.key, "_"), strings.ToLower(word)) {
			return f.key
		}
	}
	return ""
}

// levenshtein counts letters that are wrong, missing, too many, or changed places.
func levenshtein(a, b string) int {
	rows := make([][]int, len(a)+1)
	for i := range rows {
		rows[i] = make([]int, len(b)+1)
		for j := range rows[i] {
			if i == 0 || j == 0 {
				rows[i][j] = i + j
				continue
			}
			wrong := 1
			if a[i-1] == b[j-1] {
				wrong = 0
			}
			rows[i][j] = min(rows[i-1][j]+1, rows[i][j-1]+1, rows[i-1][j-1]+wrong)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				rows[i][j] = min(rows[i][j], rows[i-2][j-2]+1)
			}
		}
	}
	return rows[len(a)][len(b)]
}

// suggestParent says where a key is right that is unknown below a path, in words and as a path:
// the place nearest to it, and to the key before it.
func (r *reader) suggestParent(key, path string, before []*ast.MappingValueNode) (words, target string) {
	at := indexes.ReplaceAllString(path, "")
	near := at
	if n := len(before); n > 0 {
		near += "." + keyOf(before[n-1])
	}
	best, most := "", -1
	parents := parentsOf(folded(key), "", r.root)
	for _, parent := range parents {
		common := 0
		for common < min(len(parent), len(near)) && parent[common] == near[common] {
			common++
		}
		if common > most {
			best, most = parent, common
		}
	}
	first, _, _ := strings.Cut(path, ".") // such as migrations[0]
	target = strings.TrimSuffix(first+strings.TrimPrefix(best, "migrations"), ".") + "." + key
	switch below, inside := strings.CutPrefix(best, at+"."); {
	case most < 0, !inside && len(parents) > 1 && !strings.HasPrefix(at, best): // such as user and password
		return "", ""
	case inside:
		return "under " + below, path + "." + below + "." + key
	case best == "migrations":
		return "at the level of the migration, next to `name`", target
	default:
		return "below " + strings.TrimPrefix(best, "migrations."), target
	}
}

// processKeyHint is how migrator serve is told what somebody looks for in the file.
func processKeyHint(key string) string {
	if folded(key) == "port" {
		key = "listen"
	}
	for _, k := range ProcessKeys() {
		if folded(strings.TrimPrefix(k.Path, "MIGRATOR_")) == folded(key) {
			return k.Path
		}
	}
	return ""
}

var assignment = regexp.MustCompile(`^([A-Za-z][\w-]*)\s*([=:\s])\s*(.*)$`)

// joined is a key with its value in it, as in {id=1, host: b1}. The value is not quoted,
// since it may be a secret.
func (r *reader) joined(at string, entry *ast.MappingValueNode, keys []field) bool {
	m := assignment.FindStringSubmatch(keyOf(entry))
	if m == nil {
		return false
	}
	if _, ok := find(keys, m[1]); !ok {
		return false
	}
	value := strings.TrimLeftFunc(m[3], unicode.IsSpace)
	if m[2] != ":" || value == m[3] { // a blank of a web page is one all the same
		r.c.addAt(start(entry.Key), strings.TrimPrefix(at+"."+m[1], "."), "separate a key from its value with a colon and a space: write %s: ...", m[1])
	}
	place := entry.Key.GetToken().Position
	rename(entry, m[1])
	if entry.Value.Type() == ast.NullType && value != "" {
		entry.Value = ast.String(token.String(value, value, place))
	} else {
		r.c.spoilt = append(r.c.spoilt, strings.TrimPrefix(at+"."+m[1], "."))
	}
	return true
}

var indexes = regexp.MustCompile(`\[\d+\]`)

// parentsOf are the paths of all parts that have a key.
func parentsOf(key, at string, t reflect.Type) []string {
	for t.Kind() == reflect.Slice || t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct || reflect.PointerTo(t).Implements(reflect.TypeFor[yaml.NodeUnmarshaler]()) {
		return nil
	}
	var out []string
	for _, f := range keysIn(t) {
		if folded(f.key) == key {
			out = append(out, at)
		}
		out = append(out, parentsOf(key, strings.TrimPrefix(at+"."+f.key, "."), f.kind)...)
	}
	return out
}
