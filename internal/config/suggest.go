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

// field is a valid key of a mapping.
type field struct {
	key   string
	index []int
	kind  reflect.Type
}

// yamlFields returns the keys of a raw type in declaration order.
func yamlFields(t reflect.Type) []field {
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
		for _, inner := range yamlFields(f.Type) {
			out = append(out, field{inner.key, append([]int{i}, inner.index...), inner.kind})
		}
	}
	return out
}

func findField(keys []field, key string) (field, bool) {
	i := slices.IndexFunc(keys, func(f field) bool { return f.key == key })
	if i < 0 {
		return field{}, false
	}
	return keys[i], true
}

var separators = strings.NewReplacer("_", "", "-", "", " ", "", ".", "")

// folded normalizes a key for comparison by lowercasing it and removing separators.
func folded(word string) string {
	return separators.Replace(strings.ToLower(word))
}

// keyOf returns an entry's key without quotes.
func keyOf(entry *ast.MappingValueNode) string {
	var key ast.Node = entry.Key
	if explicit, ok := key.(*ast.MappingKeyNode); ok { // ? key
		key = explicit.Value
	}
	if key == nil || key.GetToken() == nil {
		return ""
	}
	return key.GetToken().Value
}

// checkKey reports whether an entry can be decoded, and records a problem if its key is invalid. It
// renames spelling variants and obvious typos to the canonical key, so that their values are
// validated too.
func (r *reader) checkKey(at string, before []*ast.MappingValueNode, entry *ast.MappingValueNode, keys []field) bool {
	name := keyOf(entry)
	if _, ok := findField(keys, name); ok {
		return true
	}
	if strings.HasPrefix(name, "x-") { // extension fields for anchors, as in Compose files
		return false
	}
	for _, f := range keys {
		if folded(f.key) == folded(name) {
			renameKey(entry, f.key)
			return true
		}
	}
	if r.splitAssignment(at, entry, keys) {
		return true
	}
	pos, path := start(entry.Key), strings.TrimPrefix(at+"."+sanitize.Truncate(name, 60), ".")
	if len(before) > 0 && isCommaFragment(entry) {
		if isCommaFragment(before[len(before)-1]) {
			return false // already reported at an earlier comma of the same value
		}
		// Keep the text out of the message and the path: it may be the rest of a password.
		r.c.addAt(pos, strings.TrimPrefix(at+"."+keyOf(before[len(before)-1]), "."), "the value ends at the comma: put the whole value in quotes")
		return false
	}
	suggestion := suggestKey(name, keys)
	switch parentHint, target := r.suggestParent(name, at, before); {
	case suggestion == "" && parentHint != "":
		r.c.addAt(pos, path, "unknown key here: it belongs %s", parentHint)
		r.c.spoilt = append(r.c.spoilt, target)
	case suggestion == "" && at == "service" && processKeyHint(name) != "":
		r.c.addAt(pos, path, "unknown key: this is a startup option of the service, set as %s", processKeyHint(name))
	case suggestion == "":
		r.c.addAt(pos, path, "unknown key: the valid keys here are %s", joinKeys(keys))
	default:
		r.c.addAt(pos, path, "unknown key: did you mean %s?", suggestion)
		if !slices.ContainsFunc(before, func(e *ast.MappingValueNode) bool { return keyOf(e) == suggestion }) {
			renameKey(entry, suggestion)
			return true
		}
	}
	return false
}

// isCommaFragment reports whether entry is text after a comma with no colon, such as b in {key: a,
// b}.
func isCommaFragment(entry *ast.MappingValueNode) bool {
	return entry.Start == entry.Key.GetToken() && entry.Value.Type() == ast.NullType
}

func renameKey(entry *ast.MappingValueNode, key string) {
	old := entry.Key.GetToken()
	entry.Key = ast.String(token.String(key, key, old.Position))
}

func joinKeys(keys []field) string {
	var names []string
	for _, f := range keys {
		names = append(names, f.key)
	}
	return strings.Join(names, ", ")
}

// keySynonyms maps the keys of other tools to their equivalents.
var keySynonyms = map[string]string{"sudo": "become", "identityfile": "key_file", "identity": "key_file", "sshkey": "key_file", "privatekey": "key_file",
	"ip": "host", "fqdn": "host", "servers": "bootstrap", "env": "settings", "config": "properties"}

