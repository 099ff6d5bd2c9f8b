// Package quorum evaluates a controller quorum: the fault tolerance of its layout, and its health
// based on the controllers' responses. It performs no I/O.
package quorum

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/kafka/cluster"
)

// Majority returns how many of n voters must replicate a record to commit it.
func Majority(n int) int { return n/2 + 1 }

// Outcome is the effect of permanently losing some voters.
type Outcome string

// Outcome values.
const (
	GoesOn   Outcome = "goes-on"
	Lossless Outcome = "lossless" // the quorum stops, but a survivor has every committed record
	MayLose  Outcome = "may-lose" // the quorum stops, and the lost voters could have committed alone
)

// Losing returns the outcome of losing the given number of n voters.
func Losing(lost, n int) Outcome {
	switch {
	case n-lost >= Majority(n):
		return GoesOn
	case lost < Majority(n):
		return Lossless
	}
	return MayLose
}

// Words describes the outcome for display.
func (o Outcome) Words() string {
	switch o {
	case GoesOn:
		return "the quorum stays available"
	case Lossless:
		return "the quorum stops, and a recovery loses nothing"
	}
	return "the quorum stops, and a recovery may lose the latest metadata changes"
}

// Domain is a failure domain: a site, a rack or a host.
type Domain struct {
	Name   string `json:"name"`
	Voters int    `json:"voters"`
}

// Layout is the distribution of voters across failure domains.
type Layout []Domain

// MaxVoters limits the size of a user-supplied layout.
const MaxVoters = 25

// ParseLayout parses a layout such as a=2,b=2,c=1 or 2-2-1.
func ParseLayout(text string) (Layout, error) {
	named := strings.Contains(text, "=")
	var l Layout
	for part := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == ',' || r == '-' && !named }) {
		name, count, has := strings.Cut(part, "=")
		if !has {
			name, count = string(rune('a'+len(l))), part
		}
		name = strings.TrimSpace(name)
		n, err := strconv.Atoi(strings.TrimSpace(count))
		switch {
		case err != nil || n < 1 || name == "":
			return nil, fmt.Errorf("%q is not a site with a number of voters: use east=2,west=2,north=1, or 2-2-1", part)
		case n > MaxVoters-l.Voters():
			return nil, fmt.Errorf("more than %d voters: count controllers, not brokers", MaxVoters)
		case slices.ContainsFunc(l, func(d Domain) bool { return d.Name == name }):
			return nil, fmt.Errorf("%s is listed twice: list each site once, with all its voters", name)
		}
		l = append(l, Domain{name, n})
	}
	if len(l) == 0 {
		return nil, errors.New("the layout has no voters: use east=2,west=2,north=1, or 2-2-1")
	}
	return l, nil
}

// LayoutOf groups voters by rack, or by host if they have no rack.
func LayoutOf(voters []cluster.Node) Layout {
	counts := map[string]int{}
	for _, n := range voters {
		switch {
		case n.Rack != "":
			counts["rack "+n.Rack]++
		case n.Host != "":
			counts["host "+strings.ToLower(n.Host)]++
		default:
			counts[n.Name()]++
		}
	}
	var l Layout
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		l = append(l, Domain{name, counts[name]})
	}
	return l
}

// Spread distributes voters across domains as evenly as possible.
func Spread(voters, domains int) Layout {
	l := make(Layout, min(voters, domains))
	for i := range voters {
		l[i%len(l)].Name = string(rune('a' + i%len(l)))
		l[i%len(l)].Voters++
	}
	return l
}

// Voters returns the total number of voters.
func (l Layout) Voters() int {
	n := 0
	for _, d := range l {
		n += d.Voters
	}
	return n
}

// String formats the layout, for example as 2-2-1.
func (l Layout) String() string {
	var parts []string
	for _, d := range l {
		parts = append(parts, strconv.Itoa(d.Voters))
	}
	return strings.Join(parts, "-")
}

