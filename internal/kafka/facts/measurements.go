package facts

import (
	"fmt"
	"time"
)

// Drill is one failover; milliseconds from just before the command, nil was not seen.
type Drill struct {
	Kind          string    `json:"kind"`
	Node          int32     `json:"node"`
	At            time.Time `json:"at,omitzero"` // when it was journalled
	NewLeader     *int32    `json:"new_leader"`
	LeaderMS      *int64    `json:"leader_ms"`
	MetadataMS    *int64    `json:"metadata_write_ms"`
	DualWriteMS   *int64    `json:"dual_write_ms"`
	UnavailableMS *int64    `json:"unavailable_ms"` // the one that a limit judges
	EpochBefore   *int32    `json:"epoch_before"`
	EpochAfter    *int32    `json:"epoch_after"`
	ZKEpochBefore *int      `json:"zk_epoch_before"`
	ZKEpochAfter  *int      `json:"zk_epoch_after"`
	Baseline      bool      `json:"baseline"` // the ZooKeeper controller's own failover, for comparison
	Passed        bool      `json:"passed"`
	Why           string    `json:"why"`
}

// Shown is the drill as people read it: what it is compared with has a kind of its own.
func (d Drill) Shown() Drill {
	if d.Baseline {
		d.Kind = "baseline"
	}
	return d
}

// Client is what our own client felt.
type Client struct {
	Sent                 uint64        `json:"sent"`
	Acked                uint64        `json:"acked"`               // by all in-sync replicas
	Failed               uint64        `json:"failed"`              // may be in the log all the same
	Lost                 uint64        `json:"lost"`                // acknowledged, and not there when it was read back
	Unchecked            uint64        `json:"unchecked,omitempty"` // acknowledged, and no longer checked: their claims did not fit in memory
	LongestStall         time.Duration `json:"longest_stall"`
	LongestMetadataStall time.Duration `json:"longest_metadata_stall"`
	Probes
}

// Probes counts the canary's checks of transactions and of a consumer group.
type Probes struct {
	Transactions  uint64 `json:"transactions,omitempty"`   // committed, and read with read_committed
	OffsetCommits uint64 `json:"offset_commits,omitempty"` // acknowledged
	// Violations are aborted records that were visible, and committed records or offsets that were missing.
	Violations uint64 `json:"violations,omitempty"`
}

// Describe is "" if nothing was probed.
func (p Probes) Describe() string {
	if p == (Probes{}) {
		return ""
	}
	return fmt.Sprintf("%d transactions, %d offset commits, %d violations", p.Transactions, p.OffsetCommits, p.Violations)
}

// And sums what two runs felt.
func (c Client) And(other Client) Client {
	return Client{Sent: c.Sent + other.Sent, Acked: c.Acked + other.Acked, Failed: c.Failed + other.Failed, Lost: c.Lost + other.Lost, Unchecked: c.Unchecked + other.Unchecked,
		Probes:       Probes{c.Transactions + other.Transactions, c.OffsetCommits + other.OffsetCommits, c.Violations + other.Violations},
		LongestStall: max(c.LongestStall, other.LongestStall), LongestMetadataStall: max(c.LongestMetadataStall, other.LongestMetadataStall)}
}

// Most is the larger of each figure, where one may be the newer look at the same.
func (c Client) Most(other Client) Client {
	return Client{Sent: max(c.Sent, other.Sent), Acked: max(c.Acked, other.Acked), Failed: max(c.Failed, other.Failed), Lost: max(c.Lost, other.Lost), Unchecked: max(c.Unchecked, other.Unchecked),
		Probes:       Probes{max(c.Transactions, other.Transactions), max(c.OffsetCommits, other.OffsetCommits), max(c.Violations, other.Violations)},
		LongestStall: max(c.LongestStall, other.LongestStall), LongestMetadataStall: max(c.LongestMetadataStall, other.LongestMetadataStall)}
}

// Wait is how long something was waited for, once that has ended.
type Wait struct {
	End  time.Time
	Took time.Duration
}

// Felt is a Client as status and evidence show it.
type Felt struct {
	Sent                   uint64  `json:"sent"`
	Acked                  uint64  `json:"acked"`
	Lost                   uint64  `json:"lost"`
	Unchecked              uint64  `json:"unchecked"`
	LongestStallMS         float64 `json:"longest_stall_ms"`
	LongestMetadataStallMS float64 `json:"longest_metadata_stall_ms"`
	Probes
}

// Shown is it for people.
func (c Client) Shown() Felt {
	return Felt{Sent: c.Sent, Acked: c.Acked, Lost: c.Lost, Unchecked: c.Unchecked, LongestStallMS: ms(c.LongestStall), LongestMetadataStallMS: ms(c.LongestMetadataStall), Probes: c.Probes}
}

func ms(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

// LongestWait compares the current wait with those that have ended since a time. Each counts in full.
func LongestWait(ended []Wait, current time.Duration, since time.Time) time.Duration {
	for _, w := range ended {
		if w.End.After(since) {
			current = max(current, w.Took)
		}
	}
	return current
}
