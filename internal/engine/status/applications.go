package status

import (
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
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
	open := a.Unresolved()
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
	case a.Learning:
		value = "Learning"
	default:
		value = "None active"
	}
	return value, strings.Trim(note+"; "+a.Unwatched(), "; ")
}

// WatchedApplication is a consumer group or a topic with its state.
type WatchedApplication struct {
	traffic.Application
	State    string `json:"state"` // working | stopped | rewound | overridden | unknown
	Incident string `json:"incident,omitempty"`
}

// List returns the watched applications, those with an incident first.
func (a *Applications) List() []WatchedApplication {
	out := []WatchedApplication{}
	if a == nil {
		return out
	}
	listed := map[traffic.Application]bool{}
	for _, i := range a.Unresolved() {
		state := "stopped"
		if i.Overridden() {
			state = "overridden"
		} else if i.Rewound {
			state = "rewound"
		}
		out, listed[i.Application] = append(out, WatchedApplication{i.Application, state, i.String()}), true
	}
	state := "working"
	if a.Unknown != "" {
		state = "unknown"
	}
	for _, id := range a.Watched {
		if !listed[id] {
			out = append(out, WatchedApplication{Application: id, State: state})
		}
	}
	return out
}

// overriddenStops keeps an application visible from its override until it continues.
func overriddenStops(in *Input) []string {
	var stops []string
	for _, i := range in.Traffic.Incidents {
		if i.Overridden() {
			stops = append(stops, i.Application.String())
		}
	}
	if len(stops) == 0 || in.State.Finished {
		return nil
	}
	return []string{humanize.List(stops, namedAtOnce) + humanize.Plural(len(stops), " is", " are") + " still stopped, after an override"}
}

func findStoppedApplications(in *Input) (subjects []subject, known bool) {
	for _, i := range in.Traffic.Open() {
		if !in.State.Finished {
			subjects = append(subjects, subject{name: i.Subject()})
		}
	}
	return subjects, true
}

func describeStoppedApplications(in *Input, _ []subject) Problem {
	open := in.Traffic.Open()
	first := max(0, slices.IndexFunc(open, func(i traffic.Incident) bool { return i.Critical }))
	i := open[first]
	gate := gates.GateOfIncident(i)
	p := Problem{rank: urgent, Since: i.Since, Gates: []string{gate}, needsOperator: i.Critical,
		Headline: humanize.Capitalize(i.String()) + ".", Cause: evidenceOf(i), Action: gates.ApplicationRemedy(in.Name, gate)}
	var others []string
	for _, other := range slices.Delete(open, first, first+1) {
		others = append(others, other.Application.String())
	}
	if len(others) > 0 {
		p.Cause = humanize.Sentences(p.Cause, "Also affected: "+humanize.List(others, namedAtOnce)+".")
	}
	switch rolls := in.State.Run != nil && !in.held && !inSoakStep(in) && !in.State.Finalizing(); {
	case in.reverts(): // the revert may be its remedy
		p.rank, p.needsOperator = background, false
	case in.Decision.Verb == phases.Ask: // the offer states it, and keeps its command
		p.rank = holding
	case rolls && !i.Critical:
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
