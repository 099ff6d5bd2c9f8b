package gates

import (
	"regexp"
	"slices"
	"strings"
)

const undetermined = "cannot determine: "

// plainCauses replace evidence that consists of znodes, epochs or offsets.
var plainCauses = map[string]string{
	DualWrite:   "the active controller has not recorded its recent progress in ZooKeeper",
	HolderKRaft: "ZooKeeper names a different controller than the quorum does",
	SameLeader:  "the quorum elected a leader outside a drill",
	CaughtUp:    "it has not fetched all committed metadata records",
}

var (
	znodeSubject = regexp.MustCompile(`^/\S*: `)
	internals    = regexp.MustCompile(`: log end offset \d+, high watermark \d+|KRaft controller \d+ holds /controller at epoch \d+, /migration has no offset, and `)
	// labeled finds the gates in a list such as "canary: ...; parity unknown: ...".
	labeled = regexp.MustCompile(`(?:^|; )([a-z][a-z0-9-]*)(?: fail| unknown)?: `)
)

// Plain is the evidence for a banner: the first facts, without internals. The gate itself
// keeps the whole evidence.
func (v Verdict) Plain() string {
	if missing, ok := strings.CutPrefix(v.Evidence, undetermined); ok {
		first, _, _ := strings.Cut(missing, "; ")
		return znodeSubject.ReplaceAllString(first, "ZooKeeper: ")
	}
	if cause, ok := plainCauses[v.Gate]; ok {
		return cause
	}
	known, _, _ := strings.Cut(v.Evidence, "; "+undetermined)
	return strings.TrimSpace(internals.ReplaceAllString(known, ""))
}

// FirstOf recovers the first verdict of a journaled list of gates that do not pass.
func FirstOf(list string) (Verdict, bool) {
	labels := slices.DeleteFunc(labeled.FindAllStringSubmatchIndex(list, -1), func(at []int) bool {
		_, isGate := find(list[at[2]:at[3]])
		return !isGate
	})
	if len(labels) == 0 || labels[0][0] != 0 {
		return Verdict{}, false
	}
	if len(labels) > 1 {
		list = list[:labels[1][0]]
	}
	v := Verdict{Gate: list[labels[0][2]:labels[0][3]], Result: Fail, Evidence: list[labels[0][1]:]}
	if strings.HasPrefix(v.Evidence, undetermined) {
		v.Result = Unknown
	}
	return v, true
}

// Explain says why the first gate of such a list does not pass. Any other text is returned as it is.
func Explain(list string) string {
	v, ok := FirstOf(list)
	switch {
	case !ok:
		return list
	case v.Result == Unknown:
		return "a fact is unknown (" + v.Plain() + ")"
	default:
		g, _ := find(v.Gate)
		return strings.TrimSuffix(g.Fault, ".") + ": " + v.Plain()
	}
}
