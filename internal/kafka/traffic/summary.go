package traffic

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
)

// Kind is how an application shows in the cluster.
type Kind string

const (
	Group Kind = "group"
	Topic Kind = "topic"
)

// Application is a consumer group, or the producers of a topic.
type Application struct {
	Kind Kind   `json:"kind"`
	Name string `json:"name"`
}

func (a Application) String() string { return string(a.Kind) + " " + sanitize.Line(a.Name) }

// matches takes a name that ends in * as a prefix.
func (a Application) matches(other Application) bool {
	prefix, isPrefix := strings.CutSuffix(a.Name, "*")
	return a == other || a.Kind == other.Kind && isPrefix && strings.HasPrefix(other.Name, prefix)
}

// MatchesGroup reports whether one of the names and prefixes selects a group.
func MatchesGroup(patterns []string, group string) bool {
	return slices.ContainsFunc(patterns, func(p string) bool { return Application{Group, p}.matches(Application{Group, group}) })
}

// Incident is the latest stop of an application, or the latest jump of its offsets.
type Incident struct {
	Application
	Rewound  bool      `json:"rewound,omitempty"`
	Critical bool      `json:"critical,omitempty"`
	Since    time.Time `json:"since"`
	// Ended is set when the application continues or is deleted, and Dismissed by an override.
	Ended     bool `json:"ended,omitempty"`
	Dismissed bool `json:"dismissed,omitempty"`
	// Unwatched is set if the application has continued, but is not steady, so that another stop would go unnoticed.
	Unwatched bool `json:"unwatched,omitempty"`
	// After is the disturbance that preceded it, if any.
	After Disturbance `json:"after,omitzero"`
	// Broker is set if After restarted the preferred leader of all affected partitions.
	Broker *int32 `json:"broker,omitempty"`
	// Topic and Partition are the first of the affected Partitions. Partition is -1 for a whole topic.
	Topic      string `json:"topic"`
	Partition  int    `json:"partition"`
	Partitions int    `json:"partitions"`
	// Partial is set if other partitions keep working.
	Partial bool `json:"partial,omitempty"`
}

// Open reports whether the incident needs attention.
func (i Incident) Open() bool { return !i.Ended && !i.Dismissed }

// Overridden reports that the application is still stopped, and that an operator has accepted this.
func (i Incident) Overridden() bool { return i.Dismissed && !i.Ended && !i.Rewound }

// Subject identifies the incident in an override.
func (i Incident) Subject() string {
	return i.Application.String() + " at " + i.Since.UTC().Format(time.RFC3339)
}

func (i Incident) String() string {
	after := i.Since.UTC().Format("15:04 UTC")
	if i.After.Kind != "" {
		after = i.After.String()
	}
	symptom := "has not committed"
	if i.Kind == Topic {
		symptom = "has received no records"
	}
	switch {
	case i.Rewound:
		return fmt.Sprintf("the offsets of %s jumped back after %s", i.Application, after)
	case i.Broker != nil:
		return fmt.Sprintf("%s %s on broker %d's partitions since its restart", i.Application, symptom, *i.Broker)
	case i.Partial:
		return fmt.Sprintf("%s %s on %s since %s", i.Application, symptom, humanize.Count(i.Partitions, "partition", "partitions"), after)
	default:
		return fmt.Sprintf("%s %s since %s", i.Application, symptom, after)
	}
}

// Summary is the result of the watch. It is never modified.
type Summary struct {
	// Groups and Topics count the steady applications, and those with an incident.
	Groups int `json:"groups"`
	Topics int `json:"topics"`
	// Denied counts the groups that migrator may not describe.
	Denied int `json:"denied_groups,omitempty"`
	// Unread counts the groups whose offsets the last sample lacks.
	Unread    int        `json:"unread_groups,omitempty"`
	Incidents []Incident `json:"incidents,omitempty"`

	// Learning is set until even an application that commits once a minute would be steady.
	Learning bool       `json:"learning,omitempty"`
	Critical []Critical `json:"-"`
	// Watched are the applications that Groups and Topics count, sorted.
	Watched []Application `json:"-"`
}

// Critical is the state of one name or prefix that the user has marked.
type Critical struct {
	Application
	Watched, Denied bool
	// Unread is set if the last sample lacks the offsets of a matching group.
	Unread bool
	// Confirmed is a time after which all its partitions have made progress, or had no work.
	Confirmed time.Time
}

// Open returns the incidents that need attention.
func (s Summary) Open() []Incident {
	return slices.DeleteFunc(slices.Clone(s.Incidents), func(i Incident) bool { return !i.Open() })
}

// Unresolved returns the open incidents and the overridden stops.
func (s Summary) Unresolved() []Incident {
	return slices.DeleteFunc(slices.Clone(s.Incidents), func(i Incident) bool { return !i.Open() && !i.Overridden() })
}

// Count returns how many applications of a kind the incidents are about.
func Count(incidents []Incident, kind Kind) int {
	names := map[string]bool{}
	for _, i := range incidents {
		if i.Kind == kind {
			names[i.Name] = true
		}
	}
	return len(names)
}

// GroupsKept describes the groups without any incident.
func (s Summary) GroupsKept() string {
	return fmt.Sprintf("%s of %s active groups kept consuming", humanize.Thousands(s.Groups-Count(s.Incidents, Group)), humanize.Thousands(s.Groups))
}

// TopicsKept describes the topics without any incident.
func (s Summary) TopicsKept() string {
	return fmt.Sprintf("%s of %s active topics kept receiving records", humanize.Thousands(s.Topics-Count(s.Incidents, Topic)), humanize.Thousands(s.Topics))
}

// Unwatched is empty if the offsets of every group were read.
func (s Summary) Unwatched() string {
	var parts []string
	if s.Denied > 0 {
		parts = append(parts, humanize.Count(s.Denied, "group is", "groups are")+" not watched, because migrator lacks the Describe permission")
	}
	if s.Unread > 0 {
		parts = append(parts, humanize.Count(s.Unread, "group is", "groups are")+" not watched, because the offsets could not be read in time")
	}
	return strings.Join(parts, "; ")
}
