package draft

import (
	"math/bits"
	"slices"
	"strconv"
	"strings"
)

// own is what one node says under a key.
type own struct {
	id    int32
	host  string
	words []string
}

// maxIDPositions is in how many places of a text a node's id or host is looked for.
const maxIDPositions = 6

// template is the text that most nodes have once {id} and {host} are filled in; the
// one with fewest of them, so that what is the same for all stays as it is.
func template(of []own) []string {
	best, most := of[0].words, 0
	for _, o := range of[:min(len(of), 3)] {
		for _, t := range variants(o) {
			fits := 0
			for _, other := range of {
				if join(fill(t, other.id, other.host)) == join(other.words) {
					fits++
				}
			}
			if fits > most {
				best, most = t, fits
			}
		}
	}
	return best
}

const between = "\x00" // stands in no argument and no path

func join(words []string) string { return strings.Join(words, between) }

// fill puts a node's own into a text.
func fill(words []string, id int32, host string) []string {
	text := strings.NewReplacer("{id}", strconv.Itoa(int(id)), "{host}", host).Replace(join(words))
	if len(words) == 0 {
		return nil
	}
	return strings.Split(text, between)
}

// idPosition is where a node's id or host stands in a text.
type idPosition struct {
	from, to int
	name     string
}

// idPositions finds an id only as a whole number, and a host where the id is not a part of it.
func idPositions(o own, text string) []idPosition {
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

// variants replaces the node's id and host in every choice of the places where they
// stand, the smallest first.
func variants(o own) [][]string {
	if len(o.words) == 0 {
		return [][]string{nil}
	}
	text := join(o.words)
	found := idPositions(o, text)
	choices := make([]uint, 1<<len(found))
	for i := range choices {
		choices[i] = uint(i)
	}
	slices.SortStableFunc(choices, func(a, b uint) int { return bits.OnesCount(a) - bits.OnesCount(b) })
	var out [][]string
	for _, choice := range choices {
		var b strings.Builder
		at := 0
		for i, p := range found {
			if choice>>i&1 == 1 {
				b.WriteString(text[at:p.from] + p.name)
				at = p.to
			}
		}
		out = append(out, strings.Split(b.String()+text[at:], between))
	}
	return out
}
