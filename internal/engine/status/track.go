package status

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/phases/gates"
	"migrator/internal/quorum"
)

// track is what the snapshots so far have shown of one kind.
type track struct {
	*kind
	since    map[subject]time.Time
	accepted map[subject]time.Time // the same for the subjects that an operator has accepted
	known    bool                  // the facts of the last snapshot were known
	active   *Problem
	clearing time.Time // since when the active condition has been absent
	waived   bool      // it is absent only because it no longer counts
}

func (t track) critical(except []ConditionID) bool {
	return t.severity == SeverityCritical && !slices.Contains(except, t.id)
}

func (t track) present() bool { return t.known && len(t.since) > 0 }

// age is that of the subject that has been affected longest.
func (t track) age(now time.Time) time.Duration {
	if !t.present() {
		return 0
	}
	return now.Sub(slices.MinFunc(slices.Collect(maps.Values(t.since)), time.Time.Compare))
}

// began is when the first of the subjects was affected. It is zero if no snapshot has shown one yet.
func (t track) began(subjects []subject) time.Time {
	return earliest(lists.Map(subjects, func(s subject) time.Time { return cmp.Or(t.since[s], t.accepted[s]) }))
}

func (t track) observe(in *Input, at time.Time) track {
	if t.find == nil {
		return track{kind: t.kind, known: true}
	}
	r := t.find(in)
	if t.known = !r.unknown; r.unknown {
		return t
	}
	next := track{kind: t.kind, since: make(map[subject]time.Time, len(r.affected)), accepted: map[subject]time.Time{}, known: true}
	for _, s := range r.accepted {
		next.accepted[s] = cmp.Or(t.accepted[s], t.since[s], at)
	}
	for _, s := range r.affected {
		next.since[s] = cmp.Or(t.since[s], at)
	}
	lasting := slices.DeleteFunc(r.affected, func(s subject) bool { return at.Sub(next.since[s]) < t.delay })
	switch clearing := cmp.Or(t.clearing, at); {
	case len(lasting) > 0 && t.severity != "":
		next.active = new(t.raised(in, lasting, at.Add(-next.age(at))))
	case t.active != nil && at.Sub(clearing) < clearAfter:
		next.active, next.clearing = t.active, clearing
		next.waived = t.waived || t.clearing.IsZero() && t.endsWithoutRecovery(in, r)
		maps.Copy(next.since, t.since) // a relapse does not wait for the delay again
	}
	return next
}

// raised describes the condition, which keeps the start that it had when it was raised.
func (t track) raised(in *Input, subjects []subject, began time.Time) Problem {
	p := t.describe(in, subjects)
	p.ID, p.Severity, p.Raised, p.Nodes, p.Extent = t.id, t.severity, true, sampleIDs(p.Nodes), p.Extent+len(subjects)
	p.Since = cmp.Or(cmp.Or(t.active, &p).Since, began)
	if t.severity == SeverityCritical {
		p.rank = outage
	}
	return p
}

// endsWithoutRecovery reports that the active condition's subjects have only stopped counting.
func (t track) endsWithoutRecovery(in *Input, r reading) bool {
	wasAffected := func(s subject) bool { return !t.since[s].IsZero() }
	isDelay := slices.Contains([]ConditionID{StepSlow, SoakStalled}, t.id) // any gate can cause one
	overridden := func(a gates.Acceptance) bool {
		return a.At.After(t.active.Since) && (isDelay || slices.Contains(t.active.Gates, a.Gate))
	}
	remains := slices.ContainsFunc(slices.Concat(r.accepted, r.planned), wasAffected)
	return r.untracked || remains || slices.ContainsFunc(in.State.Accepted, overridden)
}

// problems evaluates the kind again, because a command can change the state between two snapshots.
func (t track) problems(in *Input, found []Problem) (out []Problem) {
	if t.check != nil {
		return t.check(in, found)
	}
	if !in.Seen {
		return nil
	}
	r, early := t.find(in), []subject(nil)
	if t.early != nil {
		early = t.early(in)
	}
	switch {
	case t.active == nil && len(early) > 0:
		p := t.describe(in, early)
		p.Since = cmp.Or(p.Since, t.began(early))
		out = append(out, p)
	case t.active == nil:
	case len(r.affected) > 0 && t.clearing.IsZero() && !r.unknown:
		out = append(out, t.raised(in, r.affected, time.Time{}))
	case len(early) > 0:
		out = append(out, t.raised(in, early, time.Time{}))
	case r.unknown:
		out = append(out, *t.active)
	case !t.clearing.IsZero() && !t.waived: // otherwise, a command has ended it, or it no longer counts
		out = append(out, t.recovering(in))
	}
	if len(r.accepted) > 0 {
		p := t.describe(in, r.accepted)
		out = append(out, Problem{Accepted: true, rank: background, Nodes: p.Nodes, Gates: p.Gates,
			Since: cmp.Or(p.Since, t.began(r.accepted)), Headline: p.Headline, Cause: p.Cause})
	}
	return out
}

func (t track) recovering(in *Input) Problem {
	was := *t.active
	p := Problem{Severity: was.Severity, Raised: true, Nodes: was.Nodes, Since: was.Since, Gates: was.Gates, Recovering: true, rank: clearing,
		Headline: "Recovering from " + t.title + ".", Action: nothing,
		Cause: "the problem is gone, and counts as resolved after " + formatDuration(clearAfter) + ". It was: “" + was.Headline + "”"}
	if behind := in.underReplicated().behind; len(behind) > 0 {
		p.Cause = humanize.Sentence(p.Cause) + " " + humanize.Capitalize(nodeList(*in, behind)) + " must still rejoin the ISR."
	}
	if was.rank >= holding {
		p.rank = background
	}
	return p
}

// unconfirmed is the first condition that is still within its delay. Without it, the
// status would look healthy in the first seconds of an outage that nothing else proves.
func unconfirmed(in *Input, found []Problem) []Problem {
	if drillOnTime(in) || slices.ContainsFunc(found, func(p Problem) bool { return p.rank < background && !p.Transient }) {
		return nil
	}
	now := in.Snapshot.Begun
	for _, t := range in.Monitor.tracks {
		if t.active != nil || t.delay != raiseAfter || t.age(now) < noticeAfter {
			continue
		}
		if subjects := t.find(in).affected; len(subjects) > 0 {
			p := t.describe(in, subjects)
			p.Since = now.Add(-t.age(now))
			return firstSigns(in, t.title, p, "another "+formatDuration(t.delay-t.age(now)))
		}
	}
	if in.State.Finished && leaderless(in) { // no plan waits for the election
		p := Problem{Headline: "No controller is active.", Gates: gates.NoLeader.Gates()}
		return firstSigns(in, quorumOutage, p, formatDuration(quorum.Patience+raiseAfter))
	}
	return nil
}

func firstSigns(in *Input, title string, p Problem, alertAfter string) []Problem {
	return []Problem{{Transient: true, Since: p.Since, Nodes: p.Nodes, Gates: p.Gates, Headline: "There are first signs of " + title + ".",
		Cause:  humanize.Sentences(uncapitalize(p.Headline), canaryWrites(in)),
		Action: "No action is needed yet. Restart nothing: migrator alerts if it lasts " + alertAfter + "."}}
}
