package findings

import (
	"slices"
)

// differsInForce is the finding of a file that says something else than its
// broker runs with.
const differsInForce = "MIG281"

// explained says one fault once, by the finding that knows most of it. What Kafka
// refuses in a file is left out where a finding that keeps plans from being made names
// the same node. MIG281 leaves out each line that another one blocks at: a wrong line
// that was written after the broker's start differs from what is in force as well.
func explained(list []Finding) []Finding {
	nodes := said(list, func(f Finding) bool { return f.Plan }, func(i Item) []int32 { return i.nodes })
	hide(list, []string{refusedNow, refusedToCome}, func(i Item) string { return nodes[i.nodes[0]] })
	lines := said(list, func(f Finding) bool { return f.Code != differsInForce }, func(i Item) []string { return []string{i.Where} })
	hide(list, []string{differsInForce}, func(i Item) string { return lines[i.Where] })
	return list
}

// said are the codes of blocks that were found, by place.
func said[P comparable](list []Finding, which func(Finding) bool, places func(Item) []P) map[P]string {
	out := map[P]string{}
	for _, f := range list {
		if f.Severity != Block || f.Verdict != Found || !which(f) {
			continue
		}
		for _, i := range f.Items {
			for _, place := range places(i) {
				out[place] = f.Code
			}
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
