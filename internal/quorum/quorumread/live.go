// Package quorumread looks at a controller quorum: it asks each controller directly, takes
// brokers as witnesses, and reads metadata folders. It changes nothing.
package quorumread

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"migrator/internal/base/sanitize"
	"migrator/internal/base/sleep"
	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/kafka/kafkaread"
	"migrator/internal/quorum"
	"migrator/internal/remote/connect"
)

const (
	// askLimit is for each of a connection and the questions after it.
	askLimit = 2 * time.Second
	// sampleEvery lets an idle leader write a record and each voter fetch: both take half a second.
	sampleEvery = 800 * time.Millisecond
	// witnesses is how many brokers are asked for a verdict.
	witnesses = 8
	// sideBySide bounds how many nodes are read at once.
	sideBySide = 32
	// firstDynamicLevel is that of metadata.version 3.9-IV0.
	firstDynamicLevel = 21
)

// Reader looks at one quorum. It is not for concurrent use.
type Reader struct {
	cluster config.Migration
	known   []quorum.Controller
	visit   visit

	forkCheck forkCheck

	straying    []quorum.Broker     // at the last check
	unreachable map[int32]time.Time // when a broker's host last could not be asked
}

func newReader(m config.Migration) *Reader {
	return &Reader{cluster: m, unreachable: map[int32]time.Time{}}
}

// New reads the quorum of a cluster of migrations.yaml.
func New(m config.Migration) *Reader {
	r := newReader(m)
	for _, n := range m.Inventory().Controllers {
		r.known = append(r.known, quorum.Controller{ID: n.ID, Address: configgen.HostPort(n), Rack: n.Rack, Voter: true})
	}
	return r
}

// ByAddress reads the quorum of controllers given as host:port or id@host:port. m has no nodes, only logins and brokers.
func ByAddress(m config.Migration, controllers []string) (*Reader, error) {
	r := newReader(m)
	for _, said := range controllers {
		c := quorum.Controller{ID: quorum.NoID, Address: strings.TrimSpace(said), Voter: true}
		if id, address, has := strings.Cut(c.Address, "@"); has {
			n, err := strconv.ParseUint(id, 10, 31)
			if err != nil {
				return nil, fmt.Errorf("%q: the part before @ must be a node ID, as in 1@c1:9093", said)
			}
			c.ID, c.Address = int32(n), address
		}
		if _, address, has := strings.Cut(c.Address, "://"); has { // as in listeners
			c.Address = address
		}
		if c.Address == "" || r.at(c.Address) != nil { // named twice, it would count twice
			continue
		}
		if err := CheckAddress(c.Address); err != nil {
			return nil, err
		}
		r.known = append(r.known, c)
	}
	if len(r.known) == 0 {
		return nil, errors.New("no address was given: list every controller, as in c1:9093,c2:9093,c3:9093")
	}
	return r, nil
}

// CheckAddress refuses what is not host:port.
func CheckAddress(address string) error {
	host, text, _ := net.SplitHostPort(address) // both are empty after an error
	port, err := strconv.ParseUint(text, 10, 16)
	if err != nil || port == 0 || !config.ValidHost(host) {
		return fmt.Errorf("%q is not host:port, such as c1:9093", address)
	}
	return nil
}

func (r *Reader) at(address string) *quorum.Controller {
	if i := slices.IndexFunc(r.known, func(c quorum.Controller) bool { return strings.EqualFold(c.Address, address) }); i >= 0 {
		return &r.known[i]
	}
	return nil
}

