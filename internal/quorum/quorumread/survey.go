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

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/kraftlog"
	"migrator/internal/quorum"
	"migrator/internal/quorum/recovery"
	"migrator/internal/remote"
	"migrator/internal/remote/connect"
	"migrator/internal/remote/noderead"
)

// reachLimit is how long a machine may take to answer at all.
const reachLimit = 20 * time.Second

// youngLog is how many records an idle quorum writes in a day. A wipe shows long before.
const youngLog = 2 * 24 * 60 * 60

// mayBeWiped: no leader has a long log, so a broker's is worth reading.
func mayBeWiped(o quorum.Observation) bool {
	leaders := o.Leaders()
	return len(leaders) == 0 || leaders[0].Answer.HighWatermark < youngLog
}

// Health judges the quorum. Where migrations.yaml leads to the machines, it looks there too if
// need be: only they tell a stopped node from a lost one, and a wiped quorum from a new one.
func (r *Reader) Health(ctx context.Context) (quorum.Health, error) {
	o, err := r.observeWithBrokers(ctx)
	h := quorum.Judge(o)
	if err != nil || len(r.cluster.Nodes) == 0 || h.Alive == h.Configured && !mayBeWiped(o) {
		r.visit = visit{}
		return h, cmp.Or(err, ctx.Err())
	}
	s := recovery.Survey{Observation: o, Machines: r.suspects(ctx, h, mayBeWiped(o))}
	if !h.Verdict.Commits() {
		if err := r.askVoters(ctx, &s); err != nil {
			return h, err
		}
	}
	return quorum.Judge(s.WithoutUnreplayable().Assessed()), ctx.Err()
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

// Readiness is the part of Health that a probe needs: whether the quorum commits, and to the
// cluster's own history. Brokers that do not follow are left out, because they wait for ready controllers.
func (r *Reader) Readiness(ctx context.Context, patience time.Duration) (quorum.Health, error) {
	o, err := r.Observe(ctx, patience)
	h := quorum.Judge(o)
	if err != nil || !h.Verdict.Commits() {
		return h, err
	}
	limited, cancel := context.WithTimeout(ctx, max(patience, quorum.Patience)) // a dead host must not hold up the probe
	defer cancel()
	if r.checkBrokers(limited, &o, true); o.Dropped == "" && mayBeWiped(o) {
		s := recovery.Survey{Observation: o, Machines: r.machines(limited, func(config.Node) bool { return true })}
		readNewestBroker(limited, s)
		o.Dropped = s.Dropped()
	}
	return quorum.Judge(o), ctx.Err()
}

// readCauses reads the server logs of the controllers that do not follow a leader.
func readCauses(ctx context.Context, h quorum.Health, machines []recovery.Host) {
	each(machines, func(i int, m recovery.Host) {
		if m.Role != cluster.Controller || m.Unread != "" || h.Verdict.Commits() && h.IsAlive(m.ID) {
			return
		}
		ctx, cancel := context.WithTimeout(ctx, reachLimit)
		defer cancel()
		host, err := remote.OpenDisk(m.Access)
		if err == nil {
			machines[i].Cause, err = noderead.FindCause(ctx, host, m.Node, m.Running)
		}
		if err != nil {
			machines[i].LogUnread = sanitize.Line(secrets.Redact(err.Error()))
		}
	})
}

// suspects are the machines that explain a verdict. Logs are large, so while the controllers
// answer as before they are read only once a minute.
func (r *Reader) suspects(ctx context.Context, h quorum.Health, young bool) []recovery.Host {
	answers := string(h.Verdict)
	for _, c := range h.Controllers {
		answers += fmt.Sprint(c.Reach, c.Alive, c.Answer.IsLeader)
	}
	if answers == r.visit.answers && time.Since(r.visit.at) < time.Minute {
		return r.visit.machines
	}
	machines := r.machines(ctx, func(n config.Node) bool {
		switch {
		case n.Role == cluster.Broker: // its log shows whether those of the controllers are of an old history
			return young || !h.Verdict.Commits()
		case h.Verdict.Commits():
			return !h.IsAlive(n.ID) || n.ID == h.Leader.ID
		}
		return true
	})
	readNewestBroker(ctx, recovery.Survey{Machines: machines})
	readCauses(ctx, h, machines)
	r.visit = visit{answers, time.Now(), machines}
	return machines
}

// visit is the last look at machines.
type visit struct {
	answers  string
	at       time.Time
	machines []recovery.Host
}

// askVoters asks the voters that the disks name, also where migrations.yaml has them no more, or elsewhere.
func (r *Reader) askVoters(ctx context.Context, s *recovery.Survey) (err error) {
	voters, unknown := s.Voters()
	if unknown != nil { // a plan says why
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

// Survey reads all that a plan needs.
func (r *Reader) Survey(ctx context.Context) (recovery.Survey, error) {
	o, err := r.Observe(ctx, quorum.Patience)
	if err != nil {
		return recovery.Survey{}, err
	}
	s := recovery.Survey{Observation: o, Machines: r.machines(ctx, func(config.Node) bool { return true })}
	if mayBeWiped(o) {
		readNewestBroker(ctx, s)
	}
	recovery.ExcludeWiped(s.Machines)
	s = s.WithoutUnreplayable()
	if len(o.Leaders()) == 0 {
		s.Floors = r.floors(ctx)
	}
	if err = r.askVoters(ctx, &s); err == nil {
		err = r.surveyForks(ctx, &s)
	}
	return s, cmp.Or(err, ctx.Err())
}

func (r *Reader) machines(ctx context.Context, wanted func(config.Node) bool) []recovery.Host {
	nodes := slices.DeleteFunc(slices.Clone(r.cluster.Nodes), func(n config.Node) bool { return !wanted(n) })
	out := make([]recovery.Host, len(nodes))
	each(nodes, func(i int, n config.Node) {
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
	limited, cancel := context.WithTimeout(ctx, reachLimit)
	defer cancel()
	res, err := disk.Run(limited, m.Commands.Running)
	if failed, ok := errors.AsType[*remote.NotStartedError](err); ok && !failed.NoProgram() {
		err = failed.Err // which command it was does not matter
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
		m.Folder, err = Identity(ctx, disk, m.Dirs[0])
		return err
	}
	readFreeSpace(ctx, disk, m)
	m.Folder, err = Folder(ctx, disk, m.Dirs[0])
	return err
}

// readFreeSpace finds out where copies may go, and how full the disk is.
func readFreeSpace(ctx context.Context, disk remote.Disk, m *recovery.Host) {
	ctx, cancel := context.WithTimeout(ctx, reachLimit)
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

// readNewestBroker reads the end of every broker's log, and the whole of those that may beat the newest
// sound one so far, or that may reveal a wipe. The longest is read in any case: it shows controllers
// that were wiped, whose epochs mean nothing. Logs are read one at a time, and only a few are kept.
func readNewestBroker(ctx context.Context, s recovery.Survey) {
	type candidate struct {
		machine *recovery.Host
		disk    remote.Disk
		atMost  kraftlog.Position
		last    kraftlog.Mark
	}
	candidates := make([]candidate, len(s.Machines))
	each(s.Machines, func(i int, m recovery.Host) {
		if disk, err := remote.OpenDisk(m.Access); err == nil && m.Role == cluster.Broker && m.Unread == "" && !m.OnZooKeeper() {
			last, ok := lastMark(ctx, disk, m.Folder.Dir)
			at := last.Position
			if !ok {
				at.Epoch = math.MaxInt32
			}
			candidates[i] = candidate{&s.Machines[i], disk, at, last}
		}
	})
	read := func(c candidate) {
		if f, err := Folder(ctx, c.disk, c.machine.Folder.Dir); err != nil {
			c.machine.Unread = sanitize.Line(secrets.Redact(err.Error()))
		} else {
			c.machine.Folder = f
		}
	}
	candidates = slices.DeleteFunc(candidates, func(c candidate) bool { return c.machine == nil })
	slices.SortStableFunc(candidates, func(a, b candidate) int { return cmp.Compare(b.atMost.End, a.atMost.End) })
	if len(candidates) > 0 {
		read(candidates[0])
		candidates = candidates[1:]
	}
	recovery.ExcludeWiped(s.Machines)
	slices.SortStableFunc(candidates, func(a, b candidate) int { return b.atMost.Compare(a.atMost) })
	anyLog := func(is func(*kraftlog.Stored) bool) bool {
		return slices.ContainsFunc(s.Machines, func(m recovery.Host) bool { return m.Folder.Log != nil && is(m.Folder.Log) })
	}
	isWiped := func(m recovery.Host) bool { return m.Wiped != nil }
	var kept *recovery.Host
	for _, c := range candidates {
		wipeKnown := slices.ContainsFunc(s.Machines, isWiped)
		mayRevealWipe := !wipeKnown && anyLog((*kraftlog.Stored).IsFromStart) && !anyLog(func(log *kraftlog.Stored) bool { return log.Has(c.last) })
		if best, _ := s.NewestReplayable(); c.atMost.Compare(best.Folder.Position()) <= 0 && !mayRevealWipe {
			continue
		}
		read(c)
		recovery.ExcludeWiped(s.Machines)
		if wipeKnown {
			c.machine.Wiped = nil
		}
		// A thousand logs would not fit into memory.
		drop := c.machine
		if best, found := s.NewestReplayable(); found && best.ID == c.machine.ID {
			drop, kept = kept, c.machine
		}
		if drop != nil {
			drop.Folder.Log = nil
		}
	}
}

// lastMark identifies the last batch of a log by the end of its last segment; ok is false where that does not tell.
func lastMark(ctx context.Context, disk remote.Disk, dir string) (last kraftlog.Mark, ok bool) {
	log := path.Join(dir, kraftlog.Folder)
	names, _ := disk.List(ctx, log) // reading it all will say what is wrong
	segments := kraftlog.Segments(names)
	if len(segments) == 0 {
		return last, false
	}
	segment := path.Join(log, segments[len(segments)-1])
	info, err := disk.Stat(ctx, segment)
	if err != nil {
		return last, false
	}
	data, err := disk.ReadAt(ctx, segment, max(0, info.Size-tipBytes), tipBytes)
	last, ok = kraftlog.LastMark(data)
	snapshot, _ := kraftlog.NewestSnapshot(names)
	return last, err == nil && ok && snapshot.Compare(last.Position) <= 0
}

// floors gathers what is known to be committed. They can only prove a loss, never that there is none.
func (r *Reader) floors(ctx context.Context) []recovery.Floor {
	var floors []recovery.Floor
	applied := r.applied(ctx, math.MaxInt)
	for _, id := range slices.Sorted(maps.Keys(applied)) {
		floors = append(floors, recovery.Floor{End: applied[id], Source: fmt.Sprintf("broker %d", id)})
	}
	if r.cluster.QuorumOnly {
		return floors
	}
	zk, err := connect.Reader(r.cluster.ZooKeeper, reachLimit)
	if err != nil {
		return floors
	}
	defer zk.Close()
	ctx, cancel := context.WithTimeout(ctx, 2*askLimit)
	defer cancel()
	if m, err := zk.Migration(ctx); err == nil && m.Present && m.Offset > 0 {
		floors = append(floors, recovery.Floor{End: m.Offset + 1, Source: "/migration in ZooKeeper"})
	}
	return floors
}
