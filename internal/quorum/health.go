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

// Reach is the reachability of a controller.
type Reach string

// Reach values. Only Silent and Refused are consistent with a node that is down.
const (
	Silent  Reach = "silent"  // no connection: a dead host, a network partition, or a long-hung process
	Refused Reach = "refused" // the host refuses the connection
	Hung    Reach = "hung"    // connected, but the request timed out
	Denied  Reach = "denied"  // the request failed: TLS, authentication, authorization, or a broker's listener
	Answers Reach = "answers"
	Unasked Reach = "unasked" // its address is not known
)

// Gone reports whether no connection to the port could be established.
func (r Reach) Gone() bool { return r == Silent || r == Refused }

// Disk is the state found on a controller's host. It is empty if the host could not be inspected.
type Disk string

// Disk values.
const (
	Runs   Disk = "runs"    // the process is running
	HasLog Disk = "has-log" // the process is stopped, and the metadata log is present
	NoLog  Disk = "no-log"
)

// NoID is the ID of a controller that is known only by its address.
const NoID = -1

// Controller is the observed state of one controller.
type Controller struct {
	ID      int32  `json:"id"`
	Address string `json:"address"`
	Rack    string `json:"rack,omitempty"`
	// Voter is an assumption until a leader reports the actual voter set.
	Voter bool   `json:"voter"`
	Alive bool   `json:"alive"` // counts toward the majority
	Reach Reach  `json:"reach"`
	Disk  Disk   `json:"disk,omitempty"`
	Lag   *int64 `json:"lag"` // metadata records behind the leader
	// Evidence is the request error, or the finding from the controller's host.
	Evidence string `json:"evidence,omitempty"`
	// Assessment and Cause are set only for a controller that does not follow a leader, and only with a migrations.yaml.
	Assessment *Assessment  `json:"assessment,omitempty"`
	Cause      *facts.Cause `json:"cause,omitempty"`
	// StartHazard explains why a start could finalize a migration, although the Assessment allows it.
	StartHazard string `json:"-"`
	// NoIdleRecords is set if the controller's quorum looks stalled whenever it is idle.
	NoIdleRecords bool `json:"-"`
	// LogUnread is the reason why the server log could not be read.
	LogUnread string `json:"server_log_unread,omitempty"`
	// Advertised is the controller's address in the metadata log of a dynamic quorum.
	// AddressProblem explains why that address is unusable.
	Advertised     string `json:"advertised,omitempty"`
	AddressProblem string `json:"address_problem,omitempty"`
	// Leads is Answer.IsLeader, for a reader of the JSON.
	Leads bool `json:"leads,omitempty"`
	// Planned is set if a migration has stopped the controller, or has not set it up yet.
	Planned bool `json:"planned,omitempty"`

	Answer facts.Quorum `json:"-"`
	// Former marks a controller that was discovered from the cluster rather than configured. It is
	// reported as missing only if it is a voter.
	Former bool `json:"-"`
}

// Name returns the controller's ID for messages, or its address if the ID is unknown.
func (c Controller) Name() string {
	if c.ID == NoID {
		return c.Address
	}
	return fmt.Sprint(c.ID)
}

// Observation is the state of a quorum, sampled over a few seconds.
type Observation struct {
	Controllers []Controller
	Moves       bool // a leader's high watermark advanced
	// Before is that leader's response from before its high watermark advanced. It is zero if none
	// was recorded.
	Before    facts.Quorum
	Witnesses []int32 // brokers that applied new metadata records during the observation
	Stalled   bool    // brokers responded, but none applied new metadata records
	// Dropped is the evidence that the running controllers have lost the cluster's metadata
	// history.
	Dropped string
	// Blockers are findings on disk for which every plan is refused.
	Blockers []Blocker
	// Brokers are the running KRaft brokers; nil if they were not checked.
	Brokers []Broker
	Kind    string // static or dynamic; empty if unknown
	// CanBeDynamic is set if the quorum is static and its Kafka version and metadata version allow
	// conversion to a dynamic quorum.
	CanBeDynamic bool
	Unused       bool // see Unused
}

