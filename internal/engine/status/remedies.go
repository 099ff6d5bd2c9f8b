package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/base/lists"
	"migrator/internal/kafka/cluster"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
)

// Remedy is one entry of the ordered list of what an operator must do.
type Remedy struct {
	Problem ConditionID `json:"problem,omitempty"`
	Action  string      `json:"action"`
	Command *Act        `json:"command"`

	revives  []int32 // the nodes that it brings back
	disrupts bool    // it stops a running node, or lets a plan do so
}

// remedy is the problem's first action.
func (p Problem) remedy() Remedy {
	disruptive := p.Command.is(plan.NodeRestart, plan.NodeRestore, "node-accept", "accept", "revert", "retry")
	return Remedy{p.ID, p.Action, p.Command, p.revives, p.disrupts || disruptive}
}

// remediedLike replaces the problem's actions with those of its cause.
func (p Problem) remediedLike(cause Problem) Problem {
	p.Action, p.Command, p.revives, p.then = cause.Action, cause.Command, cause.revives, cause.then
	return p
}

// finally adds a sentence to the problem's last action.
func (p Problem) finally(sentence string) Problem {
	last := &p.Action
	if p.then = slices.Clone(p.then); len(p.then) > 0 {
		last = &p.then[len(p.then)-1].Action
	}
	*last = strings.TrimSuffix(*last, ".") + ". " + sentence
	return p
}

// joinActions puts a list on one line.
func joinActions(list []Remedy) string {
	if len(list) == 1 {
		return list[0].Action
	}
	var numbered []string
	for i, r := range list {
		numbered = append(numbered, fmt.Sprintf("(%d) %s", i+1, humanize.Sentence(r.Action)))
	}
	return strings.Join(numbered, " ")
}

// remediesOf merges the actions of the ranked problems. The worst harm is repaired first, but an
// action follows the repair of each problem that makes it unsafe or useless.
func remediesOf(in *Input, problems []Problem) []Remedy {
	var out []Remedy
	visited := make([]bool, len(problems))
	var visit func(i int)
	visit = func(i int) {
		if visited[i] || problems[i].Recovering {
			return
		}
		visited[i] = true
		for _, r := range problems[i].remedies {
			if better := slices.IndexFunc(problems, func(other Problem) bool { return other.replaces(in, r) }); better >= 0 {
				visit(better)
				continue
			}
			for j, other := range problems {
				if other.precedes(in, r) {
					visit(j)
				}
			}
			if !slices.ContainsFunc(out, r.repeats) {
				out = append(out, r)
			}
		}
	}
	needed := slices.ContainsFunc(problems, Problem.lasts)
	for i, p := range problems {
		if !p.Transient || !needed && len(out) == 0 { // "no action is needed" would contradict the others
			visit(i)
		}
	}
	return out
}

// repeats compares the commands, except those that only show what each action tells the operator to look for.
func (r Remedy) repeats(other Remedy) bool {
	sameNodes := len(r.revives) > 0 && slices.Equal(r.revives, other.revives)
	if r.Command == nil || other.Command == nil || r.Command.Verb == "log" {
		return r.Action == other.Action || sameNodes
	}
	return *r.Command == *other.Command
}

// replaces reports whether the problem has better advice than another problem's action.
func (p Problem) replaces(in *Input, r Remedy) bool {
	if p.ID == r.Problem || p.Recovering || len(lists.Without(r.revives, p.Nodes)) > 0 {
		return false
	}
	failedStep := p.ID == StepBlocked && in.State.Blocked.Gate == "" && !in.State.Blocked.TimedOut
	knowsWhyDown := len(r.revives) > 0 && (failedStep || p.ID == diskEmpty)
	needsNewService := p.ID == MigrationBroken && r.Problem == SectionInterrupted // this one cannot finish the section
	return knowsWhyDown || needsNewService || slices.Contains(p.Explains, r.Problem)
}

// precedes reports whether the problem must be over before the action is taken.
func (p Problem) precedes(in *Input, r Remedy) bool {
	if r.Problem == SectionInterrupted && p.ID == ZooKeeperUnavailable {
		return true // the handover takes place in ZooKeeper
	}
	return r.disrupts && p.forbidsStops(in) || slices.ContainsFunc(r.revives, func(id int32) bool { return p.forbidsStart(in, id) })
}

func (p Problem) forbidsStops(in *Input) bool {
	return p.traits.has(forbidsStops) || p.fails(in, gates.ForbidsStops)
}

func (p Problem) forbidsStart(in *Input, id int32) bool {
	switch mode := fileMode(in, id); p.ID {
	case ZooKeeperUnavailable:
		return mode != cluster.KRaft
	case QuorumUnavailable:
		return mode != cluster.ZK && !slices.Contains(p.Nodes, id)
	default:
		edited := p.ofEdits && in.dangerouslyEdited(id)
		return edited || anyController(in, []int32{id}) && p.fails(in, gates.ForbidsControllerStarts)
	}
}

// Actions is everything that the status asks of an operator, in order.
func (s Status) Actions() []Remedy {
	own := Remedy{Problem: s.Story.Problem, Action: s.Story.ToDo, Command: s.Story.Act}
	switch {
	case own.Action == nothing, own.Action == "", own.Problem != "" && len(s.Remedies) > 0:
		return s.Remedies
	case !slices.ContainsFunc(s.OpenProblems(), func(p Problem) bool { return !p.Transient }):
		return []Remedy{own}
	case s.Story.State == StoryPaused, own.Command.is("revert") && s.Revert.Discouraged():
		return append(slices.Clip(s.Remedies), own)
	default:
		return append([]Remedy{own}, s.Remedies...)
	}
}

// Commands returns the commands of the actions, in order.
func (s Status) Commands() []Act {
	all := lists.Map(s.Actions(), func(r Remedy) *Act { return r.Command })
	if s.Story.ToDo != nothing && !s.Story.DiscouragesApproval() {
		all = append(all, s.Story.Act) // the retry that follows the repair
	}
	return lists.Distinct(lists.Map(all, func(a *Act) Act { return *cmp.Or(a, &Act{}) }))
}

// Instructions puts a list of at least one action on one line, with its first command.
func Instructions(list []Remedy) string { return Instruction(joinActions(list), list[0].Command) }

// stateRemedies makes the story of a problem state the whole list.
func (s *Status) stateRemedies() {
	t := &s.Story
	if t.Problem == "" || len(s.Remedies) == 0 {
		return
	}
	if t.DiscouragesApproval() {
		s.Remedies[len(s.Remedies)-1].Action += " Do not approve the next plan until this is resolved."
	} else if first := s.Remedies[0]; first.Problem != t.Problem {
		t.Act = first.Command
	}
	t.ToDo = joinActions(s.Remedies)
}
