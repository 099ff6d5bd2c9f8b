package config

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/base/limit"
)

// maxRange limits the number of nodes in one entry, so that a typo such as 1-600000 cannot exhaust
// memory.
const maxRange = 10_000

// expandedNode is a single node after range expansion.
type expandedNode struct {
	at                   string // path of the entry, which may be a range
	id, host, port, rack text
	own                  rawSettings
}

// span matches a range in Ansible inventory syntax ([01:60], [a:f], [0:10:2]), shell syntax
// ({01..60}) or pdsh syntax ([01-60]).
var span = regexp.MustCompile(`[\[{]([0-9]{1,10}|[A-Za-z])(?::|-|\.\.)([0-9]{1,10}|[A-Za-z])(?::([0-9]{1,10}))?[\]}]`)

// idRangePattern matches an ID range without brackets, such as 1-60.
var idRangePattern = regexp.MustCompile(`^([0-9]+) *(?::|-|–|\.\.|to) *([0-9]+)$`)

// nodesOf expands a list of entries into nodes. complete is false if an invalid entry makes the
// number of nodes unknown.
func (c *checker) nodesOf(at string, entries []rawNode) (out []expandedNode, complete bool) {
	complete = true
	for i, raw := range entries {
		nodes := c.expandRange(fmt.Sprintf("%s[%d]", at, i), raw)
		c.nodeCount += len(nodes)
		if err := limit.Nodes.Check(c.nodeCount); err != nil {
			c.add(at, "%v", err)
			return nil, false
		}
		complete = complete && len(nodes) > 0
		out = append(out, nodes...)
	}
	return out, complete
}