// Leaders returns the controllers that claim to be the leader, highest epoch first.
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

// Verdict classifies the state of a quorum.
type Verdict string

// Verdict values. See Meaning for their definitions.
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

// Verdicts returns all verdicts.
func Verdicts() []Verdict {
	return []Verdict{Healthy, Degraded, Wedged, TwoLeaders, HistoryCut, Stopped, Down, OutOfReach, Lost, Unknown}
}

// Meaning describes the conditions that lead to the verdict.
func (v Verdict) Meaning() string {
	return map[Verdict]string{
		Healthy:    "There is one leader, its high watermark advances, every controller votes and follows it, and the quorum can tolerate a failure. The running KRaft brokers that can be checked follow the leader, and the voters' addresses are usable.",
		Degraded:   "The high watermark advances, but a minority of voters is missing, a controller cannot vote, the quorum cannot tolerate a failure, a running broker does not follow the leader, or a voter advertises an unusable address.",
		Wedged:     "A majority of the controllers is running, but the high watermark does not advance. Never force a recovery of this quorum.",
		TwoLeaders: "Two controllers keep reporting that they are the leader.",
		HistoryCut: "Empty or outdated controllers formed the quorum: a node's metadata log has records that theirs lack, a running broker has applied more than the leader has committed, or `quorum watch` saw the committed offset decrease. Metadata logs are compared only with a migrations.yaml, and only until the new log has 172,800 records (one day of an idle quorum).",
		Stopped:    "Too few controllers are running, but enough metadata logs were found on their hosts. Full disks are a typical cause.",
		Down:       "Too many controllers refuse connections, and their disks could not be inspected.",
		OutOfReach: "Too many controllers are unreachable. Their hosts are down, or the network is partitioned.",
		Lost:       "The hosts were reached, and too many metadata logs are missing.",
		Unknown:    "Authentication failed, no controller is reachable, or brokers receive metadata from a quorum that migrator cannot reach.",
	}[v]
}

// Commits reports whether the verdict indicates a working quorum.
func (v Verdict) Commits() bool { return v == Healthy || v == Degraded }

// Summary is the part of Health that is stable between polls unless the quorum's state changes.
type Summary struct {
	Verdict  Verdict `json:"verdict"`
	Headline string  `json:"headline"`
	// Lead and Detail are the first sentence of the headline, and the rest.
	Lead, Detail string   `json:"-"`
	Alive        int      `json:"alive"`
	Needed       int      `json:"needed"`
	Configured   int      `json:"configured"`
	Headroom     int      `json:"headroom"`           // how many more voters can fail
	Recovery     Outcome  `json:"recovery,omitempty"` // the outcome if the missing voters never return
	Weak         []string `json:"weak"`
}

// Counts formats the voter counts and the headroom.
func (s Summary) Counts() string {
	return fmt.Sprintf("%d alive / %d needed / %d configured, headroom %d", s.Alive, s.Needed, s.Configured, s.Headroom)
}

// Leader is the state that the active controller reports about itself.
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
	// Superseded is set if a ZooKeeper-mode broker has taken over from this quorum.
	Superseded bool `json:"superseded,omitempty"`
	// ByService is set if the service ran the check.
	ByService bool `json:"by_service,omitempty"`

	blockers []Blocker
}

