package config

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/base/humanize"
)

// maxRange is how many nodes one entry may stand for: a slip such as 1-600000
// must not fill the memory.
const maxRange = 10_000

// expandedNode is a node as it would stand in an entry of its own.
type expandedNode struct {
	at                   string // the entry that describes it, perhaps among others
	id, host, port, rack text
	own                  rawSettings
}

// span is a part of a text that counts, as in inventories of Ansible: [01:60],
// [a:f] or [0:10:2]. Shells and pdsh write it {01..60} and [01-60].
var span = regexp.MustCompile(`[\[{]([0-9]{1,10}|[A-Za-z])(?::|-|\.\.)([0-9]{1,10}|[A-Za-z])(?::([0-9]{1,10}))?[\]}]`)

// idSpan is 1-60, for which an id needs no brackets.
var idSpan = regexp.MustCompile(`^([0-9]+) *(?::|-|–|\.\.|to) *([0-9]+)$`)

// nodesOf are the nodes of a list's entries, of which one may stand for many.
// It is not whole when an entry's fault leaves open how many there are.
func (c *checker) nodesOf(at string, entries []rawNode) (out []expandedNode, whole bool) {
	whole = true
	for i, raw := range entries {
		nodes := c.expandRange(fmt.Sprintf("%s[%d]", at, i), raw)
		whole = whole && len(nodes) > 0
		out = append(out, nodes...)
	}
	return out, whole
}

// expandRange makes single nodes of an entry: ids and hosts are paired by their
// positions, racks are taken in turn.
func (c *checker) expandRange(at string, raw rawNode) []expandedNode {
	if !raw.ID.many() && !raw.Host.many() {
		one := expandedNode{at: at, id: raw.ID.first(), host: raw.Host.first(), port: raw.Port, rack: raw.Rack.first(), own: raw.Own}
		if len(raw.Rack.items) > 1 {
			c.add(at+".rack", "%d racks for one node", len(raw.Rack.items))
		}
		return []expandedNode{one}
	}
	c.ranges = append(c.ranges, at)
	ids, ok := c.counted(at+".id", raw.ID, "the node IDs, such as 1-60")
	hosts, fine := c.counted(at+".host", raw.Host, `the nodes' hosts, such as "kafka[01:60].example.com" or "kafka-{id}.example.com"`)
	if !ok || !fine || !c.paired(at+".host", "host", ids, hosts) {
		return nil
	}
	var addresses []text
	if raw.Own.Access != nil && raw.Own.Access.Address.set {
		address := raw.Own.Access.Address
		if addresses, ok = c.counted(at+".access.address", texts{set: true, one: &address}, "an address"); !ok || !c.paired(at+".access.address", "address", ids, addresses) {
			return nil
		}
	}
	racks := raw.Rack.all()
	if len(racks) > len(ids) {
		c.add(at+".rack", "%d racks for %d nodes: racks are assigned in round-robin order, so list at most one per node", len(racks), len(ids))
	}
	out := make([]expandedNode, 0, len(ids))
	for i, id := range ids {
		n := expandedNode{at: at, id: id, host: hosts[i%len(hosts)], port: raw.Port, own: raw.Own}
		if len(racks) > 0 {
			n.rack = racks[i%len(racks)]
		}
		if len(addresses) > 0 {
			access := *raw.Own.Access
			access.Address = addresses[i%len(addresses)]
			n.own.Access = &access
		}
		out = append(out, n)
	}
	return out
}

// paired says whether there is one for each id, or one text that has the id in it.
func (c *checker) paired(at, what string, ids, others []text) bool {
	if len(others) == len(ids) || len(others) == 1 && strings.Contains(others[0].value, "{id}") {
		return true
	}
	if len(others) == 1 {
		c.add(at, "the same %s for %d IDs (%s): make it a range too, such as %q, or put {id} in it", what, len(ids), ends(ids), counting(others[0].value, len(ids)))
	} else {
		c.add(at, "%s (%s) for %s (%s): they are paired in order, so both ranges must have the same length", some(len(others), what), ends(others), some(len(ids), "ID"), ends(ids))
	}
	return false
}

// oneNumber is a host with a number in its first name.
var oneNumber = regexp.MustCompile(`^([A-Za-z_-]+)([0-9]{1,9})((?:\.[A-Za-z0-9._-]+)?)$`)

