package docgen

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"unicode"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/text"
)

// Page contains the parts of a manual page that tests validate.
type Page struct {
	Path    string // relative to the repository root
	Anchors map[string]bool
	Links   []Part // link and image destinations
	Blocks  []Part
	Codes   []Part // inline code spans
}

// Part is an element of a page, with its line number.
type Part struct {
	Line int
	Text string
	Kind string // info string of a fenced code block
}

// At formats a location in the page as path:line.
func (p Page) At(line int) string { return fmt.Sprintf("%s:%d", p.Path, line) }

// Read reads the top-level pages and every page below docs.
func Read(root string) ([]Page, error) {
	paths := []string{"README.md", "CHANGELOG.md", "CONTRIBUTING.md"}
	err := fs.WalkDir(os.DirFS(root), "docs", func(path string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(path, ".md") {
			paths = append(paths, path)
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("look for pages: %w", err)
	}
	pages := make([]Page, 0, len(paths))
	for _, path := range paths {
		page, err := ReadPage(root, path)
		if err != nil {
			return nil, err
		}
		pages = append(pages, page)
	}
	return pages, nil
}

// ReadPage reads one page. path is relative to root.
func ReadPage(root, path string) (Page, error) {
	source, err := os.ReadFile(filepath.Join(root, path))
	if err != nil {
		return Page{}, fmt.Errorf("read a page: %w", err)
	}
	return parse(path, source), nil
}

// ReadBlock returns the first code block of a page that is of a kind and contains a text.
func ReadBlock(root, path, kind, contains string) (string, error) {
	page, err := ReadPage(root, path)
	if err != nil {
		return "", err
	}
	for _, block := range page.Blocks {
		if block.Kind == kind && strings.Contains(block.Text, contains) {
			return block.Text, nil
		}
	}
	return "", fmt.Errorf("%s has no %s block with %q", path, kind, contains)
}

func parse(path string, source []byte) Page {
	p := Page{Path: path, Anchors: map[string]bool{}}
	line := 1
	root := goldmark.New(goldmark.WithExtensions(extension.Table)).Parser().Parse(text.NewReader(source))
	_ = ast.Walk(root, func(n ast.Node, entering bool) (ast.WalkStatus, error) { // visit never fails
		if entering {
			p.visit(n, source, &line)
		}
		return ast.WalkContinue, nil
	})
	return p
}

func (p *Page) visit(n ast.Node, source []byte, line *int) {
	if n.Type() == ast.TypeBlock && n.Lines().Len() > 0 {
		*line = 1 + bytes.Count(source[:n.Lines().At(0).Start], []byte("\n"))
	}
	switch n := n.(type) {
	case *ast.Text:
		*line = 1 + bytes.Count(source[:n.Segment.Start], []byte("\n"))
	case *ast.Heading:
		p.addAnchor(plainText(n, source))
	case *ast.Link:
		p.Links = append(p.Links, Part{Line: *line, Text: string(n.Destination)})
	case *ast.Image:
		p.Links = append(p.Links, Part{Line: *line, Text: string(n.Destination)})
	case *ast.CodeSpan:
		p.Codes = append(p.Codes, Part{Line: *line, Text: plainText(n, source)})
	case *ast.FencedCodeBlock:
		kind := ""
		if n.Info != nil {
			kind = string(n.Info.Segment.Value(source))
		}
		p.Blocks = append(p.Blocks, Part{Line: *line, Text: string(n.Lines().Value(source)), Kind: kind})
	}
}

// addAnchor records the anchor that GitHub and GitLab generate for a heading.
func (p *Page) addAnchor(heading string) {
	name := strings.Map(func(r rune) rune {
		switch {
		case r == ' ':
			return '-'
		case unicode.IsLetter(r), unicode.IsDigit(r), r == '-', r == '_':
			return unicode.ToLower(r)
		}
		return -1
	}, heading)
	unique := name
	for i := 1; p.Anchors[unique]; i++ {
		unique = fmt.Sprintf("%s-%d", name, i)
	}
	p.Anchors[unique] = true
}

// plainText returns the text of a node without markup.
func plainText(n ast.Node, source []byte) string {
	var b strings.Builder
	for c := n.FirstChild(); c != nil; c = c.NextSibling() {
		switch c := c.(type) {
		case *ast.Text:
			b.Write(c.Segment.Value(source))
			if c.SoftLineBreak() {
				b.WriteByte(' ')
			}
		case *ast.String:
			b.Write(c.Value)
		default:
			b.WriteString(plainText(c, source))
		}
	}
	return b.String()
}
