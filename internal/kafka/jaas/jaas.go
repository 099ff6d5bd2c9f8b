// Package jaas reads JAAS configuration: the value of sasl.jaas.config, and JAAS files.
// It is pure. Its errors never quote the text, which may contain secrets.
package jaas

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Module is one login module with its options.
type Module struct {
	Class, Flag string
	Options     []Option
}

// Option is one option of a login module. Its value may be a secret.
type Option struct{ Name, Value string }

// Option returns an option's value, or "". As in Java, the last one counts.
func (m Module) Option(name string) string {
	for _, o := range slices.Backward(m.Options) {
		if o.Name == name {
			return o.Value
		}
	}
	return ""
}

// Identity returns the identity that the module logs in as, or "" if the module specifies none.
func (m Module) Identity() string {
	for _, name := range []string{"principal", "username", "clientId", "oauth.client.id"} {
		if value := m.Option(name); value != "" {
			return value
		}
	}
	return ""
}

// Host is the host in the module's Kerberos principal, such as b1 of kafka/b1@REALM; empty if it has none.
func (m Module) Host() string {
	name, _, _ := strings.Cut(m.Option("principal"), "@")
	if _, host, ok := strings.Cut(name, "/"); ok && !strings.Contains(name, "${") {
		return host
	}
	return ""
}

// Format writes the module on one line, with show's text for each value.
func (m Module) Format(show func(Option) string) string {
	words := []string{m.Class, m.Flag}
	for _, o := range m.Options {
		words = append(words, o.Name+"="+show(o))
	}
	return strings.Join(words, " ") + ";"
}

// Parse reads the value of sasl.jaas.config, which Kafka limits to one module.
func Parse(text string) (Module, error) {
	p, err := newParser(text)
	if err != nil {
		return Module{}, err
	}
	// Java rejects a value without its final semicolon, but one that ends with an option is unambiguous.
	if n := len(p.tokens); n > 2 && p.tokens[n-2].punctuation && p.tokens[n-2].text == "=" && !p.tokens[n-1].punctuation {
		p.tokens = append(p.tokens, token{text: ";", punctuation: true})
	}
	m, err := p.module()
	if err == nil && len(p.tokens) > 0 {
		err = errors.New("there is text after the semicolon: Kafka accepts only one login module")
	}
	return m, err
}

// ParseFile reads the modules of each section of a JAAS file.
func ParseFile(text string) (map[string][]Module, error) {
	p, err := newParser(text)
	if err != nil {
		return nil, err
	}
	sections := map[string][]Module{}
	for len(p.tokens) > 0 {
		name, ok := p.word()
		if !ok || !p.accept("{") {
			return nil, p.expected("a section name and {")
		}
		for sections[name] = nil; !p.accept("}"); {
			m, err := p.module()
			if err != nil {
				return nil, err
			}
			sections[name] = append(sections[name], m)
		}
		if !p.accept(";") {
			return nil, p.expected("a semicolon after }")
		}
	}
	return sections, nil
}

var (
	className  = regexp.MustCompile(`^[A-Za-z_$][\w$.]*$`)
	optionName = regexp.MustCompile(`^[\w$.@*-]+$`)
	flags      = []string{"required", "requisite", "sufficient", "optional"}
)

type parser struct {
	tokens []token
	line   int // of the last token that was taken
}

func (p *parser) module() (m Module, err error) {
	m.Class, _ = p.word()
	m.Flag, _ = p.word()
	if !className.MatchString(m.Class) || !slices.Contains(flags, strings.ToLower(m.Flag)) {
		return Module{}, p.expected("a login module class and a flag such as required")
	}
	for !p.accept(";") {
		name, named := p.word()
		if !named || !optionName.MatchString(name) || !p.accept("=") {
			return Module{}, p.expected(`an option such as name="value", or a semicolon`)
		}
		value, ok := p.word()
		if !ok {
			return Module{}, p.expected("a value in quotes")
		}
		m.Options = append(m.Options, Option{name, value})
	}
	return m, nil
}

func (p *parser) word() (string, bool) {
	if len(p.tokens) == 0 || p.tokens[0].punctuation {
		return "", false
	}
	return p.take(), true
}

func (p *parser) accept(punctuation string) bool {
	return len(p.tokens) > 0 && p.tokens[0].punctuation && p.tokens[0].text == punctuation && p.take() != ""
}

func (p *parser) take() string {
	t := p.tokens[0]
	p.tokens, p.line = p.tokens[1:], t.line
	return t.text
}

func (p *parser) expected(what string) error {
	if p.line > 1 {
		what += fmt.Sprintf(" near line %d", p.line)
	}
	return errors.New("expected " + what)
}
