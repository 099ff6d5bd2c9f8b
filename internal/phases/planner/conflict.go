package planner

import (
	"fmt"
	"slices"

	"migrator/internal/config"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/catalog"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// Conflicts lists how the configuration no longer describes what is left of
// the running plan: another command, path, or node. Such a plan is void; only
// the start of nodes we stopped is still done.
func Conflicts(s record.State, m config.Migration) []string {
	if s.Run == nil {
		return nil
	}
	var out []string
	for _, step := range s.Run.Plan.Steps {
		if !s.Run.Done[step.ID].IsZero() {
			continue
		}
		for _, a := range step.Actions {
			if step.ID == s.Run.Open && s.Run.Actions[a.ID].Succeeded() || a.Node != nil && slices.Contains(s.Run.Settled, *a.Node) {
				continue
			}
			if why := conflict(a, m); why != "" {
				out = append(out, step.ID+": "+why)
			}
		}
	}
	return out
}

func conflict(a plan.Action, m config.Migration) string {
	var n config.Node
	if a.Node != nil {
		var ok bool
		if n, ok = m.Node(*a.Node); !ok {
			return fmt.Sprintf("node %d is no longer in migrations.yaml", *a.Node)
		}
	}
	if a.Kind.Hook() {
		if now := hookNow(a, m, n); !slices.Equal(a.Argv, now) {
			return fmt.Sprintf("the hook %s was approved as %q and is now %q", a.ID, a.Argv, now)
		}
		return ""
	}
	if byHand := n.Access.IsManual(); a.Manual != byHand {
		return fmt.Sprintf("the access kind of node %d has changed: %s was approved to be run by %s and would now be run by %s", *a.Node, a.ID, doer(a.Manual), doer(byHand))
	}
	switch a.Kind {
	case plan.Stop:
		return differs(a, n.Commands.Stop)
	case plan.Start:
		return differs(a, n.Commands.Start)
	case plan.Install:
		if !slices.ContainsFunc(n.Software, func(s config.Software) bool {
			return s.Version == a.Version && slices.Equal(s.Install, a.Argv) || m.Before(cluster.Series(s.Version)) == a.Version && slices.Equal(s.Back, a.Argv)
		}) {
			return fmt.Sprintf("Kafka %s was approved to be installed on node %d with %q, but its `software` entry has changed", a.Version, *a.Node, a.Argv)
		}
	case plan.StopZooKeeper:
		if !slices.ContainsFunc(m.ZooKeeper.Retire.Servers, func(s config.Node) bool { return s.Address() == a.Server && slices.Equal(s.Commands.Stop, a.Argv) }) {
			return fmt.Sprintf("ZooKeeper at %s was approved to be stopped with %q, but zookeeper.retire has changed", a.Server, a.Argv)
		}
	case plan.Write:
		if a.Path != n.Properties {
			return fmt.Sprintf("the properties file of node %d was approved as %s and is now %s", *a.Node, a.Path, n.Properties)
		}
		if now := n.Deliver.String(); a.Deliver != now {
			return fmt.Sprintf("`deliver` of node %d was approved as %q and is now %q", *a.Node, a.Deliver, now)
		}
	}
	return ""
}

func differs(a plan.Action, now []string) string {
	if slices.Equal(a.Argv, now) {
		return ""
	}
	return fmt.Sprintf("the %s command of node %d was approved as %q and is now %q", a.Kind, *a.Node, a.Argv, now)
}

// Rerendered lists nodes whose pending file would come out differently now
// than the running plan has it, unless only the renderer has changed. A file
// that is not as the plan found it is another gate's matter. sure is false while
// a file cannot be read or is not as we know it (every broker's file goes into
// every rendering): that says nothing about the configuration, and the
// comparison must be made again.
func Rerendered(s record.State, m config.Migration, snap facts.Snapshot, contents Contents, k *Memo) (out []string, sure bool) {
	if s.Run == nil || s.Runs(plan.RevertRole) || s.Suspended != nil {
		return nil, true // the way back puts kept files in place, it renders nothing
	}
	if m = m.Without(newcomers(s, m)); !asKnown(s, m, snap) {
		return nil, false
	}
	b := Builder{In: Inputs{Migration: m, Snapshot: snap, ClusterID: s.ClusterID, Plan: catalog.Plan{Name: s.Run.Plan.Of}, Memo: k}, Contents: map[string][]byte{}}
	for _, step := range s.Run.Plan.Steps {
		if !s.Run.Done[step.ID].IsZero() {
			continue
		}
		for _, a := range step.Actions {
			if a.Kind != plan.Write || a.Node == nil || step.ID == s.Run.Open && s.Run.Actions[a.ID].Succeeded() {
				continue
			}
			n, ok := m.Node(*a.Node)
			file, known := snap.Files[*a.Node].Get()
			if !ok || !known || file.Exists != (a.Before != "") || file.Exists && file.SHA256 != a.Before {
				continue
			}
			var now rendered
			var err error
			if row, _ := catalog.Named(s.Run.Plan.Of); row.Journey {
				_, now.After, _, err = b.Edited(n, editOf(row, step))
			} else if dynamic, unread := writtenAs(step, a, contents); unread == nil {
				now, err = b.RenderWith(n, step.Mode, a.Before, file.Content, dynamic)
			} else {
				continue // nor could it be written
			}
			same := now.After == a.After
			if err == nil && !same {
				same, err = stillApproved(s.Run.Rendering, m, n, a.After, contents)
			}
			switch {
			case err != nil:
				out = append(out, fmt.Sprintf("%s: %v", step.ID, err))
			case !same:
				out = append(out, fmt.Sprintf("%s: %s of node %d would now get content that differs from the approved plan", step.ID, a.Path, n.ID))
			}
		}
	}
	return out, true
}

// asKnown: every file can be read and has the content we know of, if any, and
// every secret that goes into one is there.
func asKnown(s record.State, m config.Migration, snap facts.Snapshot) bool {
	return !slices.ContainsFunc(m.Nodes, func(n config.Node) bool {
		file, read := snap.Files[n.ID].Get()
		want := s.Nodes[n.ID].File
		return !read || want != "" && file.SHA256 != want || slices.ContainsFunc(n.Settings, func(s config.Setting) bool {
			_, err := s.Text()
			return err != nil
		})
	})
}
