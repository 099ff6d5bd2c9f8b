package phases

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/humanize"
	"migrator/internal/base/textfile"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
	"migrator/internal/phases/plan"
	"migrator/internal/phases/record"
)

// Errand is one action that a person is to do, now or once what stands before it
// in its step is done.
type Errand struct {
	Step   plan.Step
	Action plan.Action
	Now    bool
	Since  time.Time // zero unless Now
	Saw    string    // what is observed instead, where that says anything
}

// Errands lists what a person is to do in the open step, in its order. within is
// what an action of ours, a drill, asks for while it runs; nil: nothing.
func Errands(s record.State, snap facts.Snapshot, inv cluster.Inventory, planned map[string][]byte, within *plan.Action) []Errand {
	step, ok := s.OpenStep()
	if !ok {
		return nil
	}
	var out []Errand
	for _, a := range s.Work(step) {
		st := s.Run.Actions[a.ID]
		if !a.Manual || st.Succeeded() {
			continue
		}
		ask := Errand{Step: step, Action: a, Now: st.AwaitsOutcome()}
		if ask.Now {
			ask.Since, ask.Saw = st.Begun, watcher{s, step, a, snap, inv, planned}.look().saw
		}
		out = append(out, ask)
	}
	slices.SortStableFunc(out, func(a, b Errand) int { return a.Action.Stage - b.Action.Stage })
	if within != nil {
		out = append(out, Errand{Step: step, Action: *within, Now: true, Since: s.Run.OpenedAt})
	}
	return out
}

// Asking: a person is to do something now, and nothing else can go on.
func Asking(s record.State) bool {
	step, ok := s.OpenStep()
	return ok && asking(s, step) != ""
}

func asking(s record.State, step plan.Step) string {
	var ids []string
	for _, a := range s.Work(step) {
		if a.Manual && s.Run.Actions[a.ID].AwaitsOutcome() {
			ids = append(ids, a.ID)
		}
	}
	if len(ids) == 0 {
		return ""
	}
	return "waiting for the manual action " + strings.Join(ids, ", ")
}

// asks judges what a person was asked for: seen done, or done wrongly. ok is
// false while there is only to wait.
func asks(s record.State, step plan.Step, in Situation, asked []plan.Action) (Decision, bool) {
	for _, a := range asked {
		w := watcher{s, step, a, in.Snapshot, in.Inventory, in.Planned}.look()
		switch {
		case w.done:
			return Decision{Verb: Witness, Step: step, Actions: []plan.Action{a}, Why: w.saw}, true
		case w.wrong && s.Blocked == nil:
			return Decision{Verb: Block, Step: step, Blocked: blocking(record.Blocked{Step: step.ID, What: w.saw, Ends: ending(s, record.EndsWithActions),
				ToDo: "install the planned file on the node and in its `access.files` directory, restart the node, then run " + cmdline.For(in.Migration, "migrator retry").Code()},
				humanize.Capitalize(called(in.Inventory, *a.Node))+" was not restarted with the planned file.", w.saw)}, true
		}
	}
	return Decision{}, false
}

// besides are the actions that are not among the others.
func besides(others, all []plan.Action) []plan.Action {
	return slices.DeleteFunc(all, func(a plan.Action) bool {
		return slices.ContainsFunc(others, func(o plan.Action) bool { return o.ID == a.ID })
	})
}

// watcher looks whether a person did an action: by what is observed after it
// was asked for, never by their word.
type watcher struct {
	s       record.State
	step    plan.Step
	a       plan.Action
	snap    facts.Snapshot
	inv     cluster.Inventory
	planned map[string][]byte
}

type watched struct {
	done  bool
	wrong bool // it was passed over: going on as it stands would start the wrong mode
	saw   string
}

func (w watcher) look() watched {
	switch w.a.Kind {
	case plan.Stop:
		return w.stopped()
	case plan.Write:
		return w.written()
	case plan.FormatDirs:
		return w.formatted()
	case plan.Start:
		return w.started()
	case plan.Install:
		return w.installed()
	case plan.Archive:
		return w.archived()
	case plan.Enable:
		return w.up("it is running; migrator cannot verify that it starts at boot")
	case plan.Disable:
		return w.down("it is stopped; migrator cannot verify that it is disabled")
	default:
		return watched{saw: fmt.Sprintf("the action %q cannot be performed manually", w.a.Kind)}
	}
}

// since reads a fact that was looked for after the person was asked.
func since[T any](w watcher, f facts.Fact[T]) (T, bool) {
	v, ok := f.Get()
	return v, ok && !f.Begun().Before(w.s.Run.Actions[w.a.ID].Begun)
}

func (w watcher) down(saw string) watched {
	running, known := since(w, w.snap.Running[*w.a.Node])
	switch {
	case !known:
		return watched{saw: "its process state is unknown: " + w.snap.Running[*w.a.Node].Cause()}
	case running:
		return watched{saw: "it still responds"}
	default:
		return watched{done: true, saw: saw}
	}
}

