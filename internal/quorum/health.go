package quorum

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/gates"
)

// Reach is how far a question to a controller got.
type Reach string

// Reaches. Only the first two can be those of a node that is gone.
const (
	Silent  Reach = "silent"  // no connection: a dead machine, a cut network, or a process that has hung for long
	Refused Reach = "refused" // the machine answers that nothing listens
	Hung    Reach = "hung"    // a connection, and no answer in time
	Denied  Reach = "denied"  // it answers, but not our question: TLS, login, rights, or it is a broker
	Answers Reach = "answers"
	Unasked Reach = "unasked" // its address is not known
)

// Gone says that nothing at all answers at the port.
func (r Reach) Gone() bool { return r == Silent || r == Refused }

// Disk is what was found on a controller's machine; empty where nobody could look.
type Disk string

// Disks.
const (
	Runs   Disk = "runs"    // its process exists
	HasLog Disk = "has-log" // no process, and its metadata log is there
	NoLog  Disk = "no-log"
)

// NoID is the id of a controller that is known by its address alone.
const NoID = -1

// Controller is one as it was found.
type Controller struct {
	ID      int32  `json:"id"`
	Address string `json:"address"`
	Rack    string `json:"rack,omitempty"`
	// Voter is what is believed without a leader; a leader knows better.
	Voter bool   `json:"voter"`
	Alive bool   `json:"alive"` // it counts towards the majority
	Reach Reach  `json:"reach"`
	Disk  Disk   `json:"disk,omitempty"`
	Lag   *int64 `json:"lag"` // records behind the leader
	// Evidence is the error, or what its machine showed.
	Evidence string `json:"evidence,omitempty"`
	// Assessment and Cause are set only for a controller that does not follow a leader, and only with a migrations.yaml.
	Assessment *Assessment  `json:"assessment,omitempty"`
	Cause      *facts.Cause `json:"cause,omitempty"`
	// LogUnread says why its server log could not be read.
	LogUnread string `json:"server_log_unread,omitempty"`
	// Advertised is its address in the metadata log of a dynamic quorum. AddressProblem says why that is unusable.
	Advertised     string `json:"advertised,omitempty"`
	AddressProblem string `json:"address_problem,omitempty"`

	Answer facts.Quorum `json:"-"`
	// Former: only the cluster's memory names it, so nobody misses it unless it votes.
	Former bool `json:"-"`
}

// Name is how a sentence calls it.
func (c Controller) Name() string {
	if c.ID == NoID {
		return c.Address
	}
	return fmt.Sprint(c.ID)
}

// Observation is what was seen of a quorum over a few seconds.
type Observation struct {
	Controllers []Controller
	Moves       bool // a leader's high watermark grew
	// Before is what that leader said when its high watermark was lower; zero where it was not kept.
	Before    facts.Quorum
	Witnesses []int32 // brokers that applied new records meanwhile
	Stalled   bool    // brokers answered, and none of them did
	// Dropped is what shows on disk that the controllers which run have lost the cluster's history.
	Dropped string
	// Blockers are findings on disk for which every plan is refused.
	Blockers []Blocker
	// Brokers are the running KRaft brokers; nil if they were not checked.
	Brokers []Broker
	Kind    string // static or dynamic; empty: not known
	// CanBeDynamic: it is static, and the leader's software and metadata version allow the change.
	CanBeDynamic bool
}

// Leaders are the answers of those who say that they lead, the latest epoch first.
func (o Observation) Leaders() []Controller {
	var out []Controller
	for _, c := range o.Controllers {
		if c.Answer.IsLeader && !slices.ContainsFunc(out, func(l Controller) bool { return l.Answer.Leader == c.Answer.Leader }) {
			out = append(out, c)
		}
	}
	slices.SortStableFunc(out, func(a, b Controller) int { return cmp.Compare(b.Answer.Epoch, a.Answer.Epoch) })
	return out
}

// Verdict is a quorum's state in a word.
type Verdict string

// Verdicts.
const (
	Healthy    Verdict = "healthy"
	Degraded   Verdict = "degraded"
	Wedged     Verdict = "wedged"
	TwoLeaders Verdict = "two-leaders"
	HistoryCut Verdict = "history-cut"
	Stopped    Verdict = "majority-stopped"
	Down       Verdict = "majority-down"
	OutOfReach Verdict = "majority-silent"
	Lost       Verdict = "majority-lost"
	Unknown    Verdict = "unknown"
)