// counting is a host as it would stand for n of them.
func counting(host string, n int) string {
	m := oneNumber.FindStringSubmatch(host)
	if m == nil {
		return fmt.Sprintf("kafka[01:%02d].example.com", n)
	}
	first, _ := strconv.Atoi(m[2]) // digits alone, and few
	return fmt.Sprintf("%s[%s:%0*d]%s", m[1], m[2], len(m[2]), first+n-1, m[3])
}

func some(n int, noun string) string {
	if strings.HasSuffix(noun, "s") {
		return humanize.Count(n, noun, noun+"es")
	}
	return humanize.Count(n, noun, noun+"s")
}

func ends(list []text) string {
	if len(list) == 1 {
		return list[0].value
	}
	return list[0].value + " to " + list[len(list)-1].value
}

// counted is every value that a key of such an entry stands for.
func (c *checker) counted(at string, raw texts, say string) ([]text, bool) {
	var out []text
	for _, item := range raw.all() {
		v, ok := c.scalar(at, item)
		if !ok {
			return nil, false
		}
		for part := range strings.SplitSeq(v, ",") {
			part = strings.TrimSpace(part)
			part = idSpan.ReplaceAllString(part, "[$1:$2]")
			values, wrong := count(part, maxRange-len(out))
			if wrong != "" {
				c.add(at, "%s", wrong)
				return nil, false
			}
			for _, value := range values {
				out = append(out, text{value: value, set: true})
			}
		}
	}
	if len(out) == 0 {
		c.addMissing(at, "%s", say)
	}
	return out, len(out) > 0
}

// count writes out the spans of a text, the last one fastest; or says what is wrong.
func count(s string, room int) (out []string, wrong string) {
	at := span.FindStringSubmatchIndex(s)
	if at == nil {
		if room < 1 {
			return nil, fmt.Sprintf("more than %d nodes in one entry", maxRange)
		}
		return []string{s}, ""
	}
	part := func(i int) string { return s[max(at[2*i], 0):max(at[2*i+1], 0)] }
	from, to, step := part(1), part(2), 1
	if part(3) != "" {
		step, _ = strconv.Atoi(part(3)) // digits alone, and few
	}
	first, last, write := limits(from, to)
	switch {
	case write == nil:
		return nil, fmt.Sprintf("%s is a range from %s to %s: use two numbers, or two letters of the same case", part(0), from, to)
	case last < first:
		return nil, fmt.Sprintf("%s is a descending range: write the smaller value first", part(0))
	case step < 1:
		return nil, fmt.Sprintf("%s has a step of 0", part(0))
	}
	for i := first; i <= last; i += step {
		rest, wrong := count(s[at[1]:], room-len(out))
		if wrong != "" {
			return nil, wrong
		}
		for _, r := range rest {
			out = append(out, s[:at[0]]+write(i)+r)
		}
	}
	return out, ""
}

// limits are a span's ends as numbers, and how such a number is written; nil
// where the ends do not fit together.
func limits(from, to string) (first, last int, write func(int) string) {
	a, errA := strconv.Atoi(from)
	b, errB := strconv.Atoi(to)
	switch {
	case errA == nil && errB == nil:
		width := 0
		if from[0] == '0' {
			width = len(from)
		}
		return a, b, func(i int) string { return fmt.Sprintf("%0*d", width, i) }
	case errA != nil && errB != nil && (from[0] >= 'a') == (to[0] >= 'a'):
		return int(from[0]), int(to[0]), func(i int) string { return string(rune(i)) }
	}
	return 0, 0, nil
}

// many says whether a key of a node's entry stands for several values.
func (t texts) many() bool {
	return len(t.items) > 1 || slices.ContainsFunc(t.all(), func(one text) bool {
		return span.MatchString(one.value) || idSpan.MatchString(strings.TrimSpace(one.value)) || strings.Contains(one.value, ",")
	})
}

// all are the values of a list, or the one that stands in its place.
func (t texts) all() []text {
	if t.one != nil {
		return []text{*t.one}
	}
	return t.items
}

func (t texts) first() text {
	if all := t.all(); len(all) > 0 {
		return all[0]
	}
	return text{}
}

// rangeMessage: a fault of an entry that stands for many nodes is met for each of
// them, and named for the first.
func (c *checker) rangeMessage(list []Problem, path string) bool {
	return c.isRangePath(path) && slices.ContainsFunc(list, func(p Problem) bool { return p.Path == path })
}

func (c *checker) isRangePath(path string) bool {
	return slices.ContainsFunc(c.ranges, func(at string) bool { return path == at || strings.HasPrefix(path, at+".") })
}