func (w watcher) up(saw string) watched {
	if running, known := since(w, w.snap.Running[*w.a.Node]); known && running {
		return watched{done: true, saw: saw}
	}
	return watched{saw: "it is not running yet"}
}

// stopped: its port is closed. Whoever is quick has started it again before
// anybody looked: then it has registered anew, in the wanted mode, and its
// planned file is there.
func (w watcher) stopped() watched {
	how := registeredAnew(w.s.Run.Baseline, w.snap, *w.a.Node)
	if mode, known := w.mode(); how != "" && known && mode == w.step.Mode && w.planDone() {
		return watched{done: true, saw: how}
	}
	return w.down("its port is closed")
}

// mode is how the node runs, seen after the person was asked.
func (w watcher) mode() (cluster.Mode, bool) {
	n, ok := w.inv.Node(*w.a.Node)
	if !ok {
		return "", false
	}
	return since(w, w.snap.Mode(n))
}

// planDone: the node's copy is what this step leaves in its file.
func (w watcher) planDone() bool {
	file, ok := since(w, w.snap.Files[*w.a.Node])
	return ok && file.Exists && file.SHA256 == w.step.Writes(*w.a.Node)
}

// registered: as a broker in either store, or as a controller.
func registered(snap facts.Snapshot, id int32) bool {
	regs, _ := snap.Registered.Get()
	l, _ := snap.Log.Get()
	br, broker := l.Image.Brokers[id]
	_, controller := l.Image.Controllers[id]
	return broker && !br.Fenced || controller || slices.ContainsFunc(regs, func(r facts.Registration) bool { return r.ID == id })
}

func registeredAnew(b gates.Baseline, snap facts.Snapshot, id int32) string {
	if regs, ok := snap.Registered.Get(); ok {
		before, was := b.Czxid[id]
		if i := slices.IndexFunc(regs, func(r facts.Registration) bool { return r.ID == id }); was && i >= 0 && regs[i].Czxid > before {
			return fmt.Sprintf("it has registered again in /brokers/ids (czxid %d, previously %d)", regs[i].Czxid, before)
		}
	}
	l, ok := snap.Log.Get()
	before, was := b.Incarnation[id]
	now := ""
	if br, has := l.Image.Brokers[id]; ok && has {
		now = br.Incarnation
	}
	if c, has := l.Image.Controllers[id]; ok && has {
		now = c.Incarnation
	}
	if was && now != "" && now != before {
		return "it has registered again in the metadata log"
	}
	return ""
}

// written: the node's copy has the planned content. A node that runs again
// meanwhile was started with something else, or the copy was forgotten.
func (w watcher) written() watched {
	file, ok := since(w, w.snap.Files[*w.a.Node])
	if ok && file.Exists && file.SHA256 == w.a.After {
		return watched{done: true, saw: "the copy in its `access.files` directory matches the planned file"}
	}
	saw := w.differs(file, ok)
	if running, known := since(w, w.snap.Running[*w.a.Node]); known && running && w.startsAfter() {
		return watched{wrong: true, saw: fmt.Sprintf("node %d is running again, but %s", *w.a.Node, saw)}
	}
	return watched{saw: saw}
}

// startsAfter: the node is started by this step, and was seen down in it where
// the step stops it.
func (w watcher) startsAfter() bool {
	starts := false
	for _, a := range w.step.Actions {
		if a.Node == nil || *a.Node != *w.a.Node {
			continue
		}
		if a.Kind == plan.Stop && !w.s.Run.Actions[a.ID].Succeeded() {
			return false
		}
		starts = starts || a.Kind == plan.Start
	}
	return starts
}

// differs names what the node's copy has that the planned file has not.
func (w watcher) differs(file facts.File, known bool) string {
	switch {
	case !known:
		return "the copy of its properties file cannot be read: " + w.snap.Files[*w.a.Node].Cause()
	case !file.Exists:
		return "there is no copy of " + w.a.Path + " in its `access.files` directory"
	case file.SHA256 == w.a.Before:
		return "the copy of its properties file is unchanged"
	}
	planned := w.planned[w.a.After]
	text, err := textfile.Decode(file.Content)
	if err != nil {
		return "the copy of its properties file differs from the planned file: " + err.Error()
	}
	if keys := differentKeys(planned, text); len(keys) > 0 {
		return "the copy of its properties file differs from the planned file: " + strings.Join(keys, "; ")
	}
	return "the copy of its properties file has the planned configs, but " + otherBytes(planned, file.Content) +
		": copy the file that " + cmdline.For(w.s.Run.Plan.Name, "migrator node file").Code() + " downloads instead of pasting its text"
}

// otherBytes says what an editor or a copy made of the planned file. Every later plan
// knows the file by its digest, so the same settings are not enough.
func otherBytes(planned, found []byte) string {
	saved := textfile.DescribeEncoding(found)
	switch {
	case saved != "" && saved != textfile.DescribeEncoding(planned):
		return "it was saved " + saved
	case saved == "" && textfile.DescribeEncoding(planned) != "":
		return "its Windows line endings were removed"
	case bytes.Equal(bytes.TrimSpace(planned), bytes.TrimSpace(found)):
		return "its trailing blank lines or line endings differ"
	default:
		return "its comments, whitespace or line order differ"
	}
}

