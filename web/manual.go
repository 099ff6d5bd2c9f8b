package web

import (
	"bytes"
	"fmt"
	"html/template"
	"path"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/parser"
	"github.com/yuin/goldmark/text"

	"migrator/docs"
)

// ManualPage is one page of the manual. It uses the template "manual-page".
type ManualPage struct {
	Frame
	Body template.HTML
}

// NewManualPage renders the page at a path in the manual. The renderer omits any HTML in it.
func NewManualPage(name string, markdown []byte) (ManualPage, error) {
	var body bytes.Buffer
	converter := goldmark.New(goldmark.WithExtensions(extension.Table), goldmark.WithParserOptions(parser.WithAutoHeadingID()))
	document := converter.Parser().Parse(text.NewReader(markdown))
	unlinkUnserved(document, path.Dir(name))
	if err := converter.Renderer().Render(&body, markdown, document); err != nil {
		return ManualPage{}, fmt.Errorf("render the manual: %w", err)
	}
	return ManualPage{Frame{Title: "migrator manual"}, template.HTML(body.String())}, nil
}

// unlinkUnserved keeps only the text of links to files of the repository that the service does not embed.
func unlinkUnserved(parent ast.Node, dir string) {
	for node := parent.FirstChild(); node != nil; node = node.NextSibling() {
		unlinkUnserved(node, dir)
		link, ok := node.(*ast.Link)
		if !ok {
			continue
		}
		file, _, _ := strings.Cut(string(link.Destination), "#")
		if _, err := docs.Files.ReadFile(path.Join(dir, file)); err == nil || file == "" || strings.Contains(file, "://") {
			continue
		}
		node = ast.NewEmphasis(1)
		for link.HasChildren() {
			node.AppendChild(node, link.FirstChild())
		}
		parent.ReplaceChild(parent, link, node)
	}
}
