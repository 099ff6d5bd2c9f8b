package orchestrate_test

import (
	"slices"
	"strings"
)

// theme limits decisionEvents to the steps and partners where they can matter, because each of
// their cases runs to the end of the migration. Its fields are lists of names.
type theme struct {
	steps    string
	events   string // each is played alone, and paired with the others
	partners string // each is paired with the events, in both orders
}

var searchThemes = []theme{
	{"broker-roll protected-stop load-roll install-roll adaptive-batch drill exit-roll restore-hybrid restore-load", "journal-full", "kill sigterm"},
	{"exit-roll restore-hybrid restore-load restore-revert", "bystander-unreachable", ""},
	{"broker-roll", "override", "fault-recurs override-withdrawn revert kill controller-fails"},
	{"broker-roll", "revert-requested", "kill sigterm takeover resume fleet-commands two-approvers broker-fails"},
	{"load-roll controller-roll drill", "revert-requested", "kill"},
	{"revert-roll", "override", "fault-recurs override-withdrawn"},
	{"member-roll member-soak", "declare-lost", "broker-returns revert kill"},
	{"lost-roll lost-drain lost-stop lost-znodes lost-follow", "broker-returns", "kill pause revert"},
	{"removed-roll removed-stop unlisted-roll unlisted-stop", "broker-returns", ""},
	{"member-soak", "node-add node-remove node-replace", "pause revert kill broker-fails abandon"},
	{"member-soak", "broker-restart controller-restart edit-accepted", "pause revert kill takeover abandon"},
	{"member-roll", "broker-restart edit-accepted", "kill revert"},
	{"member-roll", "node-remove node-replace", "kill"},
	{"scheduled finalize-hook first-approval", "two-approvers approve", "revert withdraw pause kill takeover majority-lost"},
	{"finalize-hook first-approval", "majority-lost elections reload reload-unapplied revert", "withdraw pause kill"},
	{"broker-roll controller-roll stop-controllers", "two-approvers", "revert"},
	{"broker-roll revert-roll", "command-edited", "disk-emptied host-unreachable"},
	{"revert-roll", "disk-unreadable", "disk-emptied"},
	{"controller-roll drill join stop-controllers", "command-edited", ""},
	{"soak drill", "longer-soak", "kill pause"},
	{"soak finalize-hook leave", "foreign-digest", "pause"},
	{"raise retire leave", "abandon skip", "pause kill"},
	{"retire", "retire", "skip kill"},
	{"load-roll", "repair", "topic-id-lost"},
	{"critical-roll", "consumer-hangs", "kill takeover pause revert stop-lost"},
	{"stop-controllers systemd-stop broker-roll", "stop-slow", "kill"},
	{"broker-roll drill drain", "locked-out", "revert"},
	{"hold load-roll", "config-oversized", "kill"},
	{"broker-roll drill soak", "kraft-only-config", "revert kill takeover pause"},
	{"controller-roll drill", "direct-config", "repair kill takeover pause revert"},
	{"broker-roll drain", "token-changed", "kill takeover pause revert"},
	{"member-soak", "guards-deleted", "scram-deleted"},
	{"copy", "rehearsal", "pause kill"},
}

func listed(names, name string) bool { return slices.Contains(strings.Fields(names), name) }

func (e event) isDecision() bool {
	return slices.ContainsFunc(slices.Concat(decisionEvents, bookkeepingEvents), func(d event) bool { return d.name == e.name })
}

// general reports whether the scenario pairs an event with every other general one.
func (s *scenario) general(e event) bool {
	return !s.themed && (s.only == "" || listed(s.only, e.name)) && !e.isDecision() && (!e.scheduled || s.kind == "")
}

func (s *scenario) hasTheme(match func(theme) bool) bool {
	return slices.ContainsFunc(searchThemes, func(t theme) bool { return listed(t.steps, s.name) && match(t) })
}

func (t theme) includes(e event) bool { return listed(t.events, e.name) || listed(t.partners, e.name) }

// events lists the events that occur in the scenario's cases.
func (s *scenario) events() []event {
	return slices.DeleteFunc(slices.Clone(searchEvents), func(e event) bool {
		return !s.general(e) && !s.hasTheme(func(t theme) bool { return t.includes(e) })
	})
}

func (s *scenario) pairs(a, b event) bool {
	if s.general(a) && s.general(b) {
		return true
	}
	return a.name != b.name && s.hasTheme(func(t theme) bool {
		central := listed(t.events, a.name) || listed(t.events, b.name)
		return central && t.includes(a) && t.includes(b)
	})
}

// themed reports whether the case exists only because of a theme.
func (c searchCase) themed() bool {
	return c.scenario.themed || slices.ContainsFunc(c.events, event.isDecision)
}
