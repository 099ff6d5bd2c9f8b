package lint

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

func scanFiles(t *testing.T, files map[string]string) []denseLine {
	t.Helper()
	tree := fstest.MapFS{"go.mod": {}}
	for name, text := range files {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	dense, err := scanTree(tree)
	if err != nil {
		t.Fatal(err)
	}
	return dense
}

func requireReports(t *testing.T, lines []denseLine, want []string) {
	t.Helper()
	if !slices.EqualFunc(lines, want, func(line denseLine, part string) bool { return strings.Contains(line.String(), part) }) {
		t.Errorf("reported %q, want %q", lines, want)
	}
}

func TestLimits_OfOneLine(t *testing.T) {
	x := func(n int) string { return strings.Repeat("x", n) }
	for name, c := range map[string]struct {
		source string
		want   []string
	}{
		"140 characters":            {"\t" + x(139), nil},
		"141 characters":            {"\n\t" + x(140), []string{"a.go:2: the line has 141 characters, and the limit is 140: break it"}},
		"characters, not bytes":     {strings.Repeat("é", 140), nil},
		"long comment":              {"// " + x(138), []string{"141 characters"}},
		"quotes in a comment":       {`// "` + x(140) + `"`, []string{"145 characters"}},
		"long string":               {`f("` + x(200) + `")`, nil},
		"two long strings":          {`f("` + x(200) + `", "` + x(200) + `")`, nil},
		"long line of a raw string": {"f(`\n" + x(200) + "\n`)", nil},
		"code after a raw string":   {"f(`" + x(200) + "\n`, " + x(140) + ")", []string{"a.go:2: the line has 144 characters"}},
		"long without its string":   {x(140) + `("` + x(50) + `")`, []string{"194 characters"}},
		"many short strings":        {"f(" + strings.Repeat(`"broker.id", `, 11) + ")", []string{"146 characters"}},
		"two operators":             {"a && b || c", nil},
		"three operators":           {"a && b || c && d", []string{"a.go:1: the line has 3 && and ||, and the limit is 2: give a part"}},
		"operators on two lines":    {"a && b &&\nc && d", nil},
		"operators in text":         {`a && f("x && y || z") // b && c || d`, nil},
		"both limits":               {"a && b && c && " + x(140), []string{"a name; the line has 3"}},
	} {
		t.Run(name, func(t *testing.T) {
			requireReports(t, scanFiles(t, map[string]string{"a.go": c.source}), c.want)
		})
	}
}

func TestBaseline_ExcusesOnlyUnchangedLines(t *testing.T) {
	const old, added = "ok = a && b && c && d\n", "ok = a || b || c || d\n"
	baseline := hashes(scanFiles(t, map[string]string{"a.go": old}))
	for name, c := range map[string]struct {
		files map[string]string
		want  []string
	}{
		"unchanged":        {map[string]string{"a.go": old}, nil},
		"moved":            {map[string]string{"pkg/b.go": "\n" + old}, nil},
		"realigned":        {map[string]string{"a.go": "\tok   = a && b && c && d\n"}, nil},
		"changed":          {map[string]string{"a.go": "ok = a && b && c && e\n"}, []string{"a.go:1:"}},
		"copied":           {map[string]string{"a.go": old, "b.go": old}, []string{"b.go:1:"}},
		"added to a test":  {map[string]string{"a.go": old, "pkg/a_test.go": added}, []string{"pkg/a_test.go:1:"}},
		"not our Go files": {map[string]string{".lab/a.go": added, "a.txt": added}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			requireReports(t, withoutBaseline(scanFiles(t, c.files), baseline), c.want)
		})
	}
}

func TestScanTree_FailsIfItCannotCheck(t *testing.T) {
	for want, tree := range map[string]fstest.MapFS{
		"not the root of the module":            {"a.go": {}},
		"a.go:1:3: raw string literal not term": {"go.mod": {}, "a.go": {Data: []byte("f(`a && b && c && d")}},
	} {
		if _, err := scanTree(tree); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want %q", err, want)
		}
	}
}