// expandRange expands one entry into nodes. IDs and hosts are paired by position, and racks are
// assigned in round-robin order.
func (c *checker) expandRange(at string, raw rawNode) []expandedNode {
	if !raw.ID.isMultiValued() && !raw.Host.isMultiValued() {
		one := expandedNode{at: at, id: raw.ID.first(), host: raw.Host.first(), port: raw.Port, rack: raw.Rack.first(), own: raw.Own}
		if len(raw.Rack.items) > 1 {
			c.add(at+".rack", "%d racks for one node", len(raw.Rack.items))
		}
		return []expandedNode{one}
	}
	c.ranges = append(c.ranges, at)
	ids, ok := c.expandValues(at+".id", raw.ID, "the node IDs, such as 1-60")
	hosts, hostsOK := c.expandValues(at+".host", raw.Host, `the nodes' hosts, such as "kafka[01:60].example.com" or "kafka-{id}.example.com"`)
	if !ok || !hostsOK || !c.checkPairing(at+".host", "host", ids, hosts) {
		return nil
	}
	var addresses []text
	if raw.Own.Access != nil && raw.Own.Access.Address.set {
		address := raw.Own.Access.Address
		if addresses, ok = c.expandValues(at+".access.address", texts{set: true, one: &address}, "an address"); !ok || !c.checkPairing(at+".access.address", "address", ids, addresses) {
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

// checkPairing requires one value per ID, or a single value that contains {id}.
func (c *checker) checkPairing(at, noun string, ids, others []text) bool {
	if len(others) == len(ids) || len(others) == 1 && strings.Contains(others[0].value, "{id}") {
		return true
	}
	if len(others) == 1 {
		c.add(at, "the same %s for %d IDs (%s): make it a range too, such as %q, or put {id} in it", noun, len(ids), formatRange(ids), suggestHostRange(others[0].value, len(ids)))
	} else {
		c.add(at, "%s (%s) for %s (%s): they are paired in order, so both ranges must have the same length", formatCount(len(others), noun), formatRange(others), formatCount(len(ids), "ID"), formatRange(ids))
	}
	return false
}

// numberedHostPattern matches a hostname whose first label ends with a number.
var numberedHostPattern = regexp.MustCompile(`^([A-Za-z_-]+)([0-9]{1,9})((?:\.[A-Za-z0-9._-]+)?)$`)

// suggestHostRange returns an example range of n hosts, starting at host if possible.
func suggestHostRange(host string, n int) string {
	m := numberedHostPattern.FindStringSubmatch(host)
	if m == nil {
		return fmt.Sprintf("kafka[01:%02d].example.com", n)
	}
	first, _ := strconv.Atoi(m[2]) // the pattern matches at most 9 digits
	return fmt.Sprintf("%s[%s:%0*d]%s", m[1], m[2], len(m[2]), first+n-1, m[3])
}

func formatCount(n int, noun string) string {
	if strings.HasSuffix(noun, "s") {
		return humanize.Count(n, noun, noun+"es")
	}
	return humanize.Count(n, noun, noun+"s")
}

func formatRange(list []text) string {
	if len(list) == 1 {
		return list[0].value
	}
	return list[0].value + " to " + list[len(list)-1].value
}

// expandValues expands the lists and ranges in one key of an entry.
func (c *checker) expandValues(at string, raw texts, hint string) ([]text, bool) {
	var out []text
	for _, item := range raw.all() {
		v, ok := c.scalar(at, item)
		if !ok {
			return nil, false
		}
		for part := range strings.SplitSeq(v, ",") {
			part = strings.TrimSpace(part)
			part = idRangePattern.ReplaceAllString(part, "[$1:$2]")
			values, problem := expandPattern(part, maxRange-len(out))
			if problem != "" {
				c.add(at, "%s", problem)
				return nil, false
			}
			for _, value := range values {
				out = append(out, text{value: value, set: true})
			}
		}
	}
	if len(out) == 0 {
		c.addMissing(at, "%s", hint)
	}
	return out, len(out) > 0
}

// expandPattern expands the ranges in s, with the last range varying fastest. It returns at most
// limit values, or an error message.
func expandPattern(s string, limit int) (out []string, problem string) {
	at := span.FindStringSubmatchIndex(s)
	if at == nil {
		if limit < 1 {
			return nil, fmt.Sprintf("more than %d nodes in one entry", maxRange)
		}
		return []string{s}, ""
	}
	part := func(i int) string { return s[max(at[2*i], 0):max(at[2*i+1], 0)] }
	from, to, step := part(1), part(2), 1
	if part(3) != "" {
		step, _ = strconv.Atoi(part(3)) // the pattern matches at most 10 digits
	}
	first, last, format := parseBounds(from, to)
	switch {
	case format == nil:
		return nil, fmt.Sprintf("%s is a range from %s to %s: use two numbers, or two letters of the same case", part(0), from, to)
	case last < first:
		return nil, fmt.Sprintf("%s is a descending range: write the smaller value first", part(0))
	case step < 1:
		return nil, fmt.Sprintf("%s has a step of 0", part(0))
	}
	for i := first; i <= last; i += step {
		rest, problem := expandPattern(s[at[1]:], limit-len(out))
		if problem != "" {
			return nil, problem
		}
		for _, r := range rest {
			out = append(out, s[:at[0]]+format(i)+r)
		}
	}
	return out, ""
}

// parseBounds returns the bounds of a range as integers, and a function that formats its values.
// The function is nil if the bounds are incompatible.
func parseBounds(from, to string) (first, last int, format func(int) string) {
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

// isMultiValued reports whether t is a range or has several values.
func (t texts) isMultiValued() bool {
	return len(t.items) > 1 || slices.ContainsFunc(t.all(), func(one text) bool {
		return span.MatchString(one.value) || idRangePattern.MatchString(strings.TrimSpace(one.value)) || strings.Contains(one.value, ",")
	})
}

// all returns the items of the list. A scalar is treated as a list of one.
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

// rangeMessage reports whether path is in a range entry and already has a problem in list. Such a
// problem recurs for every node of the range, but is reported only for the first.
func (c *checker) rangeMessage(list []Problem, path string) bool {
	return c.isRangePath(path) && slices.ContainsFunc(list, func(p Problem) bool { return p.Path == path })
}

func (c *checker) isRangePath(path string) bool {
	return slices.ContainsFunc(c.ranges, func(at string) bool { return path == at || strings.HasPrefix(path, at+".") })
}
