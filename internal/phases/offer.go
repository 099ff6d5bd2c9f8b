package phases

import (
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// rest decides while no plan runs.
func rest(s record.State, in Situation) Decision {
	if !in.Located.OK {
		return Decision{Verb: Wait, Why: in.Located.Why, Observing: true}
	}
	if in.Located.Refused != "" {
		return Decision{Verb: Wait, Why: in.Located.Refused}
	}
	if done := PhaseComplete(s, in.Judgement, in.Owed); done && s.Phase == cluster.Finalize {
		if !in.Course.goesOn() {
			return Decision{Verb: Finish}
		}
		if !s.Onward {
			return Decision{Verb: Onward}
		}
	}
	offered, ok := Offered(in.Course.Plans(), s, in.Judgement, in.Owed)
	if !ok {
		return Decision{Verb: Wait, Why: notPassing(in, DoneKey(s.Phase)), Awaits: []string{DoneKey(s.Phase)}}
	}
	if w := in.Judgement.Set(WatchSet); !w.Passing {
		return Decision{Verb: Wait, Why: notPassing(in, WatchSet), Awaits: []string{WatchSet}}
	}
	if e := in.Judgement.Set(EnterKey(offered.Name)); !e.Passed() {
		return Decision{Verb: Wait, Why: notPassing(in, EnterKey(offered.Name)), Awaits: []string{EnterKey(offered.Name)}}
	}
	if s.Paused {
		return Decision{Verb: Wait, Why: whyPaused(in)}
	}
	if in.Offer == nil {
		return Decision{Verb: Wait, Why: in.OfferWhy}
	}
	return Decision{Verb: Ask, Offer: in.Offer, Why: "the plan " + offered.Name + " can start"}
}

// PhaseComplete says that the gates for leaving the recorded phase pass.
func PhaseComplete(s record.State, j gates.Judgement, owed bool) bool {
	if s.Phase == "" || !j.Set(DoneKey(s.Phase)).Passed() {
		return false
	}
	adopted := s.Phase == cluster.Load && s.Did(plan.Adoption) // the plan checks the logins and the brokers' files
	return !owed && !adopted || s.Did(string(s.Phase))
}

// Offered is the plan that would start next; ok is false while those of the recorded
// phase are done but its gates do not pass.
func Offered(list []catalog.Plan, s record.State, j gates.Judgement, owed bool) (catalog.Plan, bool) {
	if s.Phase == "" {
		return catalog.Plan{}, false
	}
	complete := PhaseComplete(s, j, owed)
	next, _ := catalog.Next(s.Phase)
	for _, p := range list {
		own := p.Name == string(s.Phase) // the phase's gates show that it is done, whoever did it
		switch {
		case p.OnDemand:
		case p.To == s.Phase && own && !complete:
			if s.Did(p.Name) || s.Onward {
				return catalog.Plan{}, false
			}
			return p, true
		case p.To == s.Phase && !own && !s.Did(p.Name), p.To == next:
			return p, true
		}
	}
	return catalog.Plan{}, false
}