// Verdicts lists them all.
func Verdicts() []Verdict {
	return []Verdict{Healthy, Degraded, Wedged, TwoLeaders, HistoryCut, Stopped, Down, OutOfReach, Lost, Unknown}
}

// Meaning is what a verdict stands on.
func (v Verdict) Meaning() string {
	return map[Verdict]string{
		Healthy:    "There is one leader, its high watermark advances, every controller votes and follows it, and the quorum can tolerate a failure. The running KRaft brokers that can be checked follow the leader, and the voters' addresses are usable.",
		Degraded:   "The high watermark advances, but a minority of voters is missing, a controller cannot vote, the quorum cannot tolerate a failure, a running broker does not follow the leader, or a voter advertises an unusable address.",
		Wedged:     "A majority of the controllers is running, but the high watermark does not advance. Never force a recovery of this quorum.",
		TwoLeaders: "Two controllers keep reporting that they are the leader.",
		HistoryCut: "Empty or outdated controllers took over the quorum: a node's metadata log has records that theirs lack, a running broker has applied more than the leader has committed, or `quorum watch` saw the committed offset decrease. Metadata logs are compared only with a migrations.yaml, and only until the new log has 172,800 records (one day of an idle quorum).",
		Stopped:    "Too few controllers are running, but enough metadata logs were found on their hosts. Full disks are a typical cause.",
		Down:       "Too many controllers refuse connections, and their disks could not be inspected.",
		OutOfReach: "Too many controllers are unreachable. Their hosts are down, or the network is partitioned.",
		Lost:       "The hosts were reached, and too many metadata logs are missing.",
		Unknown:    "Authentication failed, no controller is reachable, or brokers receive metadata from a quorum that migrator cannot reach.",
	}[v]
}

// Commits says that the quorum does its work.
func (v Verdict) Commits() bool { return v == Healthy || v == Degraded }

// Summary is the part of a Health that changes only when something happens.
type Summary struct {
	Verdict  Verdict `json:"verdict"`
	Headline string  `json:"headline"`
	// Lead and Detail are the first sentence of the headline, and the rest.
	Lead, Detail string   `json:"-"`
	Alive        int      `json:"alive"`
	Needed       int      `json:"needed"`
	Configured   int      `json:"configured"`
	Headroom     int      `json:"headroom"`           // how many more may fail
	Recovery     Outcome  `json:"recovery,omitempty"` // if those that are gone stay so
	Weak         []string `json:"weak"`
}

// Counts is alive, needed and configured in words.
func (s Summary) Counts() string {
	return fmt.Sprintf("%d alive / %d needed / %d configured, headroom %d", s.Alive, s.Needed, s.Configured, s.Headroom)
}

// Leader is the controller that leads, by its own word.
type Leader struct {
	ID            int32 `json:"id"`
	Epoch         int32 `json:"epoch"`
	HighWatermark int64 `json:"high_watermark"`
	Moves         bool  `json:"moves"`
}

// Health is a verdict with its evidence.
type Health struct {
	Summary
	Kind         string       `json:"kind,omitempty"`
	CanBeDynamic bool         `json:"can_be_dynamic"`
	Leader       *Leader      `json:"leader"`
	Controllers  []Controller `json:"controllers"`
	Blockers     []string     `json:"blockers,omitempty"`
	Brokers      []Broker     `json:"brokers,omitempty"`
	// Witnesses are brokers that receive new metadata although no single working leader was found.
	Witnesses []int32 `json:"witnesses,omitempty"`

	blockers []Blocker
}

