// Package quorumread observes a controller quorum. It queries each controller directly, checks
// whether brokers receive metadata, and reads metadata directories. It is read-only.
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
	// requestTimeout applies separately to a connection probe and to the requests to a node.
	requestTimeout = 2 * time.Second
	// sampleInterval allows an idle leader to write a record and each voter to fetch. Both happen
	// every half second.
	sampleInterval = 800 * time.Millisecond
	// maxWitnesses is the maximum number of brokers queried for a verdict.
	maxWitnesses = 8
	// maxConcurrency limits how many nodes are read at once.
	maxConcurrency = 32
	// firstDynamicLevel is the feature level of metadata.version 3.9-IV0.
	firstDynamicLevel = 21
)

// Reader observes one quorum. It is not safe for concurrent use.
type Reader struct {
	// Phase is that of the cluster's migration, if the caller knows it.
	Phase cluster.Phase

	cluster   config.Migration
	known     []quorum.Controller
	hostCache hostCache

	forkCheck forkCheck

	straying    []quorum.Broker     // brokers that did not follow the leader at the last check
	unreachable map[int32]time.Time // when each broker's host was last unreachable
}

func newReader(m config.Migration) *Reader {
	return &Reader{cluster: m, unreachable: map[int32]time.Time{}}
}

// New returns a Reader for a cluster defined in migrations.yaml.
func New(m config.Migration) *Reader {
	r := newReader(m)
	for _, n := range m.Inventory().Controllers {
		r.known = append(r.known, quorum.Controller{ID: n.ID, Address: configgen.HostPort(n), Rack: n.Rack, Voter: true})
	}
	return r
}

