package status

import (
	"cmp"
	"fmt"
	"slices"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/base/sanitize"
	"migrator/internal/kafka/traffic"
	"migrator/internal/phases"
	"migrator/internal/phases/gates"
)

// Applications describes the consumer groups and topics that are watched.
type Applications struct {
	traffic.Summary
	// Unknown is why the offsets are not current.
	Unknown string `json:"unknown,omitempty"`
}

func applicationsOf(in *Input) *Applications {
	offsets := in.Snapshot.Offsets
	if in.State.Finished || offsets.Begun().IsZero() {
		return nil
	}
	a := &Applications{Summary: in.Traffic, Unknown: sanitize.Cause(offsets.Cause())}
	if age := in.Now.Sub(offsets.Begun()); offsets.Known() && age > gates.OffsetsMaxAge(offsets) {
		a.Unknown = "the offsets were last read " + formatDuration(age) + " ago"
	}
	return a
}

// Describe returns the current state in a few words, and the details.
func (a Applications) Describe() (value, note string) {
	doubtful := lists.Filter(a.Incidents, func(i traffic.Incident) bool { return i.Unwatched })
	open := slices.Concat(a.Unresolved(), doubtful)
	working := func(kind traffic.Kind, all int) string {
		return fmt.Sprintf("%s of %s %s%s", humanize.Thousands(all-traffic.Count(open, kind)), humanize.Thousands(all), kind, humanize.Plural(all, "", "s"))
	}
	switch {
	case a.Unknown != "":
		return "Unknown", a.Unknown
	case a.Groups > 0:
		value, note = working(traffic.Group, a.Groups), "and "+working(traffic.Topic, a.Topics)
	case a.Topics > 0:
		value = working(traffic.Topic, a.Topics)
	default:
		value = cmp.Or(textIf(a.Learning, "Learning"), "None active")
	}
	names := lists.Distinct(lists.Map(doubtful, func(i traffic.Incident) string { return i.Application.String() }))
	unsteady := textIf(len(names) > 0, "not steady since a stop, and so not watched: "+humanize.List(names, namedAtOnce))
	return value, lists.Join("; ", note, a.Unwatched(), unsteady)
}

// WatchedApplication is a consumer group or a topic with its state.
type WatchedApplication struct {
	traffic.Application
	State    string `json:"state"` // working | stopped | rewound | overridden | unknown
	Incident string `json:"incident,omitempty"`
}

// List returns the watched applications, those with an incident first.
func (a *Applications) List() []WatchedApplication {
	a = cmp.Or(a, &Applications{})
	out, listed := []WatchedApplication{}, map[traffic.Application]bool{}
	for _, i := range a.Unresolved() {
		state := cmp.Or(textIf(i.Overridden(), "overridden"), textIf(i.Rewound, "rewound"), "stopped")
		out, listed[i.Application] = append(out, WatchedApplication{i.Application, state, i.String()}), true
	}
	for _, id := range lists.Filter(a.Watched, func(id traffic.Application) bool { return !listed[id] }) {
		unwatched := slices.ContainsFunc(a.Incidents, func(i traffic.Incident) bool { return i.Application == id && i.Unwatched })
		out = append(out, WatchedApplication{Application: id, State: cmp.Or(textIf(a.Unknown != "" || unwatched, "unknown"), "working")})
	}
	return out
}

func findStoppedApplications(in *Input) reading {
	subjects := func(matches func(traffic.Incident) bool) []subject {
		return namedSubjects(lists.Map(lists.Filter(in.Traffic.Incidents, matches), traffic.Incident.Subject))
	}
	dismissed := func(i traffic.Incident) bool { return i.Dismissed }
	return reading{affected: subjects(traffic.Incident.Open), accepted: subjects(traffic.Incident.Overridden), planned: subjects(dismissed)}.
		while(!in.State.Finished)
}

func describeStoppedApplications(in *Input, subjects []subject) Problem {
	wanted := lists.Set(subjects)
	all := lists.Filter(in.Traffic.Incidents, func(i traffic.Incident) bool { return wanted[subject{name: i.Subject()}] })
	first := max(0, slices.IndexFunc(all, func(i traffic.Incident) bool { return i.Critical }))
	i := all[first]
	gate := gates.GateOfIncident(i)
	others := lists.Map(slices.Delete(all, first, first+1), func(other traffic.Incident) string { return other.Application.String() })
	p := Problem{rank: urgent, Since: i.Since, Gates: []string{gate}, needsOperator: i.Critical, holdsNothing: !i.Critical,
		Headline: humanize.Capitalize(i.String()) + ".", Action: gates.ApplicationRemedy(in.Name, gate),
		Cause: humanize.Sentences(evidenceOf(i), textIf(len(others) > 0, "Also affected: "+humanize.List(others, namedAtOnce)+"."))}
	switch rolls := in.State.Run != nil && !in.held && !inSoakStep(in) && !in.State.Finalizing(); {
	case in.reverts(): // the revert may be its remedy
		p.rank, p.needsOperator = background, false
	case in.Decision.Verb == phases.Ask: // the offer states it, and keeps its command
		p.rank = holding
	case rolls && p.holdsNothing:
		p.Action = "This warning does not hold the plan: " + cmdline.For(in.Name, "migrator pause").Code() + " does. " + p.Action
	}
	return p
}

func evidenceOf(i traffic.Incident) string {
	where := humanize.Sample([]string{fmt.Sprintf("%s-%d", sanitize.Line(i.Topic), i.Partition)}, i.Partitions)
	switch {
	case i.Rewound && i.Kind == traffic.Topic:
		return "the end offset of " + where + " has decreased, so records may be lost"
	case i.Rewound:
		return "the committed offset of " + where + " has decreased or is gone, so the group repeats or skips records"
	case i.Kind == traffic.Topic:
		if i.Partition < 0 {
			where = "it"
		}
		return where + " received records steadily until " + formatClock(i.Since) + "; its producers have stopped, or a transaction is hanging"
	default:
		return "it committed steadily until " + formatClock(i.Since) + ", and records are waiting in " + where
	}
}

// Working reports that every application is watched, and that none has stopped.
func (a Applications) Working() bool {
	doubtful := slices.ContainsFunc(a.Incidents, func(i traffic.Incident) bool { return i.Open() || i.Overridden() || i.Unwatched })
	return a.Unknown+a.Unwatched() == "" && a.Groups+a.Topics > 0 && !doubtful
}