// Judge tells the cases apart. A majority counts as lost only where its logs were looked for and are gone.
func Judge(o Observation) Health {
	h := Health{Kind: o.Kind, CanBeDynamic: o.CanBeDynamic, Controllers: slices.Clone(o.Controllers), Blockers: BlockerTexts(o.Blockers), blockers: o.Blockers, Brokers: o.Brokers, Witnesses: o.Witnesses}
	for i, c := range h.Controllers {
		h.Controllers[i].Alive = c.Voter && c.Reach == Answers
	}
	leaders := o.Leaders()
	if len(leaders) > 0 {
		h.hear(leaders[0].Answer, o)
	}
	h.Controllers = slices.DeleteFunc(h.Controllers, func(c Controller) bool {
		rival := c.Answer.IsLeader && c.ID != h.Leader.ID
		return c.Former && !c.Voter && !rival
	})
	h.Configured, h.Alive = len(h.voters(anyone)), len(h.voters(func(c Controller) bool { return c.Alive }))
	h.Needed = Majority(h.Configured)
	h.Headroom, h.Weak = h.Alive-h.Needed, h.Layout().Weak()
	switch {
	case len(leaders) > 1:
		h.Conclude(TwoLeaders, fmt.Sprintf("Controllers %s each claim to be the leader: two metadata histories are being written.", names(leaders)))
	case o.Dropped != "":
		h = h.Cut(o.Dropped)
	case len(leaders) == 1 && o.Moves:
		h.working()
	case len(o.Witnesses) > 0:
		h.Conclude(Unknown, fmt.Sprintf("No working leader is reachable from this host, but broker %d still receives new metadata, so the quorum is committing.", o.Witnesses[0]))
	default:
		h.standing(o.Stalled)
	}
	return h
}

// Cut is the health of a quorum that has dropped its history, however well it works.
func (h Health) Cut(evidence string) Health {
	h.Conclude(HistoryCut, "The running controllers are missing committed metadata records, possibly every topic: "+evidence+".")
	return h
}

// hear takes the voters from the leader.
func (h *Health) hear(q facts.Quorum, o Observation) {
	h.Leader = &Leader{q.Leader, q.Epoch, q.HighWatermark, o.Moves}
	if len(q.Voters) == 0 { // which no Kafka says, and which must not read as a quorum of none
		return
	}
	for i := range h.Controllers {
		h.Controllers[i].Voter, h.Controllers[i].Alive = false, false
	}
	for _, r := range q.Voters {
		i := slices.IndexFunc(h.Controllers, func(c Controller) bool { return c.ID == r.ID })
		if i < 0 {
			i, h.Controllers = len(h.Controllers), append(h.Controllers, Controller{ID: r.ID, Reach: Unasked})
		}
		c := &h.Controllers[i]
		// One that we cannot ask counts while it fetches: the cut may be on our side.
		fetched := slices.ContainsFunc(o.Before.Voters, func(was facts.Replica) bool { return was.ID == r.ID && r.LastFetch.After(was.LastFetch) })
		c.Voter, c.Alive = true, gates.HealthyVoter(facts.LeaderView{ID: q.Leader, Quorum: q}, r) && (c.Reach == Answers || fetched)
		if r.LogEndOffset > 0 {
			c.Lag = new(max(0, q.HighWatermark-r.LogEndOffset))
		}
	}
}

func (h *Health) working() {
	verdict, lead := Degraded, "The quorum works"
	var detail []string
	switch missing, outside, straying, misadvertised := h.voters(absent), h.outsiders(), Straying(h.Brokers), h.misadvertised(); {
	case len(straying) > 0:
		lead = "The quorum commits, but " + describeBrokers(straying) + "."
		detail = append(detail, "Partitions may have no leader.")
		if len(missing) > 0 {
			detail = append(detail, "It works without "+called(missing)+".")
		}
	case len(missing) > 0:
		lead += " without " + called(missing) + "."
	case len(outside) > 0:
		lead += ", but " + called(outside) + " cannot vote."
	case len(misadvertised) > 0:
		c := misadvertised[0]
		lead += fmt.Sprintf(", but controller %s advertises %s, which %s.", c.Name(), c.Advertised, c.AddressProblem)
		detail = append(detail, "Brokers may lose contact with the quorum while it leads.")
	case h.Headroom == 0:
		lead += ", but has no voter to spare."
	default:
		verdict, lead = Healthy, "The quorum works, and every voter follows."
	}
	if h.Headroom <= 0 {
		detail = append(detail, "The next controller failure or restart will stop it.")
	}
	h.Conclude(verdict, lead, detail...)
}