// Judge derives the quorum's health from an observation. A majority counts as lost only if its
// hosts were inspected and their metadata logs are missing.
func Judge(o Observation) Health {
	h := Health{Kind: o.Kind, CanBeDynamic: o.CanBeDynamic, Controllers: slices.Clone(o.Controllers), Blockers: BlockerTexts(o.Blockers), blockers: o.Blockers, Brokers: o.Brokers, Witnesses: o.Witnesses}
	for i, c := range h.Controllers {
		h.Controllers[i].Alive, h.Controllers[i].Leads = c.Voter && c.Reach == Answers, c.Answer.IsLeader
	}
	leaders := o.Leaders()
	if len(leaders) > 0 {
		h.applyLeaderView(leaders[0].Answer, o)
	}
	h.Controllers = slices.DeleteFunc(h.Controllers, func(c Controller) bool {
		rival := c.Answer.IsLeader && c.ID != h.Leader.ID
		return c.Former && !c.Voter && !rival
	})
	h.Configured, h.Alive = len(h.voters(matchAll)), len(h.voters(func(c Controller) bool { return c.Alive }))
	h.Needed = Majority(h.Configured)
	h.Headroom, h.Weak = h.Alive-h.Needed, h.Layout().Weak()
	switch {
	case len(leaders) > 1:
		h.Conclude(TwoLeaders, fmt.Sprintf("Controllers %s each claim to be the leader: two metadata histories are being written.", joinNames(leaders)))
	case o.Dropped != "":
		h = h.Cut(o.Dropped)
	case len(leaders) == 1 && o.Moves:
		h.classifyWorking()
	case len(o.Witnesses) > 0:
		h.Conclude(Unknown, fmt.Sprintf("No working leader is reachable from this host, but broker %d still receives new metadata, so the quorum is committing.", o.Witnesses[0]))
	default:
		h.classifyStalled(o.Stalled, o.describeImpact())
	}
	return h
}

// Cut returns h with the verdict HistoryCut, which applies even if the quorum otherwise works.
func (h Health) Cut(evidence string) Health {
	h.Conclude(HistoryCut, "The running controllers are missing committed metadata records, possibly every topic: "+evidence+".")
	return h
}

// applyLeaderView updates the voters and their liveness from the leader's response.
func (h *Health) applyLeaderView(q facts.Quorum, o Observation) {
	h.Leader = &Leader{q.Leader, q.Epoch, q.HighWatermark, o.Moves}
	if len(q.Voters) == 0 { // Kafka never reports this; do not treat it as an empty quorum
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
		// An unreachable voter counts as alive while it fetches from the leader, because the
		// network problem may be local to this host.
		fetched := slices.ContainsFunc(o.Before.Voters, func(previous facts.Replica) bool { return previous.ID == r.ID && r.LastFetch.After(previous.LastFetch) })
		c.Voter, c.Alive = true, gates.HealthyVoter(facts.LeaderView{ID: q.Leader, Quorum: q}, r) && (c.Reach == Answers || fetched)
		if r.LogEndOffset > 0 {
			c.Lag = new(max(0, q.HighWatermark-r.LogEndOffset))
		}
	}
}

