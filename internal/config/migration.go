package config

import (
	"fmt"
	"net"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"migrator/internal/kafka/cluster"
	"migrator/internal/zkread/zkconnect"
)

var (
	namePattern     = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$`)
	versionPattern  = regexp.MustCompile(`^\d{1,4}\.\d{1,4}\.\d{1,4}([.-][0-9A-Za-z.-]{1,40})?$`)
	beforeVersion   = regexp.MustCompile(`^(?i:v|kafka[_-](?:\d\.\d+-)?)`) // of a tag, and of the archive's name
	topicPattern    = regexp.MustCompile(`^[A-Za-z0-9._-]{1,249}$`)
	listenerPattern = regexp.MustCompile(`^[A-Za-z0-9._-]{1,64}$`)
)

// ValidName says whether a migration may be called so.
func ValidName(name string) bool { return namePattern.MatchString(name) }

func (c *checker) migration(at string, raw rawMigration) Migration {
	m := defaults()
	if v, ok := c.required(at+".name", raw.Name, "a name for this cluster, which operators type to confirm irreversible plans"); ok {
		if !ValidName(v) {
			c.add(at+".name", "%q: use up to 63 letters, digits, dots, dashes and underscores, starting with a letter or digit", v)
		}
		m.Name = v
	}
	c.clientFiles(at, &raw)
	if m.QuorumOnly = c.nearest(at, "zookeeper") == at && reflect.ValueOf(raw.ZooKeeper).IsZero(); !m.QuorumOnly {
		c.zookeeper(at+".zookeeper.connect", raw, &m)
	}
	c.kafka(at+".kafka", raw, &m)
	c.quorum(at+".quorum", raw, &m)
	c.word(at+".procedure", raw.Procedure, []string{Documented, Tuned}, &m.Procedure)
	c.judging(at, raw, &m)
	c.drill(at+".drill", raw, &m)
	c.canary(at+".canary", raw, &m)
	c.roll(at+".roll", raw, &m)
	c.approve(at+".approve", raw.Approve, &m)
	c.number(at+".approvals", raw.Approvals, 1, 2, &m.Approvals)
	c.windows(at+".windows", raw.Windows, &m)
	m.After, _ = c.items(at+".after", raw.After.listed(), "[staging]")
	c.waivers(at+".waivers", raw, &m)
	c.clients(at, raw, &m)
	c.hooks(at+".hooks", raw, &m)
	c.notify(at+".notify", raw.Notify, &m)
	c.rehearsal(at, raw, &m)
	c.nodes(at, raw, &m)
	c.journey(at, raw, &m)
	c.retire(at+".zookeeper.retire", raw.ZooKeeper.Retire, &m)
	return m
}

func (c *checker) zookeeper(at string, raw rawMigration, m *Migration) {
	v, ok := c.required(at, raw.ZooKeeper.Connect.joined(), "the brokers' zookeeper.connect, such as zk1:2181,zk2:2181,zk3:2181/kafka")
	if !ok {
		return
	}
	if found := span.FindString(v); found != "" {
		c.add(at, "the range %s is supported only in node IDs and hosts: list each server", found)
	} else if _, err := zkconnect.Parse(v); err != nil {
		c.add(at, "%v", err)
	}
	m.ZooKeeper.Connect = zkconnect.Clean(v)
}

func (c *checker) kafka(at string, raw rawMigration, m *Migration) {
	if v, ok := c.required(at+".version", raw.Kafka.Version, "the version that the nodes run, such as 3.9.2"); ok {
		v = beforeVersion.ReplaceAllString(v, "")
		if !versionPattern.MatchString(v) {
			c.add(at+".version", "%q is malformed: write major.minor.patch, such as 3.9.2", v)
		} else if why := notMigrated(v); why != "" && !raw.hasSoftware() && !m.QuorumOnly {
			c.warn(at+".version", "%s %s", v, why)
		}
		m.Kafka.Version = v
	}
	servers, ok := c.list(at+".bootstrap", raw.Kafka.Bootstrap.listed(), "[host:port, host:port]")
	if joined := strings.Join(servers, ","); strings.Count(joined, ",") >= len(servers) { // ["b1:9092,b2:9092"]
		servers, _ = c.list(at+".bootstrap", texts{set: true, one: &text{value: joined, set: true}}.listed(), "")
	}
	if !raw.Kafka.Bootstrap.set || ok && len(servers) == 0 {
		c.addMissing(at+".bootstrap", "at least one broker as host:port")
	}
	for i, s := range servers {
		if !validHostPort(s) {
			c.add(fmt.Sprintf("%s.bootstrap[%d]", at, i), "%q is not host:port%s", s, withPort(s))
		}
	}
	m.Kafka.Bootstrap = servers
}

// notMigrated says why the migration of a version is refused by preflight.
func notMigrated(version string) string {
	v, _ := cluster.ParseVersion(version)
	major, minor := v.Major, v.Minor
	switch {
	case major == 3 && minor == 9:
		return ""
	case major == 4:
		return "does not support ZooKeeper, so there is nothing to migrate: write the version that the brokers run now, such as 3.9.2"
	case major > 4:
		return "is not an Apache Kafka version: " + vendorHint(version)
	}
	return "has known migration bugs: upgrade the brokers to 3.9 first. `migrator preflight` lists the steps"
}

func (c *checker) quorum(at string, raw rawMigration, m *Migration) {
	q := raw.Quorum
	c.word(at+".mode", q.Mode, []string{"static", "dynamic"}, &m.Quorum.Mode)
	l := &m.Quorum.Listener
	if v, ok := c.scalar(at+".listener.name", q.Listener.Name); ok {
		if !listenerPattern.MatchString(v) {
			c.add(at+".listener.name", "%q is not a valid listener name", v)
		}
		l.Name = strings.ToUpper(v) // Kafka folds names in listeners, and nowhere else
	}
	c.word(at+".listener.protocol", q.Listener.Protocol, protocols(), &l.Protocol)
	l.ConfigsFrom, _ = c.scalar(at+".listener.configs_from", q.Listener.From)
	c.number(at+".listener.port", q.Listener.Port, 1, 65535, &l.Port)
}

// judging reads gates and soaks.
func (c *checker) judging(at string, raw rawMigration, m *Migration) {
	g := raw.Gates
	c.number(at+".gates.good_polls", g.GoodPolls, 1, noLimit, &m.Gates.GoodPolls)
	c.positive(at+".gates.poll_interval", g.PollInterval, &m.Gates.PollInterval)
	c.positive(at+".gates.step_timeout", g.StepTimeout, &m.Gates.StepTimeout)
	c.positive(at+".gates.sync_stall_timeout", g.SyncTimeout, &m.Gates.SyncTimeout)
	c.positive(at+".gates.max_fact_age", g.MaxFactAge, &m.Gates.MaxFactAge)
	m.Gates.DerivesFactAge, m.Gates.DerivesStepTimeout = !g.MaxFactAge.set, !g.StepTimeout.set
	if g.Command.set {
		m.Gates.Command = c.command(at+".gates.command", g.Command, []string{"{ids}"}, "gates.command supports only {ids}")
	}
	if c.boolean(at+".gates.command_in_soak", g.CommandInSoak, &m.Gates.CommandInSoak); m.Gates.CommandInSoak && !g.Command.set {
		c.addMissing(at+".gates.command", "the command that gates.command_in_soak runs")
	}
	m.Gates.CriticalGroups = c.namesOrPrefixes(at+".gates.critical_groups", g.CriticalGroups)
	m.Gates.CriticalTopics = c.namesOrPrefixes(at+".gates.critical_topics", g.CriticalTopics)
	var seen []cluster.Phase
	for i, s := range raw.Soak {
		here := fmt.Sprintf("%s.soak[%d]", at, i)
		c.required(here+".phase", s.Phase, "load or dual-write")
		c.required(here+".duration", s.Duration, "a duration such as 72h")
		var soak Soak
		if !c.phase(here+".phase", s.Phase, &soak.Phase) {
			continue
		}
		if slices.Contains(seen, soak.Phase) {
			c.add(here+".phase", "%s already has a soak", soak.Phase)
			continue
		}
		seen = append(seen, soak.Phase)
		known := slices.IndexFunc(m.Soaks, func(d Soak) bool { return d.Phase == soak.Phase })
		if known < 0 {
			c.add(here+".phase", "%s cannot have a soak: only load and dual-write can", soak.Phase)
			continue
		}
		var policy string
		c.word(here+".policy", s.Policy, []string{"tolerant", "strict"}, &policy)
		soak.Strict = policy == "strict"
		if !c.duration(here+".duration", s.Duration, &soak.Duration) {
			continue
		}
		switch {
		case soak.Duration < 0:
			c.add(here+".duration", "%q is negative", s.Duration.value)
		case soak.Duration == 0 && soak.Phase == cluster.DualWrite:
			c.add(here+".duration", "the dual-write soak is mandatory before finalize: set a duration greater than 0")
		}
		m.Soaks[known] = soak
	}
}

func (c *checker) namesOrPrefixes(at string, raw texts) []string {
	names, _ := c.list(at, raw.listed(), `[billing, "orders-*"]`)
	for i, name := range names {
		if strings.Contains(strings.TrimSuffix(name, "*"), "*") {
			c.add(fmt.Sprintf("%s[%d]", at, i), "%q: write a name, or a prefix with one * at its end", name)
		}
	}
	return names
}

func (c *checker) drill(at string, raw rawMigration, m *Migration) {
	c.drillPhases(at+".phase", raw.Drill.Phase, m)
	c.positive(at+".max_unavailable", raw.Drill.MaxUnavailable, &m.Drill.MaxUnavailable)
	if !raw.Drill.Kinds.set {
		return
	}
	list := raw.Drill.Kinds.listed()
	kinds, ok := c.list(at+".kinds", list, "[clean, crash]")
	if ok && len(kinds) == 0 {
		c.add(at+".kinds", "empty: finalize requires a successful drill, so list clean, crash or both")
	}
	for i := range kinds {
		here := fmt.Sprintf("%s.kinds[%d]", at, i)
		if c.word(here, list.items[i], []string{"clean", "crash"}, &kinds[i]) && slices.Contains(kinds[:i], kinds[i]) {
			c.add(here, "%s is listed twice", kinds[i])
		}
	}
	m.Drill.Kinds = kinds
}

func (c *checker) canary(at string, raw rawMigration, m *Migration) {
	if v, ok := c.scalar(at+".topic", raw.Canary.Topic); ok {
		if !topicPattern.MatchString(v) || v == "." || v == ".." {
			c.add(at+".topic", "%q is not a valid topic name", v)
		}
		m.Canary.Topic = v
	}
	c.positive(at+".interval", raw.Canary.Interval, &m.Canary.Interval)
	m.Canary.Steady = raw.Canary.Interval.set
	c.boolean(at+".off", raw.Canary.Off, &m.Canary.Off)
}

func (c *checker) approve(at string, raw texts, m *Migration) {
	if !raw.set {
		return
	}
	switch {
	case raw.one != nil && folded(raw.one.value) == "all":
		return
	case raw.one != nil && folded(raw.one.value) == "none":
		raw = texts{set: true}
	}
	raw = raw.listed()
	names, _ := c.list(at, raw, "[initial, finalize], or [] to require approval only for finalize")
	m.Approve = []cluster.Phase{}
	for i := range names {
		here := fmt.Sprintf("%s[%d]", at, i)
		var p cluster.Phase
		if !c.phase(here, raw.items[i], &p) {
			continue
		}
		if slices.Contains(m.Approve, p) {
			c.add(here, "%s is listed twice", p)
			continue
		}
		m.Approve = append(m.Approve, p)
	}
}

// waivers takes codes as they are: who has the registry judges them.
func (c *checker) waivers(at string, raw rawMigration, m *Migration) {
	for i, w := range raw.Waivers {
		here := fmt.Sprintf("%s[%d]", at, i)
		code, ok := c.required(here+".code", w.Code, "a warning code, such as MIG283; `migrator findings` lists the codes")
		reason, told := c.required(here+".reason", w.Reason, "why the warning is accepted; the reason is recorded in the evidence")
		if !ok || !told {
			continue
		}
		if slices.ContainsFunc(m.Waivers, func(other Waiver) bool { return other.Code == code }) {
			c.add(here+".code", "%s is already waived", code)
			continue
		}
		line, column := position(c.doc, here+".code")
		m.Waivers = append(m.Waivers, Waiver{Code: code, Reason: reason, At: Problem{Path: here + ".code", Line: line, Column: column}})
	}
}

// hooks keep their placeholders: which node it is about is known when they run.
func (c *checker) hooks(at string, raw rawMigration, m *Migration) {
	node := []string{"{id}", "{host}", "{rack}"}
	for _, h := range []struct {
		key   string
		raw   texts
		known []string
		to    *[]string
	}{
		{"freeze", raw.Hooks.Freeze, nil, &m.Hooks.Freeze},
		{"thaw", raw.Hooks.Thaw, nil, &m.Hooks.Thaw},
		{"dry_run", raw.Hooks.DryRun, nil, &m.Hooks.DryRun},
		{"before_node", raw.Hooks.BeforeNode, node, &m.Hooks.BeforeNode},
		{"after_node", raw.Hooks.AfterNode, node, &m.Hooks.AfterNode},
	} {
		if !h.raw.set {
			continue
		}
		*h.to = c.command(at+"."+h.key, h.raw, h.known, "before_node and after_node support {id}, {host} and {rack}; the other hooks have no placeholders")
	}
	if len(m.Hooks.Freeze) > 0 && len(m.Hooks.Thaw) == 0 {
		c.addMissing(at+".thaw", "`freeze` requires a `thaw` command that resumes what it pauses")
	}
}

// command is an argv list for this machine, with placeholders that are filled when it runs.
func (c *checker) command(at string, raw texts, known []string, which string) []string {
	argv := c.localCommand(at, raw, "an argument list such as [systemctl, stop, puppet]; commands do not run in a shell")
	words := shellWords{argv: argv, fills: known}
	for i, a := range argv {
		if wrong := words.in(i); wrong != "" {
			c.add(fmt.Sprintf("%s[%d]", at, i), "%s", wrong)
			continue
		}
		for _, p := range placeholder.FindAllString(a, -1) {
			if !ofOthers(p, known) && !slices.Contains(known, strings.TrimPrefix(p, "%")) {
				c.add(fmt.Sprintf("%s[%d]", at, i), "unknown placeholder %s: %s", p, which)
			}
		}
	}
	return argv
}

func (c *checker) rehearsal(at string, raw rawMigration, m *Migration) {
	here := at + ".rehearsal"
	c.boolean(here, raw.Rehearsal, &m.Rehearsal)
	m.RehearsalAt.Path = here
	m.RehearsalAt.Line, m.RehearsalAt.Column = position(c.doc, here)
	if raw.RequireRehearsal == nil {
		return
	}
	here = at + ".require_rehearsal"
	if _, ok := c.required(here+".within", raw.RequireRehearsal.Within, "the maximum age of the rehearsal, such as 720h"); ok {
		c.positive(here+".within", raw.RequireRehearsal.Within, &m.RequireRehearsal)
	}
	if m.Rehearsal {
		c.add(here, "cannot be combined with rehearsal: true")
	}
}

// withPort shows an address as it is meant, where that is plain.
func withPort(s string) string {
	if found := span.FindString(s); found != "" {
		return ": " + found + " is a range, which is supported only in node IDs and hosts: list two or three brokers"
	}
	if _, rest, ok := strings.Cut(s, "://"); ok { // as in advertised.listeners
		return ": write " + rest
	}
	if ValidHost(s) && !strings.Contains(s, ":") {
		return ": write " + s + ":9092, or the port of your listener"
	}
	return ""
}

func validPort(s string) bool {
	n, err := strconv.Atoi(s)
	return err == nil && n >= 1 && n <= 65535 && !strings.HasPrefix(s, "+")
}

func validHostPort(address string) bool {
	host, port, err := net.SplitHostPort(address)
	return err == nil && host != "" && validPort(port)
}