// maxKeys of a wrong file are named.
const maxKeys = 5

// differentKeys says in which settings a file is not the planned one.
func differentKeys(planned, found []byte) []string {
	want, err := configgen.Parse(planned)
	if err != nil || len(planned) == 0 {
		return nil
	}
	have, err := configgen.Parse(found)
	if err != nil {
		return []string{"it is not a valid properties file"}
	}
	var out []string
	for _, key := range want.Keys() {
		wanted, _ := want.Value(key)
		value, there := have.Value(key)
		switch {
		case !there:
			out = append(out, fmt.Sprintf("%s is missing (planned: %q)", key, configgen.Redact(key, wanted)))
		case value != wanted:
			out = append(out, fmt.Sprintf("%s is %q (planned: %q)", key, configgen.Redact(key, value), configgen.Redact(key, wanted)))
		}
	}
	for _, key := range have.Keys() {
		if _, planned := want.Value(key); !planned {
			value, _ := have.Value(key)
			out = append(out, fmt.Sprintf("%s=%s is not in the planned file", key, configgen.Redact(key, value)))
		}
	}
	if more := len(out) - maxKeys; more > 0 {
		out = append(out[:maxKeys], fmt.Sprintf("and %d more", more))
	}
	return out
}

// formatted: its meta.properties are there, or it runs already, which Kafka
// does not do on a folder without.
func (w watcher) formatted() watched {
	metas, known := since(w, w.snap.Meta[*w.a.Node])
	whole := known && len(metas) > 0 && !slices.ContainsFunc(metas, func(m facts.MetaProperties) bool { return !m.Exists })
	for _, m := range metas {
		if known && m.Exists && (m.ClusterID != w.s.ClusterID || m.NodeID != fmt.Sprint(*w.a.Node)) {
			return watched{saw: fmt.Sprintf("%s is formatted for cluster %s and node %s, but this is cluster %s and node %d", m.Dir, m.ClusterID, m.NodeID, w.s.ClusterID, *w.a.Node)}
		}
	}
	if running, ok := since(w, w.snap.Running[*w.a.Node]); !whole && ok && running {
		return watched{done: true, saw: "it is running"}
	}
	if whole {
		return watched{done: true, saw: "its meta.properties matches this cluster and node"}
	}
	return watched{saw: "there is no copy of its meta.properties, and it is not running yet"}
}

// started: it answers, and not in another mode than the planned one. One that
// ran when this was asked for was started before its planned file was seen, so
// it is to be started anew.
func (w watcher) started() watched {
	running, known := since(w, w.snap.Running[*w.a.Node])
	st := w.s.Run.Actions[w.a.ID]
	mode, modeKnown := w.mode()
	switch {
	case !known:
		return watched{saw: "its process state is unknown: " + w.snap.Running[*w.a.Node].Cause()}
	case !running:
		return watched{saw: "its port is closed" + manualStartWarning(w.snap, *w.a.Node)}
	case st.Restore:
		return watched{done: true, saw: "it responds"}
	case st.Ran && !registered(w.snap, *w.a.Node):
		return watched{saw: "its port is open, but it has not registered yet"}
	case st.Ran && registeredAnew(w.s.Run.Baseline, w.snap, *w.a.Node) == "":
		return watched{wrong: true, saw: fmt.Sprintf("node %d was started before its planned file was in place: stop it, then start it with that file", *w.a.Node)}
	case modeKnown && w.step.Mode != "" && mode != w.step.Mode:
		return watched{wrong: true, saw: fmt.Sprintf("node %d was started in %s mode instead of %s mode: the file on the node differs from the copy in its `access.files` directory", *w.a.Node, mode, w.step.Mode)}
	case !modeKnown:
		return watched{saw: "its port is open, but it does not respond yet"}
	default:
		return watched{done: true, saw: fmt.Sprintf("it responds in %s mode", mode)}
	}
}

// installed says that the node runs the version. Nothing shows that while it is down.
func (w watcher) installed() watched {
	api, answers := since(w, w.snap.API[*w.a.Node])
	switch {
	case !answers:
		return watched{saw: "this can be verified after the node has started"}
	case api.Series != cluster.Series(w.a.Version):
		return watched{saw: fmt.Sprintf("it runs Kafka %s: stop it, install %s, and start it again", api.Series, w.a.Version)}
	default:
		return watched{done: true, saw: "it serves the API versions of Kafka " + api.Series}
	}
}

// archived: the copies of its meta.properties are gone too, as the folder is.
func (w watcher) archived() watched {
	metas, known := since(w, w.snap.Meta[*w.a.Node])
	for _, m := range metas {
		if known && m.Dir == w.a.Path && m.Exists {
			return watched{saw: "the copy of " + m.Dir + "/meta.properties still exists: move it aside with the directory"}
		}
	}
	return w.down("its meta.properties is gone, and it is not running")
}
