package recovery

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/quorum"
)

// voterAddress returns the address at which the other nodes should reach an existing voter. A voter
// record may contain a name that Kafka guessed. An address that is in both migrations.yaml and the
// bootstrap list is known to be intended.
func (b *builder) voterAddress(m Host, recorded cluster.Node) cluster.Node {
	if b.Dynamic && m.File != nil && configgen.Advertised(m.File.Bytes()) == "" && configgen.ListsVoters(m.File, m.Node.Node) && !configgen.ListsVoters(m.File, recorded) {
		return m.Node.Node
	}
	return recorded
}

// advertise returns a controller's file with its advertised address.
func (b *builder) advertise(m Host, file []byte) []byte {
	p := b.recordPlace(m)
	after, err := configgen.WithAdvertised(file, cluster.Node{Host: p.Host, Port: p.Port})
	if err != nil {
		b.refuse("%s of %s: %v", m.Properties, m.Name(), err)
	}
	return after
}

// fixAddresses restarts, one at a time, the voters that run without the correct advertised address.
// Kafka writes the voter records from each process's startup configuration.
func (b *builder) fixAddresses(members []Host, list []cluster.Node) {
	var restarted []int32
	for _, m := range members {
		if bytes.Equal(b.files[m.ID], b.advertise(m, b.files[m.ID])) {
			continue
		}
		p := b.recordPlace(m)
		if b.Dynamic && slices.ContainsFunc(b.voters, func(v cluster.Node) bool { return v.ID == m.ID && v.Host == p.Host && v.Port == p.Port }) {
			continue // the record is right, so the file can wait for the next start
		}
		if len(members) <= quorum.Majority(len(list)) {
			if b.Dynamic {
				b.Left = append(b.Left, fmt.Sprintf("The voter record of %s has a wrong address. Restart it when the quorum can spare a voter.", m.Name()))
				continue
			}
			b.Price = append(b.Price, fmt.Sprintf("The quorum has no leader while %s restarts.", m.Name()))
		}
		restarted = append(restarted, m.ID)
		b.awaitCatchUp(members)
		if m.Combined() {
			b.addConfigStep(Restart, m, list, b.Dynamic, "restart "+m.Name()+" with its advertised address, once its partitions can spare it").Voters = nil
			continue
		}
		// The voters stay the same, so quorum-state is left alone.
		b.addConfigStep(Configure, m, list, b.Dynamic, "stop "+m.Name()+" and write its advertised address").Voters = nil
		b.addStep(Start, m, "start "+m.Name())
	}
	if len(restarted) > 0 {
		b.awaitCatchUp(members)
		b.Price = append(b.Price, fmt.Sprintf("Controllers restart one at a time (%d in all), so that the voter records get addresses that the other nodes can reach.", len(restarted)))
	}
	if b.convertsToDynamic() {
		b.addStep(Upgrade, members[0], "make the quorum dynamic (kraft.version 1); this cannot be undone")
	} else if len(restarted) == 0 {
		return
	}
	addresses := map[int32]string{}
	for _, m := range members {
		if address := configgen.Advertised(b.files[m.ID]); address != "" && (b.convertsToDynamic() || slices.Contains(restarted, m.ID)) {
			addresses[m.ID] = address
		}
	}
	b.addStep(VerifyAddresses, members[0], "check that the voter records have the advertised addresses").Addresses = addresses
}

// findsLeader reports whether a running broker can do without a restart on a dynamic
// quorum: every possible majority must include a live voter that it bootstraps from.
func (b *builder) findsLeader(m Host, live []Host, voters int) bool {
	known := 0
	for _, n := range b.voterList(live) {
		if slices.ContainsFunc(b.opts.Bootstrap[m.ID], func(address string) bool { return strings.EqualFold(address, configgen.HostPort(n)) }) {
			known++
		}
	}
	return known > voters-quorum.Majority(voters)
}
