package planner

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/record"
)

// maxPeers are compared. A config in which they differ cannot be derived from any of them.
const maxPeers = 3

// peer is a broker whose earlier files are in the journal.
type peer struct {
	config.Node
	original, migrating []byte
}

// deriveFiles returns the broker's file for the current phase, and records those that a revert needs.
func (b *memberBuilder) deriveFiles(found facts.File) (file []byte, notes []string, err error) {
	n, peers := b.node, b.peers()
	renderer := b.renderer(peers)
	files := map[cluster.Mode][]byte{cluster.ZK: b.recorded(b.state.Nodes[n.ID].Original, cluster.ZK), cluster.ZKMigrating: b.recorded(b.state.Nodes[n.ID].Migrating, cluster.ZKMigrating)}
	if found.Exists {
		mode, err := configgen.Mode(found.Content, n.Role)
		if err != nil {
			return nil, nil, fmt.Errorf("%s of broker %d: %w", n.Properties, n.ID, err)
		}
		if files[mode] = found.Content; mode == cluster.ZK {
			files[cluster.ZKMigrating] = nil
		}
	}
	if files[cluster.ZK] == nil && files[cluster.ZKMigrating] == nil {
		var note string
		if files[cluster.ZK], note, err = b.fromPeers(renderer, peers, found); err != nil {
			return nil, nil, fmt.Errorf("the ZooKeeper-mode file of broker %d cannot be derived: %w. Put that file at %s, and repeat the command", n.ID, err, n.Properties)
		}
		notes = append(notes, note)
	}
	target := cluster.ZKMigrating
	if max(b.state.Reached.Index(), b.state.Phase.Index()) >= cluster.Hybrid.Index() {
		target = cluster.KRaft
	}
	for _, turn := range [][2]cluster.Mode{{cluster.ZKMigrating, cluster.ZK}, {cluster.ZK, cluster.ZKMigrating}, {cluster.ZKMigrating, target}} {
		if from, to := files[turn[0]], turn[1]; files[to] == nil {
			if files[to], err = renderer.convert(n, from, to); err != nil {
				return nil, nil, err
			}
		}
	}
	b.member.Original, b.member.Migrating = b.keep(files[cluster.ZK]), b.keep(files[cluster.ZKMigrating])
	back, err := configgen.DeltaOf(files[target], files[cluster.ZK])
	notes = append(notes, sanitize.Cause(fmt.Sprintf("A revert to ZooKeeper changes these configs of broker %d: %s.", n.ID, strings.Join(back.Keys(), ", "))))
	return files[target], notes, err
}

// withDynamicConfigs updates a KRaft file that would lose a config that was set since it was written.
func (b *memberBuilder) withDynamicConfigs(file []byte, now, next cluster.Mode) ([]byte, error) {
	all, known := b.In.Snapshot.Dynamic.Get()
	if !known {
		return nil, fmt.Errorf("the brokers' dynamic configs are unknown: %s", b.In.Snapshot.Dynamic.Cause())
	}
	dynamic := configgen.EffectiveDynamic(b.node.ID, all)
	lost, err := configgen.Losses(file, dynamic)
	if next == cluster.KRaft && len(lost) > 0 {
		file, err = b.renderer(b.peers()).convert(b.node, file, next)
	}
	if why := dynamicConfigConflict(file, now, next, dynamic, b.In.Migration.QuorumConfigs()); err == nil && next != cluster.ZK && why != "" {
		err = fmt.Errorf("the properties file of broker %d %s", b.node.ID, why)
	}
	return file, err
}

// recorded is nil unless the journal has the file, in that mode.
func (b *memberBuilder) recorded(sha string, want cluster.Mode) []byte {
	file, err := b.stored(sha)
	if mode, _ := configgen.Mode(file, cluster.Broker); err != nil || mode != want {
		return nil
	}
	return file
}