// suggestKey returns the key that word probably means, or "". It matches synonyms, typos, and names
// with extra or missing words, such as broker_id and timeout.
func suggestKey(word string, keys []field) string {
	if len(word) > 60 {
		return ""
	}
	if other, ok := findField(keys, keySynonyms[folded(word)]); ok {
		return other.key
	}
	best, minDistance := "", len(word)/3+1
	for _, f := range keys {
		if d := levenshtein(folded(word), folded(f.key)); d < minDistance && d < len(f.key)-1 {
			best, minDistance = f.key, d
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

// levenshtein returns the edit distance, counting substitutions, insertions, deletions and
// transpositions.
func levenshtein(a, b string) int {
	rows := make([][]int, len(a)+1)
	for i := range rows {
		rows[i] = make([]int, len(b)+1)
		for j := range rows[i] {
			if i == 0 || j == 0 {
				rows[i][j] = i + j
				continue
			}
			cost := 1
			if a[i-1] == b[j-1] {
				cost = 0
			}
			rows[i][j] = min(rows[i-1][j]+1, rows[i][j-1]+1, rows[i-1][j-1]+cost)
			if i > 1 && j > 1 && a[i-1] == b[j-2] && a[i-2] == b[j-1] {
				rows[i][j] = min(rows[i][j], rows[i-2][j-2]+1)
			}
		}
	}
	return rows[len(a)][len(b)]
}

// suggestParent returns the correct location of a misplaced key, as a hint and as a path. It picks
// the valid parent that is closest to path and to the preceding key.
func (r *reader) suggestParent(key, path string, before []*ast.MappingValueNode) (hint, target string) {
	at := indexes.ReplaceAllString(path, "")
	near := at
	if n := len(before); n > 0 {
		near += "." + keyOf(before[n-1])
	}
	best, longest := "", -1
	parents := findParents(folded(key), "", r.root)
	for _, parent := range parents {
		common := 0
		for common < min(len(parent), len(near)) && parent[common] == near[common] {
			common++
		}
		if common > longest {
			best, longest = parent, common
		}
	}
	first, _, _ := strings.Cut(path, ".") // such as migrations[0]
	target = strings.TrimSuffix(first+strings.TrimPrefix(best, "migrations"), ".") + "." + key
	switch below, inside := strings.CutPrefix(best, at+"."); {
	case longest < 0, !inside && len(parents) > 1 && !strings.HasPrefix(at, best): // unknown, or ambiguous like user and password
		return "", ""
	case inside:
		return "under " + below, path + "." + below + "." + key
	case best == "migrations":
		return "at the level of the migration, next to `name`", target
	default:
		return "below " + strings.TrimPrefix(best, "migrations."), target
	}
}

// processKeyHint returns the environment variable for a startup option that was written as a key in
// the file, or "".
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

// splitAssignment repairs a key that includes its value, as in {id=1, host: b1}, and reports
// whether it did. The error omits the value, which may be a secret.
func (r *reader) splitAssignment(at string, entry *ast.MappingValueNode, keys []field) bool {
	m := assignment.FindStringSubmatch(keyOf(entry))
	if m == nil {
		return false
	}
	if _, ok := findField(keys, m[1]); !ok {
		return false
	}
	value := strings.TrimLeftFunc(m[3], unicode.IsSpace)
	if m[2] != ":" || value == m[3] { // accept a Unicode space pasted from a web page
		r.c.addAt(start(entry.Key), strings.TrimPrefix(at+"."+m[1], "."), "separate a key from its value with a colon and a space: write %s: ...", m[1])
	}
	pos := entry.Key.GetToken().Position
	renameKey(entry, m[1])
	if entry.Value.Type() == ast.NullType && value != "" {
		entry.Value = ast.String(token.String(value, value, pos))
	} else {
		r.c.spoilt = append(r.c.spoilt, strings.TrimPrefix(at+"."+m[1], "."))
	}
	return true
}

var indexes = regexp.MustCompile(`\[\d+\]`)

// findParents returns the paths of all mappings that accept key.
func findParents(key, at string, t reflect.Type) []string {
	for t.Kind() == reflect.Slice || t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct || reflect.PointerTo(t).Implements(reflect.TypeFor[yaml.NodeUnmarshaler]()) {
		return nil
	}
	var out []string
	for _, f := range yamlFields(t) {
		if folded(f.key) == key {
			out = append(out, at)
		}
		out = append(out, findParents(key, strings.TrimPrefix(at+"."+f.key, "."), f.kind)...)
	}
	return out
}