func (h *Health) classifyWorking() {
	verdict, lead := Degraded, "The quorum works"
	var detail []string
	switch missing, outside, straying, misadvertised := h.voters(isAbsent), h.nonVoters(), Straying(h.Brokers), h.misadvertised(); {
	case len(straying) > 0:
		lead = "The quorum commits, but " + describeBrokers(straying) + "."
		detail = append(detail, "Partitions may have no leader.")
		if len(missing) > 0 {
			detail = append(detail, "It works without "+formatControllers(missing)+".")
		}
	case len(missing) > 0:
		lead += " without " + formatControllers(missing) + "."
	case len(outside) > 0:
		lead += ", but " + formatControllers(outside) + " cannot vote."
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

// classifyStalled sets the verdict for a quorum that is not committing.
func (h *Health) classifyStalled(brokersStalled bool, impact string) {
	lost := h.voters(isGone)
	unproven := h.voters(func(c Controller) bool { return isGone(c) && c.Disk != HasLog })
	withoutLog := h.voters(func(c Controller) bool { return isGone(c) && c.Disk == NoLog })
	denied := h.voters(func(c Controller) bool { return c.Reach == Denied })
	losesMajority := func(controllers []Controller) bool { return Losing(len(controllers), h.Configured) != GoesOn }
	switch {
	case len(denied) > 0 && !losesMajority(lost):
		h.Conclude(Unknown, fmt.Sprintf("The state of the quorum is unknown: the DescribeQuorum request to %s failed.", formatControllers(denied)))
	case !losesMajority(lost):
		h.Conclude(Wedged, "A majority of the controllers is running, but no metadata is being committed.", impact)
	case !losesMajority(unproven):
		h.Conclude(Stopped, "The quorum is stalled because controllers are not running.", "Enough metadata logs are intact: nothing is lost.", impact)
	case losesMajority(withoutLog):
		h.Conclude(Lost, fmt.Sprintf("The majority is lost: no usable metadata log is left on %s.", formatControllers(withoutLog)), impact)
	case !brokersStalled && len(h.voters(func(c Controller) bool { return !isGone(c) || c.Disk != "" })) == 0:
		h.Conclude(Unknown, "No controller is reachable from this host.", "Either all are down, the addresses are wrong, or this host has a network problem.")
	case slices.ContainsFunc(unproven, func(c Controller) bool { return c.Reach == Silent }):
		h.Conclude(OutOfReach, fmt.Sprintf("A majority is unreachable: there is no response from %s.", formatControllers(lost)), "A failed host, a network partition and a hung process cannot be told apart from here.", impact)
	default:
		h.Conclude(Down, fmt.Sprintf("The majority is down: nothing listens on %s.", formatControllers(lost)), "Their metadata logs could not be verified.", impact)
	}
	if losesMajority(unproven) && h.Verdict != Unknown {
		h.Recovery = Losing(len(unproven), h.Configured)
	}
}

func matchAll(Controller) bool   { return true }
func isAbsent(c Controller) bool { return !c.Alive }
func isGone(c Controller) bool   { return c.Reach.Gone() && c.Disk != Runs }

func (h Health) voters(match func(Controller) bool) []Controller {
	return slices.DeleteFunc(slices.Clone(h.Controllers), func(c Controller) bool { return !c.Voter || !match(c) })
}

func (h Health) misadvertised() []Controller {
	return h.voters(func(c Controller) bool { return c.AddressProblem != "" })
}

// nonVoters returns the listed controllers that are not voters. It skips those without an ID, which
// may be voters under another address.
func (h Health) nonVoters() []Controller {
	return slices.DeleteFunc(slices.Clone(h.Controllers), func(c Controller) bool { return c.ID == NoID || slices.Contains(h.VoterIDs(), c.ID) })
}

// IsAlive reports whether a controller counts toward the majority.
func (h Health) IsAlive(id int32) bool {
	return slices.ContainsFunc(h.Controllers, func(c Controller) bool { return c.ID == id && c.Alive })
}

// VoterIDs returns the IDs of the voters.
func (h Health) VoterIDs() []int32 {
	var ids []int32
	for _, c := range h.voters(matchAll) {
		ids = append(ids, c.ID)
	}
	return ids
}

// Layout groups the voters by failure domain.
func (h Health) Layout() Layout {
	var nodes []cluster.Node
	for _, c := range h.voters(matchAll) {
		nodes = append(nodes, cluster.Node{ID: c.ID, Role: cluster.Controller, Rack: c.Rack, Host: c.Address[:max(0, strings.LastIndex(c.Address, ":"))]})
	}
	return LayoutOf(nodes)
}

func joinNames(controllers []Controller) string {
	var out []string
	for _, c := range controllers {
		out = append(out, c.Name())
	}
	return strings.Join(out, ", ")
}

func formatControllers(controllers []Controller) string {
	if len(controllers) == 1 {
		return "controller " + joinNames(controllers)
	}
	return "controllers " + joinNames(controllers)
}

// Conclude sets the verdict and the headline.
func (s *Summary) Conclude(v Verdict, lead string, detail ...string) {
	s.Verdict, s.Lead, s.Detail = v, lead, strings.Join(detail, " ")
	s.Headline = strings.TrimSpace(s.Lead + " " + s.Detail)
}
