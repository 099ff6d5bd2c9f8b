// Package headlines finds the headlines of the status in the manual.
package headlines

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
)

var files = []string{"docs/reference/headlines.md", "docs/troubleshooting.md", "docs/reference/gates.md", "test/headlines/normal.txt"}

// Page is the text of the files that list headlines.
var Page = sync.OnceValue(func() string {
	for dir := "."; ; dir = filepath.Join(dir, "..") {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			var all []byte
			for _, name := range files {
				text, err := os.ReadFile(filepath.Join(dir, name))
				if err != nil {
					panic(err)
				}
				all = append(all, text...)
			}
			return string(all)
		}
	}
})

var (
	code  = regexp.MustCompile("(?s)```.*?```|`[^`]*`")
	quote = regexp.MustCompile(`"([^"\n]+)"`)
)

// Quotes returns the messages that a page puts in double quotes. "…" marks a part that varies.
func Quotes(page string) []string {
	var out []string
	for _, match := range quote.FindAllStringSubmatch(code.ReplaceAllString(page, ""), -1) {
		out = append(out, match[1])
	}
	return out
}

var singular = strings.NewReplacer(" are ", " is ", " have ", " has ")

func normalize(text string) string {
	return singular.Replace(strings.ToLower(strings.TrimSuffix(text, ".")))
}

var patterns = sync.OnceValue(func() (out []*regexp.Regexp) {
	for _, q := range Quotes(Page()) {
		out = append(out, regexp.MustCompile("^(reverting: )?"+strings.ReplaceAll(regexp.QuoteMeta(normalize(q)), "…", ".+")+"$"))
	}
	return out
})

// Documented reports whether the page quotes a headline.
func Documented(headline string) bool {
	return slices.ContainsFunc(patterns(), func(p *regexp.Regexp) bool { return p.MatchString(normalize(headline)) })
}