func (b *memberBuilder) peers() (out []peer) {
	for _, n := range b.In.Migration.Nodes {
		if n.ID == b.node.ID || b.state.Nodes[n.ID].Lost || len(out) == maxPeers {
			continue
		}
		if p := (peer{n, b.recorded(b.state.Nodes[n.ID].Original, cluster.ZK), b.recorded(b.state.Nodes[n.ID].Migrating, cluster.ZKMigrating)}); p.original != nil && p.migrating != nil {
			out = append(out, p)
		}
	}
	return out
}

// renderer sees the peers in migration mode, because a KRaft file no longer has the protocol version.
func (b *memberBuilder) renderer(peers []peer) *Builder {
	in := b.In
	in.Migration, in.Memo = in.Migration.Without(slices.Concat(b.state.LostNodes(), newcomers(b.state, in.Migration), []int32{b.node.ID})), new(Memo)
	in.Snapshot.Files = maps.Clone(in.Snapshot.Files)
	for _, p := range peers {
		in.Snapshot.Files[p.ID] = facts.Known(facts.File{Exists: true, SHA256: Hash(p.migrating), Content: p.migrating, Mode: cluster.ZKMigrating}, "the journal", in.Snapshot.Begun)
	}
	return &Builder{In: in}
}

func (b *Builder) convert(n config.Node, file []byte, mode cluster.Mode) ([]byte, error) {
	if len(b.In.Migration.Inventory().Brokers) == 0 {
		return nil, errors.New("the migration has no other broker to compare with")
	}
	out, err := b.RenderFrom(n, mode, Hash(file), file)
	return out.File, err
}

// fromPeers copies the peers' original file, or undoes in the broker's KRaft file what the migration did to theirs.
func (b *memberBuilder) fromPeers(renderer *Builder, peers []peer, found facts.File) (file []byte, note string, err error) {
	if len(peers) < 2 {
		return nil, "", errors.New("the journal has the original files of fewer than two other brokers")
	}
	var ids []int32
	for _, p := range peers {
		var now []byte
		if found.Exists {
			if now, err = renderer.convert(p.Node, p.migrating, cluster.KRaft); err != nil {
				return nil, "", err
			}
		}
		candidate, err := configgen.Transfer(p.Node.Node, now, p.original, b.node.Node, found.Content)
		if err != nil {
			return nil, "", err
		}
		if ids = append(ids, p.ID); file == nil {
			file = candidate
		}
		if d, _ := configgen.DeltaOf(file, candidate); len(d.Keys()) > 0 { // Transfer has parsed both
			return nil, "", fmt.Errorf("brokers %d and %d differ in %s", ids[0], p.ID, sanitize.Line(humanize.List(d.Keys(), 10)))
		}
	}
	file, err = renderer.convert(b.node, file, cluster.ZK)
	return file, fmt.Sprintf("Broker %d has no ZooKeeper-mode file. It is derived from the original files of brokers %s, with this broker's ID, host and rack.", b.node.ID, humanize.Numbers(ids)), err
}

// EarlierFile derives a KRaft broker's file for one of the two ZooKeeper modes.
func EarlierFile(in Inputs, s record.State, stored Contents, n config.Node, mode cluster.Mode) ([]byte, error) {
	s.Nodes = maps.Clone(s.Nodes)
	for id, peer := range s.Nodes {
		if peer.Reverted != nil && peer.Migrating == "" {
			peer.Original, peer.Migrating = peer.Reverted.Original, peer.Reverted.Migrating
			s.Nodes[id] = peer
		}
	}
	b := memberBuilder{Builder: &Builder{In: in, Contents: map[string][]byte{}}, state: s, stored: stored, node: n}
	found, _ := in.Snapshot.Files[n.ID].Get()
	_, _, err := b.deriveFiles(found)
	if mode == cluster.ZK {
		return b.Contents[b.member.Original], err
	}
	return b.Contents[b.member.Migrating], err
}