// standing judges a quorum that commits nothing.
func (h *Health) standing(stalled bool) {
	const cost = "Producers and consumers keep working with the current partition leaders, but leader elections and metadata changes have stopped."
	lost := h.voters(gone)
	unproven := h.voters(func(c Controller) bool { return gone(c) && c.Disk != HasLog })
	burnt := h.voters(func(c Controller) bool { return gone(c) && c.Disk == NoLog })
	denied := h.voters(func(c Controller) bool { return c.Reach == Denied })
	stops := func(some []Controller) bool { return Losing(len(some), h.Configured) != GoesOn }
	switch {
	case len(denied) > 0 && !stops(lost):
		h.Conclude(Unknown, fmt.Sprintf("The state of the quorum is unknown: %s rejected the DescribeQuorum request.", called(denied)))
	case !stops(lost):
		h.Conclude(Wedged, "A majority of the controllers is running, but no metadata is being committed.", cost)
	case !stops(unproven):
		h.Conclude(Stopped, "The quorum is stalled because controllers are not running.", "Enough metadata logs are intact: nothing is lost.", cost)
	case stops(burnt):
		h.Conclude(Lost, fmt.Sprintf("The majority is lost: no usable metadata log is left on %s.", called(burnt)), cost)
	case !stalled && len(h.voters(func(c Controller) bool { return !gone(c) || c.Disk != "" })) == 0:
		h.Conclude(Unknown, "No controller is reachable from this host.", "Either all are down, the addresses are wrong, or this host has a network problem.")
	case slices.ContainsFunc(unproven, func(c Controller) bool { return c.Reach == Silent }):
		h.Conclude(OutOfReach, fmt.Sprintf("A majority is unreachable: there is no response from %s.", called(lost)), "A failed host, a network partition and a hung process cannot be told apart from here.", cost)
	default:
		h.Conclude(Down, fmt.Sprintf("The majority is down: nothing listens on %s.", called(lost)), "Their metadata logs could not be verified.", cost)
	}
	if stops(unproven) && h.Verdict != Unknown {
		h.Recovery = Losing(len(unproven), h.Configured)
	}
}

func anyone(Controller) bool   { return true }
func absent(c Controller) bool { return !c.Alive }
func gone(c Controller) bool   { return c.Reach.Gone() && c.Disk != Runs }

func (h Health) voters(so func(Controller) bool) []Controller {
	return slices.DeleteFunc(slices.Clone(h.Controllers), func(c Controller) bool { return !c.Voter || !so(c) })
}

func (h Health) misadvertised() []Controller {
	return h.voters(func(c Controller) bool { return c.AddressProblem != "" })
}

// outsiders were named as controllers and are no voters. One without an id may be a voter under another name.
func (h Health) outsiders() []Controller {
	return slices.DeleteFunc(slices.Clone(h.Controllers), func(c Controller) bool { return c.ID == NoID || slices.Contains(h.VoterIDs(), c.ID) })
}

// IsAlive says that a controller counts towards the majority.
func (h Health) IsAlive(id int32) bool {
	return slices.ContainsFunc(h.Controllers, func(c Controller) bool { return c.ID == id && c.Alive })
}

// VoterIDs are those of the voters.
func (h Health) VoterIDs() []int32 {
	var ids []int32
	for _, c := range h.voters(anyone) {
		ids = append(ids, c.ID)
	}
	return ids
}

// Layout is that of the voters.
func (h Health) Layout() Layout {
	var nodes []cluster.Node
	for _, c := range h.voters(anyone) {
		nodes = append(nodes, cluster.Node{ID: c.ID, Role: cluster.Controller, Rack: c.Rack, Host: c.Address[:max(0, strings.LastIndex(c.Address, ":"))]})
	}
	return LayoutOf(nodes)
}

func names(some []Controller) string {
	var out []string
	for _, c := range some {
		out = append(out, c.Name())
	}
	return strings.Join(out, ", ")
}

func called(some []Controller) string {
	if len(some) == 1 {
		return "controller " + names(some)
	}
	return "controllers " + names(some)
}

// Conclude sets the verdict and its sentences.
func (s *Summary) Conclude(v Verdict, lead string, detail ...string) {
	s.Verdict, s.Lead, s.Detail = v, lead, strings.Join(detail, " ")
	s.Headline = strings.TrimSpace(s.Lead + " " + s.Detail)
}
