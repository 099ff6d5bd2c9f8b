package quorumread

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"migrator/internal/base/cmdline"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/quorum"
	"migrator/internal/quorum/metadir"
	"migrator/internal/recovery"
	"migrator/internal/remote"
	"migrator/internal/remote/connect"
	"migrator/internal/remote/noderead"
)

// hostTimeout is how long a host may take to respond.
const hostTimeout = 20 * time.Second

// youngLogRecords is the number of metadata records that an idle quorum writes in a day. A wipe
// becomes apparent much sooner.
const youngLogRecords = 2 * 24 * 60 * 60

// mayBeWiped reports whether there is no leader or the leader's log is short. In that case, a
// broker's log is worth reading to detect a wipe.
func mayBeWiped(o quorum.Observation) bool {
	leaders := o.Leaders()
	return len(leaders) == 0 || leaders[0].Answer.HighWatermark < youngLogRecords
}

// Health evaluates the quorum. If migrations.yaml provides access to the hosts, it inspects them
// when needed: only the hosts can distinguish a stopped node from a lost one, and a wiped quorum
// from a new one.
func (r *Reader) Health(ctx context.Context) (quorum.Health, error) {
	o, err := r.observeWithBrokers(ctx)
	h := quorum.Judge(o)
	if err != nil || len(r.cluster.Nodes) == 0 || h.Alive == h.Configured && !mayBeWiped(o) {
		r.hostCache = hostCache{}
		return r.judge(ctx, o), cmp.Or(err, ctx.Err())
	}
	s := recovery.Survey{Observation: o, Machines: r.readSuspectHosts(ctx, h, mayBeWiped(o))}
	if !h.Verdict.Commits() {
		if err := r.queryVoters(ctx, &s); err != nil {
			return h, err
		}
	}
	return r.judge(ctx, s.WithoutUnreplayable().Assessed()), ctx.Err()
}

// judge asks ZooKeeper whether the brokers depend on a quorum that does not commit.
func (r *Reader) judge(ctx context.Context, o quorum.Observation) quorum.Health {
	if h := quorum.Judge(o); h.Verdict.Commits() || len(r.cluster.Nodes) == 0 {
		return h
	}
	zk := r.readZooKeeper(ctx)
	o.Unused = quorum.Unused(r.Phase, zk.holder)
	h := quorum.Judge(o)
	h.Superseded = zk.superseded(h.Verdict == quorum.Stopped)
	return h
}

// observeWithBrokers starts again if the leader changes while the brokers are checked.
func (r *Reader) observeWithBrokers(ctx context.Context) (o quorum.Observation, err error) {
	for range 3 {
		if o, err = r.Observe(ctx, quorum.Patience); err != nil || !quorum.Judge(o).Verdict.Commits() {
			break
		}
		if o.Kind == configgen.DynamicQuorum {
			r.checkAdvertised(ctx, &o)
		}
		if r.checkBrokers(ctx, &o, false) {
			break
		}
	}
	return o, err
}

// Readiness is the subset of Health that a probe needs: whether the quorum commits, and whether it
// has the cluster's original history. It ignores brokers that do not follow the leader, because
// they wait for ready controllers.
func (r *Reader) Readiness(ctx context.Context, timeout time.Duration) (quorum.Health, error) {
	o, err := r.Observe(ctx, timeout)
	h := quorum.Judge(o)
	if err != nil || !h.Verdict.Commits() {
		return h, err
	}
	timeoutCtx, cancel := context.WithTimeout(ctx, max(timeout, quorum.Patience)) // a dead host must not block the probe
	defer cancel()
	if r.checkBrokers(timeoutCtx, &o, true); o.Dropped == "" && mayBeWiped(o) {
		s := recovery.Survey{Observation: o, Machines: r.readHosts(timeoutCtx, func(config.Node) bool { return true })}
		readNewestBroker(timeoutCtx, s)
		o.Dropped = s.Dropped()
	}
	return quorum.Judge(o), ctx.Err()
}

