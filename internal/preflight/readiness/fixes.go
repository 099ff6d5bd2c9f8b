package readiness

import (
	"cmp"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/preflight"
	"migrator/internal/preflight/findings"
)

// Fix is one kind of cause or warning, across clusters.
type Fix struct {
	ID          string       `json:"id"`
	Blocks      bool         `json:"blocks"`
	Occurrences []Occurrence `json:"occurrences"`
}

// Occurrence is a cause in one cluster.
type Occurrence struct {
	Cluster string `json:"cluster"`
	preflight.Cause
}

func fixesOf(clusters []Cluster) []Fix {
	var blocking, warnings []Fix
	for _, c := range clusters {
		for _, cause := range c.toFix() {
			if c.held() {
				blocking = addOccurrence(blocking, true, Occurrence{c.Name, cause})
			} else {
				warnings = addOccurrence(warnings, false, Occurrence{c.Name, cause})
			}
		}
		for _, f := range c.Warnings {
			if f.Severity != string(findings.Info) && !f.IsWaived() {
				warnings = addOccurrence(warnings, false, Occurrence{c.Name, f.Cause()})
			}
		}
	}
	out := []Fix{}
	for _, list := range [][]Fix{blocking, warnings} {
		slices.SortStableFunc(list, func(a, b Fix) int { return cmp.Compare(len(b.Clusters()), len(a.Clusters())) })
		out = append(out, list...)
	}
	return out
}

// held reports whether the cluster is unable to proceed.
func (c Cluster) held() bool { return c.Verdict == Blocked || c.Verdict == Unknown }

func (c Cluster) toFix() []preflight.Cause {
	if c.Error == "" {
		return c.Causes
	}
	return []preflight.Cause{{ID: "not-checked", Headline: "The checks could not run.", Evidence: c.Error, Action: "Run " + cmdline.For(c.Name, "migrator preflight").Code() + "."}}
}

func addOccurrence(list []Fix, blocks bool, o Occurrence) []Fix {
	i := slices.IndexFunc(list, func(f Fix) bool { return f.ID == o.ID })
	if i < 0 {
		i, list = len(list), append(list, Fix{ID: o.ID, Blocks: blocks})
	}
	list[i].Occurrences = append(list[i].Occurrences, o)
	return list
}

// Clusters names the clusters that need the fix.
func (f Fix) Clusters() []string {
	var out []string
	for _, o := range f.Occurrences {
		out = append(out, o.Cluster)
	}
	return slices.Compact(out)
}

// Headline is the common headline. A problem's headline names nodes, so it may be only an example.
func (f Fix) Headline() string {
	first := f.Occurrences[0]
	if slices.ContainsFunc(f.Occurrences, func(o Occurrence) bool { return o.Headline != first.Headline }) {
		return "For example, in " + first.Cluster + ": " + first.Headline
	}
	return first.Headline
}

// Action is empty unless it is the same in every cluster.
func (f Fix) Action() string {
	first := f.Occurrences[0]
	if slices.ContainsFunc(f.Occurrences, func(o Occurrence) bool { return o.Action != first.Action }) {
		return ""
	}
	return first.Action
}