// ByAddress returns a Reader for controllers given as host:port or id@host:port. m has no nodes,
// only credentials and broker addresses.
func ByAddress(m config.Migration, controllers []string) (*Reader, error) {
	r := newReader(m)
	for _, spec := range controllers {
		c := quorum.Controller{ID: quorum.NoID, Address: strings.TrimSpace(spec), Voter: true}
		if id, address, has := strings.Cut(c.Address, "@"); has {
			n, err := strconv.ParseUint(id, 10, 31)
			if err != nil {
				return nil, fmt.Errorf("%q: the part before @ must be a node ID, as in 1@c1:9093", spec)
			}
			c.ID, c.Address = int32(n), address
		}
		if _, address, has := strings.Cut(c.Address, "://"); has { // the format of the listeners config
			c.Address = address
		}
		if c.Address == "" || r.findByAddress(c.Address) != nil { // a duplicate would be counted twice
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

// CheckAddress returns an error unless address has the form host:port.
func CheckAddress(address string) error {
	host, text, _ := net.SplitHostPort(address) // both are empty after an error
	port, err := strconv.ParseUint(text, 10, 16)
	if err != nil || port == 0 || !config.ValidHost(host) {
		return fmt.Errorf("%q is not host:port, such as c1:9093", address)
	}
	return nil
}

func (r *Reader) findByAddress(address string) *quorum.Controller {
	if i := slices.IndexFunc(r.known, func(c quorum.Controller) bool { return strings.EqualFold(c.Address, address) }); i >= 0 {
		return &r.known[i]
	}
	return nil
}

// Observe polls the controllers until a single leader's high watermark advances or the timeout
// expires. It returns early if too many voters refuse connections.
func (r *Reader) Observe(ctx context.Context, timeout time.Duration) (quorum.Observation, error) {
	if len(r.cluster.Nodes) == 0 {
		r.discover(ctx)
	}
	begun := time.Now()
	var last quorum.Observation
	var applied map[int32]int64
	for round := range sleep.Poll(ctx, sampleInterval) {
		o := r.sample(ctx)
		if round == 0 { // progress shows only between two samples
			last = o
			continue
		}
		leaders := o.Leaders()
		for _, previous := range last.Leaders() {
			if len(leaders) > 0 && hasAdvanced(previous.Answer, leaders[0].Answer) {
				o.Moves, o.Before = true, previous.Answer
			}
		}
		if o.Moves && len(leaders) == 1 {
			r.rememberVoters(quorum.Judge(o).VoterIDs())
			return o, nil
		}
		refusing := slices.DeleteFunc(slices.Clone(o.Controllers), func(c quorum.Controller) bool { return !c.Voter || c.Reach != quorum.Refused })
		majorityDown := len(leaders) == 0 && round > 2 && quorum.Losing(len(refusing), quorum.Judge(o).Configured) != quorum.GoesOn
		// A newly elected leader needs a second sample to show whether it commits.
		elected := len(leaders) > 0 && len(last.Leaders()) == 0
		if majorityDown || time.Since(begun) >= timeout && !elected {
			o.Witnesses, o.Stalled = r.findWitnesses(ctx, applied)
			return o, ctx.Err()
		}
		if last = o; applied == nil {
			applied = r.appliedOffsets(ctx, maxWitnesses)
		}
	}
	return quorum.Observation{}, ctx.Err()
}

func hasAdvanced(before, now facts.Quorum) bool {
	return before.Leader == now.Leader && before.Epoch == now.Epoch && before.HasHighWatermark && now.HighWatermark > before.HighWatermark
}

// rememberVoters caches the voter set for use when there is no leader. It does nothing if any
// controller's ID is unknown.
func (r *Reader) rememberVoters(voters []int32) {
	if slices.ContainsFunc(r.known, func(c quorum.Controller) bool { return c.ID == quorum.NoID }) {
		return
	}
	for i, c := range r.known {
		first := slices.IndexFunc(r.known, func(other quorum.Controller) bool { return other.ID == c.ID })
		r.known[i].Voter = slices.Contains(voters, c.ID) && i == first
	}
}

// discover learns IDs and additional controllers from the first controller that reports its peers.
func (r *Reader) discover(ctx context.Context) {
	found := make([]map[int32]string, len(r.known))
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	forEachParallel(r.known, func(i int, c quorum.Controller) {
		if client, err := connect.Controller(r.cluster.Quorum, c.Address); err == nil {
			defer client.Close()
			if found[i], err = client.Peers(ctx); err == nil && len(found[i]) > 0 {
				cancel()
			}
		}
	})
	peers := map[int32]string{}
	for _, subset := range found {
		maps.Copy(peers, subset)
	}
	for _, id := range slices.Sorted(maps.Keys(peers)) {
		if c := r.findByAddress(peers[id]); c != nil && c.ID == quorum.NoID {
			c.ID = id
		}
	}
	// A list of fewer than three addresses is probably a subset of the voters.
	subset := len(r.known) < 3 && !slices.ContainsFunc(r.known, func(c quorum.Controller) bool { return c.ID == quorum.NoID })
	for _, id := range slices.Sorted(maps.Keys(peers)) {
		err := CheckAddress(peers[id])
		if err == nil && len(r.known) < quorum.MaxVoters && r.findByAddress(peers[id]) == nil && !slices.ContainsFunc(r.known, func(c quorum.Controller) bool { return c.ID == id }) {
			r.known = append(r.known, quorum.Controller{ID: id, Address: peers[id], Voter: subset, Former: true})
		}
	}
}

// sample queries every controller once.
func (r *Reader) sample(ctx context.Context) quorum.Observation {
	o := quorum.Observation{Controllers: slices.Clone(r.known)}
	apis := make([]kafkaread.API, len(r.known))
	forEachParallel(r.known, func(i int, _ quorum.Controller) { apis[i] = r.queryController(ctx, &o.Controllers[i]) })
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

// Dial checks whether a port accepts connections. It returns Hung for an open port, because it
// sends no request.
func Dial(ctx context.Context, address string) (quorum.Reach, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	switch open, err := connect.Listens(ctx, address); {
	case open:
		return quorum.Hung, nil
	case err != nil:
		return quorum.Silent, err
	}
	return quorum.Refused, nil
}

func (r *Reader) queryController(ctx context.Context, c *quorum.Controller) (api kafkaread.API) {
	timeoutCtx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	client, err := connect.Controller(r.cluster.Quorum, c.Address)
	if err == nil {
		defer client.Close()
		api, err = client.API(timeoutCtx)
	}
	if api.Broker { // a broker would forward the request and appear to be a second leader
		err = errors.New("this is a broker's listener: specify the controller listener")
	}
	var answer facts.Quorum
	if err == nil {
		answer, err = client.Quorum(timeoutCtx)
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
	timedOut := timeoutCtx.Err() != nil || errors.Is(err, context.DeadlineExceeded) || errors.Is(err, os.ErrDeadlineExceeded)
	var dialErr error
	switch c.Reach, dialErr = Dial(ctx, c.Address); {
	case dialErr != nil:
		c.Evidence = sanitize.Line(dialErr.Error())
	case c.Reach == quorum.Hung && !timedOut:
		c.Reach, c.Evidence = quorum.Denied, sanitize.Line(secrets.Redact(err.Error()))
	}
	return api
}

// findWitnesses returns the brokers that have applied metadata since an earlier sample. stalled is
// true if some brokers responded but none advanced.
func (r *Reader) findWitnesses(ctx context.Context, before map[int32]int64) (ids []int32, stalled bool) {
	if before == nil { // unresponsive ports used up the timeout in the first round
		if before = r.appliedOffsets(ctx, maxWitnesses); len(before) > 0 {
			_ = sleep.For(ctx, 2*sampleInterval) // Observe checks ctx
		}
	}
	if len(before) == 0 {
		return nil, false
	}
	for id, offset := range r.appliedOffsets(ctx, maxWitnesses) {
		previous, sampled := before[id]
		if stalled = stalled || sampled; sampled && offset > previous {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	return ids, stalled && len(ids) == 0
}

// appliedOffsets returns the applied metadata offsets of up to limit KRaft brokers, sampled evenly
// across the cluster. A broker that does not respond proves nothing and is omitted.
func (r *Reader) appliedOffsets(ctx context.Context, limit int) map[int32]int64 {
	out := map[int32]int64{}
	brokers, err := connect.Brokers(r.cluster.Kafka)
	if err != nil {
		return out
	}
	defer brokers.Close()
	timeoutCtx, cancel := context.WithTimeout(ctx, 3*requestTimeout)
	defer cancel()
	metadata, err := brokers.Unfenced(timeoutCtx)
	if err != nil {
		return out
	}
	slices.SortFunc(metadata.Brokers, func(a, b facts.MetadataBroker) int { return cmp.Compare(a.ID, b.ID) })
	var selected []facts.MetadataBroker
	for i := 0; i < len(metadata.Brokers); i += len(metadata.Brokers)/limit + 1 {
		selected = append(selected, metadata.Brokers[i])
	}
	out, _ = askApplied(ctx, brokers, selected)
	return out
}

// forEachParallel calls do for all items concurrently and waits for the calls to finish.
func forEachParallel[T any](items []T, do func(int, T)) {
	var group errgroup.Group
	group.SetLimit(maxConcurrency)
	for i, item := range items {
		group.Go(func() (err error) {
			defer func() {
				if value := recover(); value != nil {
					err = fmt.Errorf("%v\n%s", value, debug.Stack())
				}
			}()
			do(i, item)
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		panic(err) // panic in the caller's goroutine, where the service recovers
	}
}
