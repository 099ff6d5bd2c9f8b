package draft

import (
	"math/bits"
	"slices"
	"strconv"
	"strings"
)

// nodeValue is one node's value for a key.
type nodeValue struct {
	id    int32
	host  string
	words []string
}

// maxIDPositions limits how many occurrences of a node's ID or host are considered in a value.
const maxIDPositions = 6

// inferTemplate returns the template that matches the most nodes after {id} and {host} are
// expanded. It prefers fewer placeholders, so a value that all nodes share stays literal.
func inferTemplate(values []nodeValue) []string {
	best, most := values[0].words, 0
	for _, o := range values[:min(len(values), 3)] {
		for _, t := range candidateTemplates(o) {
			matches := 0
			for _, other := range values {
				if joinWords(expandTemplate(t, other.id, other.host)) == joinWords(other.words) {
					matches++
				}
			}
			if matches > most {
				best, most = t, matches
			}
		}
	}
	return best
}

const wordSeparator = "\x00" // cannot occur in an argument or a path

func joinWords(words []string) string { return strings.Join(words, wordSeparator) }

// expandTemplate replaces {id} and {host} with a node's values.
func expandTemplate(words []string, id int32, host string) []string {
	text := strings.NewReplacer("{id}", strconv.Itoa(int(id)), "{host}", host).Replace(joinWords(words))
	if len(words) == 0 {
		return nil
	}
	return strings.Split(text, wordSeparator)
}

// idPosition is an occurrence of a node's ID or host in a string.
type idPosition struct {
	from, to int
	name     string
}

// idPositions finds the node's ID and host in text. The ID does not match inside a longer number,
// and the host matches only if it does not contain the ID.
func idPositions(o nodeValue, text string) []idPosition {
	id := strconv.Itoa(int(o.id))
	digit := func(i int) bool { return i >= 0 && i < len(text) && text[i] >= '0' && text[i] <= '9' }
	var out []idPosition
	for i := 0; i < len(text) && len(out) < maxIDPositions; i++ {
		rest := text[i:]
		switch {
		case strings.HasPrefix(rest, id) && !digit(i-1) && !digit(i+len(id)):
			out = append(out, idPosition{i, i + len(id), "{id}"})
			i += len(id) - 1
		case o.host != "" && !strings.Contains(o.host, id) && strings.HasPrefix(rest, o.host):
			out = append(out, idPosition{i, i + len(o.host), "{host}"})
			i += len(o.host) - 1
		}
	}
	return out
}

// candidateTemplates returns a template for each subset of the occurrences of the node's ID and
// host, with the fewest placeholders first.
func candidateTemplates(o nodeValue) [][]string {
	if len(o.words) == 0 {
		return [][]string{nil}
	}
	text := joinWords(o.words)
	found := idPositions(o, text)
	masks := make([]uint, 1<<len(found))
	for i := range masks {
		masks[i] = uint(i)
	}
	slices.SortStableFunc(masks, func(a, b uint) int { return bits.OnesCount(a) - bits.OnesCount(b) })
	var out [][]string
	for _, mask := range masks {
		var b strings.Builder
		at := 0
		for i, p := range found {
			if mask>>i&1 == 1 {
				b.WriteString(text[at:p.from] + p.name)
				at = p.to
			}
		}
		out = append(out, strings.Split(b.String()+text[at:], wordSeparator))
	}
	return out
}