// readCauses reads the server logs of the controllers that do not follow a leader.
func readCauses(ctx context.Context, h quorum.Health, hosts []recovery.Host) {
	forEachParallel(hosts, func(i int, m recovery.Host) {
		if m.Role != cluster.Controller || m.Unread != "" || h.Verdict.Commits() && h.IsAlive(m.ID) {
			return
		}
		ctx, cancel := context.WithTimeout(ctx, hostTimeout)
		defer cancel()
		host, err := remote.OpenDisk(m.Access)
		if err == nil {
			hosts[i].Cause, err = noderead.FindCause(ctx, host, m.Node, m.Running)
		}
		if err != nil {
			hosts[i].LogUnread = sanitize.Line(secrets.Redact(err.Error()))
		}
	})
}

// readSuspectHosts inspects the hosts that can explain a verdict. Logs are large, so the result is
// cached for a minute while the controllers' responses are unchanged.
func (r *Reader) readSuspectHosts(ctx context.Context, h quorum.Health, young bool) []recovery.Host {
	key := string(h.Verdict)
	for _, c := range h.Controllers {
		key += fmt.Sprint(c.Reach, c.Alive, c.Answer.IsLeader)
	}
	if key == r.hostCache.key && time.Since(r.hostCache.at) < time.Minute {
		return r.hostCache.hosts
	}
	hosts := r.readHosts(ctx, func(n config.Node) bool {
		switch {
		case n.Role == cluster.Broker: // a broker's log reveals whether the controllers' logs are stale
			return young || !h.Verdict.Commits()
		case h.Verdict.Commits():
			return !h.IsAlive(n.ID) || n.ID == h.Leader.ID
		}
		return true
	})
	readNewestBroker(ctx, recovery.Survey{Machines: hosts})
	readCauses(ctx, h, hosts)
	r.hostCache = hostCache{key, time.Now(), hosts}
	return hosts
}

// hostCache is the result of the last host inspection.
type hostCache struct {
	key   string
	at    time.Time
	hosts []recovery.Host
}

// queryVoters queries the voters recorded on disk, including those that migrations.yaml omits or
// lists at another address.
func (r *Reader) queryVoters(ctx context.Context, s *recovery.Survey) (err error) {
	voters, votersErr := s.Voters()
	if votersErr != nil { // planning reports this error
		return nil
	}
	for _, v := range voters {
		address := configgen.HostPort(v)
		if !slices.ContainsFunc(r.known, func(c quorum.Controller) bool { return c.ID == v.ID && strings.EqualFold(c.Address, address) }) {
			r.known = append(r.known, quorum.Controller{ID: v.ID, Address: address, Former: true})
		}
	}
	r.rememberVoters(cluster.IDs(voters))
	if len(r.known) > len(s.Observation.Controllers) {
		s.Observation, err = r.Observe(ctx, quorum.Patience)
		return err
	}
	for i, c := range r.known {
		s.Observation.Controllers[i].Voter = c.Voter
	}
	return nil
}

// Survey collects all inputs for a plan.
func (r *Reader) Survey(ctx context.Context) (recovery.Survey, error) {
	o, err := r.Observe(ctx, quorum.Patience)
	if err != nil {
		return recovery.Survey{}, err
	}
	s := recovery.Survey{Observation: o, Machines: r.readHosts(ctx, func(config.Node) bool { return true })}
	if mayBeWiped(o) {
		readNewestBroker(ctx, s)
	}
	recovery.ExcludeWiped(s.Machines)
	s = s.WithoutUnreplayable()
	if len(o.Leaders()) == 0 {
		if r.readZooKeeper(ctx).superseded(false) {
			return s, errors.New(r.describeSuperseded())
		}
		s.Floors = r.readFloors(ctx)
	}
	if err = r.queryVoters(ctx, &s); err == nil {
		err = r.surveyForks(ctx, &s)
	}
	return s, cmp.Or(err, ctx.Err())
}

// Hosts is a Survey of the hosts alone, for the checks around a restart. It refuses controllers
// that a rollback has superseded, because a plan can be resumed after one.
func (r *Reader) Hosts(ctx context.Context) (recovery.Survey, error) {
	s := recovery.Survey{Machines: r.readHosts(ctx, func(config.Node) bool { return true })}
	recovery.ExcludeWiped(s.Machines)
	if r.readZooKeeper(ctx).superseded(true) {
		return s, recovery.Refuse("%s", r.describeSuperseded())
	}
	return s.WithoutUnreplayable(), ctx.Err()
}

