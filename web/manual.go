package web

import (
	"bytes"
	"fmt"
	"html/template"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/parser"
)

// ManualPage is one page of the manual. It uses the template "manual-page".
type ManualPage struct {
	Frame
	Body template.HTML
}

// NewManualPage renders Markdown. The renderer omits any HTML in it.
func NewManualPage(markdown []byte) (ManualPage, error) {
	var body bytes.Buffer
	renderer := goldmark.New(goldmark.WithExtensions(extension.Table), goldmark.WithParserOptions(parser.WithAutoHeadingID()))
	if err := renderer.Convert(markdown, &body); err != nil {
		return ManualPage{}, fmt.Errorf("render the manual: %w", err)
	}
	return ManualPage{Frame{Title: "migrator manual"}, template.HTML(body.String())}, nil
}