// Observe asks until one leader's high watermark has grown, or patience is over.
func (r *Reader) Observe(ctx context.Context, patience time.Duration) (quorum.Observation, error) {
	if len(r.cluster.Nodes) == 0 {
		r.discover(ctx)
	}
	begun, last := time.Now(), r.sample(ctx)
	var applied map[int32]int64
	for round := 1; ; round++ {
		if err := sleep.For(ctx, sampleEvery); err != nil {
			return quorum.Observation{}, err
		}
		o := r.sample(ctx)
		leaders := o.Leaders()
		for _, was := range last.Leaders() {
			if len(leaders) > 0 && grew(was.Answer, leaders[0].Answer) {
				o.Moves, o.Before = true, was.Answer
			}
		}
		if o.Moves && len(leaders) == 1 {
			r.rememberVoters(quorum.Judge(o).VoterIDs())
			return o, nil
		}
		refusing := slices.DeleteFunc(slices.Clone(o.Controllers), func(c quorum.Controller) bool { return !c.Voter || c.Reach != quorum.Refused })
		hopeless := len(leaders) == 0 && round > 2 && quorum.Losing(len(refusing), quorum.Judge(o).Configured) != quorum.GoesOn
		// A leader that was just elected gets the second look that shows whether it commits.
		elected := len(leaders) > 0 && len(last.Leaders()) == 0
		if hopeless || time.Since(begun) >= patience && !elected {
			o.Witnesses, o.Stalled = r.witness(ctx, applied)
			return o, ctx.Err()
		}
		if last = o; applied == nil {
			applied = r.applied(ctx, witnesses)
		}
	}
}

func grew(before, now facts.Quorum) bool {
	return before.Leader == now.Leader && before.Epoch == now.Epoch && before.HasHighWatermark && now.HighWatermark > before.HighWatermark
}

// rememberVoters keeps who votes, for when no leader says it. Without every id the list stays as it was given.
func (r *Reader) rememberVoters(voters []int32) {
	if slices.ContainsFunc(r.known, func(c quorum.Controller) bool { return c.ID == quorum.NoID }) {
		return
	}
	for i, c := range r.known {
		first := slices.IndexFunc(r.known, func(other quorum.Controller) bool { return other.ID == c.ID })
		r.known[i].Voter = slices.Contains(voters, c.ID) && i == first
	}
}

// discover learns ids and further controllers from the first one that tells them.
func (r *Reader) discover(ctx context.Context) {
	found := make([]map[int32]string, len(r.known))
	ctx, cancel := context.WithTimeout(ctx, askLimit)
	defer cancel()
	each(r.known, func(i int, c quorum.Controller) {
		if client, err := connect.Controller(r.cluster.Quorum, c.Address); err == nil {
			defer client.Close()
			if found[i], err = client.Peers(ctx); err == nil && len(found[i]) > 0 {
				cancel()
			}
		}
	})
	peers := map[int32]string{}
	for _, some := range found {
		maps.Copy(peers, some)
	}
	for _, id := range slices.Sorted(maps.Keys(peers)) {
		if c := r.at(peers[id]); c != nil && c.ID == quorum.NoID {
			c.ID = id
		}
	}
	// Fewer than three addresses are most likely some of the voters, not all.
	some := len(r.known) < 3 && !slices.ContainsFunc(r.known, func(c quorum.Controller) bool { return c.ID == quorum.NoID })
	for _, id := range slices.Sorted(maps.Keys(peers)) {
		err := CheckAddress(peers[id])
		if err == nil && len(r.known) < quorum.MaxVoters && r.at(peers[id]) == nil && !slices.ContainsFunc(r.known, func(c quorum.Controller) bool { return c.ID == id }) {
			r.known = append(r.known, quorum.Controller{ID: id, Address: peers[id], Voter: some, Former: true})
		}
	}
}

// sample asks every controller once.
func (r *Reader) sample(ctx context.Context) quorum.Observation {
	o := quorum.Observation{Controllers: slices.Clone(r.known)}
	apis := make([]kafkaread.API, len(r.known))
	each(r.known, func(i int, _ quorum.Controller) { apis[i] = r.ask(ctx, &o.Controllers[i]) })
	for i, api := range apis {
		if level := api.Finalized[cluster.MetadataVersion]; o.Controllers[i].Reach == quorum.Answers && level > 0 && o.Kind != configgen.DynamicQuorum {
			o.Kind, o.CanBeDynamic = configgen.StaticQuorum, api.Series() == cluster.Series4 && level >= firstDynamicLevel
			if api.Finalized[cluster.KRaftVersion] > 0 {
				o.Kind, o.CanBeDynamic = configgen.DynamicQuorum, false
			}
		}
	}
	return o
}

