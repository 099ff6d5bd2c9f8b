package findings

import (
	"slices"
	"strings"
)

// differsInForce is the finding of a file that says something else than its
// broker runs with.
const differsInForce = "MIG281"

// explained says one fault once, by the finding that knows most of it. What Kafka
// refuses in a file is left out where a finding that keeps plans from being made names
// the same node. MIG281 leaves out each line that another one blocks at: a wrong line
// that was written after the broker's start differs from what is in force as well.
func explained(list []Finding) []Finding {
	nodes := said(list, func(f Finding) bool { return f.Plan }, nodeOf)
	hide(list, []string{refusedNow, refusedToCome}, func(i Item) string { return nodes[nodeOf(i)] })
	lines := said(list, func(f Finding) bool { return f.Code != differsInForce }, lineOf)
	hide(list, []string{differsInForce}, func(i Item) string { return lines[lineOf(i)] })
	return list
}

func lineOf(i Item) string { return i.Where }

// nodeOf is a node's name, such as broker 1, at the beginning of a place.
func nodeOf(i Item) string {
	words := strings.SplitN(i.Where, " ", 3)
	return strings.Join(words[:min(2, len(words))], " ")
}

// said are the codes of blocks that were found, by place.
func said(list []Finding, which func(Finding) bool, place func(Item) string) map[string]string {
	out := map[string]string{}
	for _, f := range list {
		if f.Severity != Block || f.Verdict != Found || !which(f) {
			continue
		}
		for _, i := range f.Items {
			out[place(i)] = f.Code
		}
	}
	return out
}

// hide takes out items that another code, which by answers, says already.
func hide(list []Finding, codes []string, by func(Item) string) {
	for n, f := range list {
		if !slices.Contains(codes, f.Code) || f.Verdict != Found {
			continue
		}
		left := slices.DeleteFunc(slices.Clone(f.Items), func(i Item) bool { return by(i) != "" })
		if len(left) == 0 {
			list[n].Verdict, list[n].Behind = Skipped, by(f.Items[0])
		}
		list[n].Items = left
	}
}
