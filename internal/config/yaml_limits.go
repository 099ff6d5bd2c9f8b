package config

import (
	"cmp"
	"slices"

	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/token"

	"migrator/internal/base/limit"
)

// CheckYAMLLimits must precede the YAML parser, which stores the full path of every value and
// copies a mapping for each of its keys. Its cost is therefore quadratic in depth and width.
func CheckYAMLLimits(data []byte) error {
	_, err := checkTokens(lexer.Tokenize(string(data)))
	return err
}

// checkTokens returns the first token that exceeds a limit.
func checkTokens(tokens token.Tokens) (*token.Token, error) {
	tokens = slices.DeleteFunc(slices.Clone(tokens), func(t *token.Token) bool { return t.Type == token.CommentType })
	open := collections{{flow: true}}
	markers := 0 // each can cost the parser a pass over all tokens
	for i, t := range tokens {
		if t.Type == token.AnchorType || t.Type == token.TagType || open.endsEmptyValue(tokens[:i+1]) {
			markers++
		}
		switch t.Type {
		case token.SequenceStartType, token.MappingStartType:
			open = append(open, collection{flow: true, braces: t.Type == token.MappingStartType, entries: 1, path: open.top().path})
		case token.SequenceEndType, token.MappingEndType:
			open.closeBeyond(-1)
			open = open[:max(1, len(open)-1)]
		case token.CollectEntryType, token.DocumentHeaderType, token.DocumentEndType:
			open.closeBeyond(-1)
			open.top().entries++
		case token.SequenceEntryType, token.MappingKeyType, token.MappingValueType:
			open.addEntry(tokens[:i+1])
		default:
		}
		if err := cmp.Or(limit.Tokens.Check(i+1), limit.Markers.Check(markers),
			limit.Depth.Check(len(open)-1), limit.Entries.Check(open.top().entries), limit.KeyPath.Check(open.top().path)); err != nil {
			return t, err
		}
	}
	return nil, nil
}

// collection is a list or a mapping that has not ended.
type collection struct {
	flow    bool // a bracket ends it, not the indentation
	braces  bool
	indent  int // in half columns, because a list may begin in the column of its key
	entries int
	path    int // the length of its current key and of all parent keys
}

type collections []collection

func (c collections) top() *collection { return &c[len(c)-1] }

func (c *collections) closeBeyond(indent int) {
	for !c.top().flow && c.top().indent > indent {
		*c = (*c)[:len(*c)-1]
	}
}

// endsEmptyValue reports whether the last token follows an entry without a value.
func (c collections) endsEmptyValue(tokens token.Tokens) bool {
	first, _ := entryStart(tokens)
	if first == 0 {
		return false
	}
	last, awaitsValue := tokens[len(tokens)-1], tokens[first-1].Indicator == token.BlockStructureIndicator
	if last.Type == token.CollectEntryType || last.Type == token.MappingEndType || last.Type == token.SequenceEndType {
		return awaitsValue || c.top().braces
	}
	return awaitsValue && last.Indicator == token.BlockStructureIndicator && indentOf(tokens[first]) <= c.top().indent
}

func indentOf(t *token.Token) int {
	if t.Type == token.SequenceEntryType {
		return 2*t.Position.Column + 1
	}
	return 2 * t.Position.Column
}

// addEntry counts the entry whose dash, question mark or colon is the last token.
func (c *collections) addEntry(tokens token.Tokens) {
	first, keyLength := entryStart(tokens)
	indent, isItem := indentOf(tokens[first]), tokens[first].Type == token.SequenceEntryType
	follows := func(distance int, kind token.Type) bool {
		return first >= distance && tokens[first-distance].Type == kind
	}
	// After these tokens, the parser may nest an entry that is not indented.
	nests := follows(1, token.TagType) || follows(2, token.AnchorType) || follows(1, token.SequenceEntryType) && !isItem
	if !nests {
		c.closeBeyond(indent)
	}
	if nests || c.top().flow || c.top().indent < indent {
		*c = append(*c, collection{indent: indent})
	}
	c.top().entries++
	c.top().path = (*c)[len(*c)-2].path + keyLength
}

// entryStart returns the first token of the key before a final colon, and the key's length.
func entryStart(tokens token.Tokens) (first, keyLength int) {
	first = len(tokens) - 1
	colon := tokens[first]
	if colon.Type != token.MappingValueType || first == 0 {
		return first, 0
	}
	keyLength = len(tokens[first-1].Value)
	for ; first > 0 && tokens[first-1].Position.Line == colon.Position.Line; first-- {
		if kind := tokens[first-1].Indicator; kind == token.BlockStructureIndicator || kind == token.FlowCollectionIndicator {
			break
		}
	}
	return first, keyLength
}