// Dial says whether anything at all answers at a port: Hung if so, since nothing more was asked.
func Dial(ctx context.Context, address string) (quorum.Reach, error) {
	ctx, cancel := context.WithTimeout(ctx, askLimit)
	defer cancel()
	switch open, err := connect.Listens(ctx, address); {
	case open:
		return quorum.Hung, nil
	case err != nil:
		return quorum.Silent, err
	}
	return quorum.Refused, nil
}

func (r *Reader) ask(ctx context.Context, c *quorum.Controller) (api kafkaread.API) {
	limited, cancel := context.WithTimeout(ctx, askLimit)
	defer cancel()
	client, err := connect.Controller(r.cluster.Quorum, c.Address)
	if err == nil {
		defer client.Close()
		api, err = client.API(limited)
	}
	if api.Broker { // which would pass the question on, and look like a second leader
		err = errors.New("this is a broker's listener: specify the controller listener")
	}
	var answer facts.Quorum
	if err == nil {
		answer, err = client.Quorum(limited)
	}
	if answer.IsLeader && c.ID != quorum.NoID && c.ID != answer.Leader {
		err = fmt.Errorf("controller %d answers at this address", answer.Leader)
	}
	if err == nil {
		if c.Reach, c.Answer = quorum.Answers, answer; answer.IsLeader {
			c.ID = answer.Leader
		}
		return api
	}
	late := limited.Err() != nil || errors.Is(err, context.DeadlineExceeded) || errors.Is(err, os.ErrDeadlineExceeded)
	var silence error
	switch c.Reach, silence = Dial(ctx, c.Address); {
	case silence != nil:
		c.Evidence = sanitize.Line(silence.Error())
	case c.Reach == quorum.Hung && !late:
		c.Reach, c.Evidence = quorum.Denied, sanitize.Line(secrets.Redact(err.Error()))
	}
	return api
}

// witness names the brokers that applied metadata since an earlier look. stalled: some answered, and none did.
func (r *Reader) witness(ctx context.Context, before map[int32]int64) (ids []int32, stalled bool) {
	if before == nil { // silent ports used up the patience in one round
		if before = r.applied(ctx, witnesses); len(before) > 0 {
			_ = sleep.For(ctx, 2*sampleEvery) // Observe asks ctx itself
		}
	}
	if len(before) == 0 {
		return nil, false
	}
	for id, offset := range r.applied(ctx, witnesses) {
		was, asked := before[id]
		if stalled = stalled || asked; asked && offset > was {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids, stalled && len(ids) == 0
}

// applied asks at most so many KRaft brokers, from all over the cluster, how far
// each has applied the log. One that does not answer is no witness either way.
func (r *Reader) applied(ctx context.Context, most int) map[int32]int64 {
	out := map[int32]int64{}
	brokers, err := connect.Brokers(r.cluster.Kafka)
	if err != nil {
		return out
	}
	defer brokers.Close()
	limited, cancel := context.WithTimeout(ctx, 3*askLimit)
	defer cancel()
	metadata, err := brokers.Unfenced(limited)
	if err != nil {
		return out
	}
	slices.SortFunc(metadata.Brokers, func(a, b facts.MetadataBroker) int { return cmp.Compare(a.ID, b.ID) })
	var some []facts.MetadataBroker
	for i := 0; i < len(metadata.Brokers); i += len(metadata.Brokers)/most + 1 {
		some = append(some, metadata.Brokers[i])
	}
	out, _ = askApplied(ctx, brokers, some)
	return out
}

// each does the same with all, side by side.
func each[T any](all []T, do func(int, T)) {
	var group errgroup.Group
	group.SetLimit(sideBySide)
	for i, one := range all {
		group.Go(func() (err error) {
			defer func() {
				if value := recover(); value != nil {
					err = fmt.Errorf("%v\n%s", value, debug.Stack())
				}
			}()
			do(i, one)
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		panic(err) // in the caller's goroutine, where the service contains it
	}
}