// worstOutcome returns the outcome of losing the given number of domains, largest first.
func (l Layout) worstOutcome(domains int) Outcome {
	sorted := Layout(slices.SortedFunc(slices.Values(l), func(a, b Domain) int { return b.Voters - a.Voters }))
	return Losing(sorted[:min(domains, len(l))].Voters(), l.Voters())
}

// Analysis describes the fault tolerance of a layout.
type Analysis struct {
	Layout   Layout   `json:"layout"`
	Voters   int      `json:"voters"`
	Majority int      `json:"majority"`
	MayFail  int      `json:"may_fail"` // voters that can fail without stopping the quorum
	MayBurn  int      `json:"may_burn"` // voters that can be destroyed without losing metadata
	Losses   []Loss   `json:"losses"`   // each domain, then each pair of domains
	Weak     []string `json:"weak"`
	Advice   []Advice `json:"advice"`
}

// Loss is the outcome of losing entire domains.
type Loss struct {
	Domains []string `json:"domains"`
	Outcome Outcome  `json:"outcome"`
}

// Advice is an alternative layout that tolerates a failure that the analyzed layout does not.
type Advice struct {
	Layout string `json:"layout"`
	Voters int    `json:"voters"`
	Gains  string `json:"gains"`
}

// Analyze evaluates a layout, which must have at least one voter.
func Analyze(l Layout) Analysis {
	n := l.Voters()
	a := Analysis{Layout: l, Voters: n, Majority: Majority(n), MayFail: n - Majority(n), MayBurn: Majority(n) - 1, Weak: l.Weak(), Advice: l.suggestLayouts()}
	var pairs []Loss
	for i, d := range l {
		a.Losses = append(a.Losses, Loss{[]string{d.Name}, Losing(d.Voters, n)})
		for _, e := range l[i+1:] {
			pairs = append(pairs, Loss{[]string{d.Name, e.Name}, Losing(d.Voters+e.Voters, n)})
		}
	}
	if len(l) > 2 {
		a.Losses = append(a.Losses, pairs...)
	}
	return a
}

// Weak lists the layout's weaknesses.
func (l Layout) Weak() []string {
	n, weak := l.Voters(), []string{}
	if n < 3 {
		weak = append(weak, "with fewer than three voters, every controller restart stops the quorum")
	}
	for _, d := range l {
		if o := Losing(d.Voters, n); o != GoesOn {
			weak = append(weak, fmt.Sprintf("%s has %d of %d voters: if it is lost, %s", d.Name, d.Voters, n, o.Words()))
		}
	}
	if n > 5 {
		weak = append(weak, fmt.Sprintf("every metadata change waits for %d voters: measure the latency between them", Majority(n)))
	}
	return weak
}

// suggestLayouts returns the smallest layout for each failure that this layout does not tolerate,
// fewest voters first.
func (l Layout) suggestLayouts() []Advice {
	out := []Advice{}
	for _, a := range []struct {
		applies bool
		layout  Layout
		gains   string
	}{
		{l.worstOutcome(1) != GoesOn, Spread(3, 3), "stays available when any one of three sites is lost"},
		{l.worstOutcome(1) == MayLose && len(l) < 3, Spread(4, 2), "needs only two sites; stops when one is lost, but a recovery loses nothing"},
		{l.worstOutcome(2) == MayLose && len(l) >= 3, Spread(4, 4), "a recovery loses nothing when any two of four sites are lost, which no layout with three sites can guarantee"},
		{Losing(2, l.Voters()) != GoesOn, Spread(5, 3), "stays available when any two controllers, or one of three sites, are lost"},
		{l.worstOutcome(2) != GoesOn && len(l) >= 3, Spread(5, 5), "stays available when any two of five sites are lost"},
	} {
		if a.applies {
			out = append(out, Advice{a.layout.String(), a.layout.Voters(), a.gains})
		}
	}
	return out
}
