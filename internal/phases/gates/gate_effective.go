package gates

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"migrator/internal/base/sanitize"
	"migrator/internal/configgen"
)

// dynamicMaxAge: the znodes of dynamic settings are read every ten seconds.
const dynamicMaxAge = 30 * time.Second

// unread is what a person accepts who cannot let migrator ask brokers.
const unread = "settings that are not told"

const SettingsKnown = "settings-known"

var settingsKnownGate = availability(SettingsKnown, "MIG147", "The effective configs of the batch are known before its restart.",
	"The effective configs of the next broker are unknown.", judgeSettingsKnown)

// judgeSettingsKnown wants to see before a restart what the next gate compares
// after it. A broker that answers nothing has nothing to be compared with, and its
// restart may be what it needs.
func judgeSettingsKnown(l *look) {
	l.todo = advice{"Without them, migrator cannot verify that the restart loses no config.",
		"Grant its user Describe and DescribeConfigs on the cluster. If that is not possible, override this gate to continue without the comparison."}
	if !l.needStep() {
		return
	}
	for _, n := range l.batch() {
		f := l.v.Snapshot.Settings[n.ID]
		list, told := peek(l, f)
		_, answers := peek(l, l.v.Snapshot.API[n.ID])
		switch {
		case told && len(list) > 0:
			l.needIdentity(n)
		case !answers:
			if _, ok := on(l, n, "whether "+n.Name()+" runs", l.v.Snapshot.Running); ok {
				l.note("%s is unreachable, so its configs cannot be compared after the restart", n.Name())
			}
		case told:
			l.bad(unread, "%s returned no configs", n.Name())
		case f.Known() || f.Begun().IsZero():
			_, _ = use(l, n.Name()+"'s configs", f) // not asked yet, or too long ago
		default:
			l.bad(unread, "%s is reachable but does not return its configs: %s", n.Name(), sanitize.Cause(f.Cause()))
		}
	}
	l.pass("%s with known configs", running(l.v.Step.Batch))
}

const SettingsInForce = "settings-in-force" // what brokers run with is as before, but for what the plan or people changed

var settingsInForceGate = aboutBatch("broker", availability(SettingsInForce, "MIG159", "The restarted brokers have the same effective configs as before.",
	"has lost configs.", judgeSettingsInForce, ModeReached))

// judgeSettingsInForce finds what a restart changed silently: a broker in another
// mode can drop dynamic settings, or read what its earlier process did not.
func judgeSettingsInForce(l *look) {
	l.todo = advice{action: "Restore the previous value with the command that this gate shows. It takes effect without a restart, and the rolling restart continues automatically. If the new value is correct, override the gate."}
	if !l.needStep() {
		return
	}
	before := l.v.Step.Baseline.InForce
	found := map[int32][]changed{}
	for _, n := range l.batch() {
		if before == nil || !slices.Contains(before.Brokers, n.ID) {
			_, _ = on(l, n, "whether "+n.Name()+" runs", l.v.Snapshot.Running)
			l.note("the configs of %s were not recorded before its restart, so there is nothing to compare", n.Name())
			continue
		}
		list, ok := use(l, n.Name()+"'s configs", l.v.Snapshot.Settings[n.ID])
		switch {
		case !ok:
		case len(list) == 0:
			l.unsure("%s returned no configs", n.Name())
		default:
			// What the step's file changes and nobody had set dynamically is right as it is.
			all := slices.DeleteFunc(before.changed(n.ID, list), func(c changed) bool {
				return c.rewritten && !c.dynamic || l.moved(n.ID, c.key, c.before, c.after) || l.v.Step.Baseline.Identity[n.ID].covers(c.key)
			})
			if l.v.Step.Installs[n.ID] != "" {
				all = l.besideSoftware(n, all)
			}
			if len(all) > 0 {
				found[n.ID] = all
			}
		}
	}
	if len(found) > 0 {
		l.weigh(found)
	}
	l.pass("%s with the same configs as before", running(l.v.Step.Batch))
}

// loss is a change that nobody asked for. Many brokers can have the same one.
type loss struct {
	changed
	from string // the znode that still has another value; empty: none
}

// weigh leaves out what the plan's files and people changed, and names the rest.
func (l *look) weigh(found map[int32][]changed) {
	all, ok := useAged(l, "recent changes to dynamic configs", l.v.Snapshot.Dynamic, ageRule{limit: max(l.v.Settings.MaxFactAge, dynamicMaxAge), afterEffect: true})
	if !ok {
		for _, id := range slices.Sorted(maps.Keys(found)) {
			l.unsure("the cause of this change: %s on broker %d", found[id][0], id)
		}
		return
	}
	lost := map[loss][]int32{}
	var byPeople []string
	for _, id := range slices.Sorted(maps.Keys(found)) {
		dynamic := map[string]configgen.Dynamic{}
		for _, d := range configgen.EffectiveDynamic(id, all) {
			dynamic[d.Key] = d
		}
		for _, c := range found[id] {
			d, set := dynamic[c.key]
			switch {
			case set && !d.Secret && !strings.Contains(d.Value, "${") && !configgen.Alike(brief(d.Value), c.after):
				lost[loss{c, d.From}] = append(lost[loss{c, d.From}], id)
			case set, c.dynamic:
				byPeople = append(byPeople, c.key)
			case !c.rewritten:
				lost[loss{c, ""}] = append(lost[loss{c, ""}], id)
			}
		}
	}
	if len(byPeople) > 0 {
		slices.Sort(byPeople)
		l.note("dynamic configs that were changed in the meantime: %s", listed(slices.Compact(byPeople), ", "))
	}
	l.blame(lost)
}

// blame names each change once, with its brokers; what costs records comes first.
func (l *look) blame(lost map[loss][]int32) {
	order := slices.SortedFunc(maps.Keys(lost), func(a, b loss) int { return cmp.Or(byImportance(a.changed, b.changed), cmp.Compare(a.from, b.from)) })
	for i, c := range order {
		still := ""
		if c.from != "" {
			still = ", although " + c.from + " specifies a different value"
		}
		l.bad(c.String(), "%s on %s%s", c, brokers(lost[c]), still)
		if i == 0 {
			l.todo = advice{action: c.remedy(lost[c])}
		}
	}
}

func brokers(ids []int32) string {
	if len(ids) == 1 {
		return fmt.Sprintf("broker %d", ids[0])
	}
	return "brokers " + idList(ids)
}

// String is the change as people see and accept it: on whatever broker.
func (c changed) String() string {
	return fmt.Sprintf("%s was %q and is %q", sanitize.Line(c.key), sanitize.Line(configgen.Redact(c.key, c.before)), sanitize.Line(configgen.Redact(c.key, c.after)))
}

// typed is what can be pasted into a shell as it is.
var typed = regexp.MustCompile(`^[A-Za-z0-9_.:/@+,-]+$`)

// remedy is what brings the old value back.
func (l loss) remedy(ids []int32) string {
	const harmless = " If the new value is correct, override this gate; the override also covers the same change on other brokers."
	if !configgen.Changeable(l.key) || !typed.MatchString(l.before) || !typed.MatchString(l.key) {
		return "To keep the previous value, add it to the node's `settings` in migrations.yaml and restart the service, which offers the remaining steps as a new plan." + harmless
	}
	value := l.before
	if strings.Contains(value, ",") {
		value = "'[" + value + "]'"
	}
	return fmt.Sprintf("Restore the previous value now on each named broker: `kafka-configs.sh --bootstrap-server HOST:PORT --entity-type brokers --entity-name %d --alter --add-config %s=%s`. It takes effect without a restart.", ids[0], l.key, value) + harmless
}