func (r *Reader) describeSuperseded() string {
	return fmt.Sprintf("%s: run %s instead", quorum.SupersededReason, cmdline.For(r.cluster.Name, "migrator revert --to initial").Code())
}

func (r *Reader) readHosts(ctx context.Context, wanted func(config.Node) bool) []recovery.Host {
	nodes := slices.DeleteFunc(slices.Clone(r.cluster.Nodes), func(n config.Node) bool { return !wanted(n) })
	out := make([]recovery.Host, len(nodes))
	forEachParallel(nodes, func(i int, n config.Node) {
		out[i].Node = n
		if err := readHost(ctx, &out[i]); err != nil {
			out[i].Unread = sanitize.Line(secrets.Redact(err.Error()))
		}
	})
	return out
}

func readHost(ctx context.Context, m *recovery.Host) error {
	disk, err := remote.OpenDisk(m.Access)
	if err != nil {
		return err
	}
	timeoutCtx, cancel := context.WithTimeout(ctx, hostTimeout)
	defer cancel()
	res, err := disk.Run(timeoutCtx, m.Commands.Running)
	if failed, ok := errors.AsType[*remote.NotStartedError](err); ok && !failed.NoProgram() {
		err = failed.Err // omit the command, which is irrelevant here
	}
	if err != nil {
		return fmt.Errorf("its host is unreachable: %w", err)
	}
	var known bool
	if m.Running, known = res.Running(); !known {
		return fmt.Errorf("its `running` command exited with %d, which means neither running nor stopped", res.Exit)
	}
	text, err := disk.ReadFile(ctx, m.Properties)
	if err == nil {
		m.File, err = configgen.Parse(text)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if m.Dirs, err = recovery.Folders(m.Node, m.File); err != nil {
		return err
	}
	if len(m.Dirs) == 0 {
		return fmt.Errorf("it has no %s, and migrations.yaml has no `log_dirs` that locates its metadata log", m.Properties)
	}
	if m.Role == cluster.Broker {
		m.Folder, err = metadir.Identity(ctx, disk, m.Dirs[0])
		return err
	}
	readFreeSpace(ctx, disk, m)
	m.Folder, err = metadir.Folder(ctx, disk, m.Dirs[0])
	return err
}

// readFreeSpace determines where backups can be stored and how much disk space is free.
func readFreeSpace(ctx context.Context, disk remote.Disk, m *recovery.Host) {
	ctx, cancel := context.WithTimeout(ctx, hostTimeout)
	defer cancel()
	dir := path.Clean(m.Dirs[0])
	res, err := disk.Run(ctx, []string{"test", "-w", path.Dir(dir), "-o", "-w", recovery.Beside(dir)})
	// In a container only the volume outlives a restart.
	m.Beside = err == nil && res.Exit == 0 && (m.Access.Container() == "" || m.Combined())
	res, err = disk.Run(ctx, []string{"df", "-Pk", dir})
	_, row, _ := strings.Cut(res.Output(), "\n")
	if fields := strings.Fields(row); err == nil && len(fields) > 3 {
		if free, err := strconv.ParseInt(fields[3], 10, 64); err == nil {
			m.FreeKiB = &free
		}
	}
}

// readNewestBroker reads the tail of every broker's metadata log. It reads a log in full if it may
// be newer than the best replayable log so far, or may reveal a wipe. It always reads the longest
// log, which exposes wiped controllers, whose epochs are meaningless. Logs are read one at a time,
// and only a few stay in memory.
func readNewestBroker(ctx context.Context, s recovery.Survey) {
	type candidate struct {
		host       *recovery.Host
		disk       remote.Disk
		upperBound kraftlog.Position
		last       kraftlog.Mark
	}
	candidates := make([]candidate, len(s.Machines))
	forEachParallel(s.Machines, func(i int, m recovery.Host) {
		if disk, err := remote.OpenDisk(m.Access); err == nil && m.Role == cluster.Broker && m.Unread == "" && !m.OnZooKeeper() {
			last, ok := readLastMark(ctx, disk, m.Folder.Dir)
			at := last.Position
			if !ok {
				at.Epoch = math.MaxInt32
			}
			candidates[i] = candidate{&s.Machines[i], disk, at, last}
		}
	})
	read := func(c candidate) {
		if f, err := metadir.Folder(ctx, c.disk, c.host.Folder.Dir); err != nil {
			c.host.Unread = sanitize.Line(secrets.Redact(err.Error()))
		} else {
			c.host.Folder = f
		}
	}
	candidates = slices.DeleteFunc(candidates, func(c candidate) bool { return c.host == nil })
	slices.SortStableFunc(candidates, func(a, b candidate) int { return cmp.Compare(b.upperBound.End, a.upperBound.End) })
	if len(candidates) > 0 {
		read(candidates[0])
		candidates = candidates[1:]
	}
	recovery.ExcludeWiped(s.Machines)
	slices.SortStableFunc(candidates, func(a, b candidate) int { return b.upperBound.Compare(a.upperBound) })
	anyLog := func(match func(*kraftlog.Stored) bool) bool {
		return slices.ContainsFunc(s.Machines, func(m recovery.Host) bool { return m.Folder.Log != nil && match(m.Folder.Log) })
	}
	isWiped := func(m recovery.Host) bool { return m.Wiped != nil }
	var kept *recovery.Host
	for _, c := range candidates {
		wipeKnown := slices.ContainsFunc(s.Machines, isWiped)
		mayRevealWipe := !wipeKnown && anyLog((*kraftlog.Stored).IsFromStart) && !anyLog(func(log *kraftlog.Stored) bool { return log.Has(c.last) })
		if best, _ := s.NewestReplayable(); c.upperBound.Compare(best.Folder.Position()) <= 0 && !mayRevealWipe {
			continue
		}
		read(c)
		recovery.ExcludeWiped(s.Machines)
		if wipeKnown {
			c.host.Wiped = nil
		}
		// A thousand logs would not fit into memory.
		drop := c.host
		if best, found := s.NewestReplayable(); found && best.ID == c.host.ID {
			drop, kept = kept, c.host
		}
		if drop != nil {
			drop.Folder.Log = nil
		}
	}
}

// readLastMark identifies the last batch of a log from the tail of its last segment. ok is false if
// the tail is inconclusive.
func readLastMark(ctx context.Context, disk remote.Disk, dir string) (last kraftlog.Mark, ok bool) {
	log := path.Join(dir, kraftlog.Folder)
	names, _ := disk.List(ctx, log) // the full read reports any error
	segments := kraftlog.Segments(names)
	if len(segments) == 0 {
		return last, false
	}
	segment := path.Join(log, segments[len(segments)-1])
	info, err := disk.Stat(ctx, segment)
	if err != nil {
		return last, false
	}
	data, err := disk.ReadAt(ctx, segment, max(0, info.Size-tailBytes), tailBytes)
	last, ok = kraftlog.LastMark(data)
	snapshot, _ := kraftlog.NewestSnapshot(names)
	return last, err == nil && ok && snapshot.Compare(last.Position) <= 0
}

// readFloors collects lower bounds on the committed offset. They can prove a loss, but cannot rule
// one out.
func (r *Reader) readFloors(ctx context.Context) []recovery.Floor {
	var floors []recovery.Floor
	applied := r.appliedOffsets(ctx, math.MaxInt)
	for _, id := range slices.Sorted(maps.Keys(applied)) {
		floors = append(floors, recovery.Floor{End: applied[id], Source: fmt.Sprintf("broker %d", id)})
	}
	if r.cluster.QuorumOnly {
		return floors
	}
	zk, err := connect.Reader(r.cluster.ZooKeeper, hostTimeout)
	if err != nil {
		return floors
	}
	defer zk.Close()
	ctx, cancel := context.WithTimeout(ctx, 2*requestTimeout)
	defer cancel()
	if m, err := zk.Migration(ctx); err == nil && m.Present && m.Offset > 0 {
		floors = append(floors, recovery.Floor{End: m.Offset + 1, Source: "/migration in ZooKeeper"})
	}
	return floors
}

// tailBytes is large enough to contain the last batch of nearly every log.
const tailBytes = 64 << 10
