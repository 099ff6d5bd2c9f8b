package phases

import (
	"fmt"
	"io/fs"
	"maps"
	"testing"

	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/record"
	"migrator/internal/revert"
)

const jaasKey = "listener.name.internal.gssapi.sasl.jaas.config"

// kerberosBroker has a principal and keystores of its own, and shares the other ZooKeeper configs.
func kerberosBroker(id int32) []byte {
	return fmt.Appendf(nil, `broker.id=%[1]d
listeners=INTERNAL://b%[1]d:9092
listener.security.protocol.map=INTERNAL:SASL_SSL
inter.broker.listener.name=INTERNAL
sasl.enabled.mechanisms=GSSAPI
%[2]s=com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true keyTab="/b%[1]d.keytab" principal="kafka/b%[1]d@EXAMPLE.COM";
ssl.keystore.location=/b%[1]d.jks
inter.broker.protocol.version=3.9
zookeeper.connect=zk:2181
zookeeper.set.acl=true
zookeeper.ssl.client.enable=true
zookeeper.ssl.keystore.location=/b%[1]d-zookeeper.jks
log.dirs=/data
`, id, jaasKey)
}

// halfFinalized is a Kerberos cluster in which finalize has restarted controller 3003.
type halfFinalized struct {
	snap  facts.Snapshot
	state record.State
	saved map[string][]byte
	// migrating is that controller's file before finalize.
	migrating []byte
}

func finalizeOneController(t *testing.T) halfFinalized {
	t.Helper()
	h := halfFinalized{saved: map[string][]byte{}}
	files := map[int32]facts.Fact[facts.File]{}
	put := func(id int32, content []byte, mode cluster.Mode) {
		files[id] = known(facts.File{Exists: true, SHA256: sum(content), Content: content, Mode: mode})
	}
	for _, id := range brokers() {
		put(id, kerberosBroker(id), cluster.ZK)
	}
	for _, id := range controllers() {
		files[id] = known(facts.File{})
	}
	journal := begin(t).at(cluster.Initial)
	for _, at := range []struct {
		phase cluster.Phase
		snap  facts.Snapshot
	}{{cluster.Initial, atRest()}, {cluster.Load, provisioned()}, {cluster.Hybrid, loaded()}, {cluster.Finalize, dualWriting()}} {
		at.snap.Files = maps.Clone(files)
		b := built(t, at.phase, at.snap)
		maps.Copy(h.saved, b.Contents)
		journal.approved(b.Plan)
		for _, step := range b.Plan.Steps {
			for _, id := range step.Batch {
				if after := step.Writes(id); after != "" && (at.phase != cluster.Finalize || id == 3003) {
					if journal.s.Run.Open == "" {
						journal.opened(step.ID)
					}
					journal.done(fmt.Sprintf("write-%d", id))
					before, _ := files[id].Get()
					h.migrating = before.Content
					put(id, b.Contents[after], step.Mode)
				}
			}
			if journal.s.Run.Open != "" {
				journal.closed(step.ID)
			}
		}
	}
	h.snap, h.state = dualWriting(), journal.s
	h.snap.Files, h.snap.API[3003] = files, known(facts.API{DescribeQuorum: true})
	for id, api := range h.snap.API { // the revert ignores what was read before the last action
		value, _ := api.Get()
		h.snap.API[id] = facts.Known(value, "test", journal.later())
	}
	return h
}

// reverted returns the configs that a revert writes for controller 3003.
func (h halfFinalized) reverted(t *testing.T) map[string]string {
	t.Helper()
	content := func(sha string) ([]byte, error) {
		if data, ok := h.saved[sha]; ok {
			return data, nil
		}
		return nil, fs.ErrNotExist
	}
	b, _, err := revert.Build(revert.Inputs{Inputs: inputsBack(cluster.Load, h.snap), State: h.state, Content: content})
	if err != nil {
		t.Fatal(err)
	}
	return valuesOf(t, b.Contents[b.Plan.Steps[0].Writes(3003)])
}

func valuesOf(t *testing.T, file []byte) map[string]string {
	t.Helper()
	values, err := configgen.Values(file)
	if err != nil {
		t.Fatal(err)
	}
	return values
}

func TestRevert_GivesNoControllerABrokersLogin(t *testing.T) {
	for _, previousIsSaved := range []bool{true, false} {
		h := finalizeOneController(t)
		if !previousIsSaved {
			delete(h.saved, sum(h.migrating))
			// No other broker's file shows that the ZooKeeper keystore of this one is its own.
			file := h.saved[h.state.Nodes[1].Migrating]
			h.snap.Files[1] = known(facts.File{Exists: true, SHA256: sum(file), Content: file, Mode: cluster.ZKMigrating})
		}
		got := h.reverted(t)
		if got["zookeeper.metadata.migration.enable"] != "true" {
			t.Errorf("previous file saved %t: migration is not enabled: %v", previousIsSaved, got)
		}
		for _, key := range []string{jaasKey, "ssl.keystore.location", "zookeeper.ssl.keystore.location"} {
			if value, set := got[key]; set {
				t.Errorf("previous file saved %t: the controller gets %s=%s", previousIsSaved, key, value)
			}
		}
	}
}

// KRaft brokers have no ZooKeeper configs. Without them, the controller could not reach a secured
// ZooKeeper, or would create znodes that anyone can change.
func TestRevert_ReturnsTheConfigsThatFinalizeRemoved(t *testing.T) {
	h := finalizeOneController(t)
	want := valuesOf(t, h.migrating)
	if want["zookeeper.set.acl"] != "true" || want[configgen.RebalanceIntervalKey] == "" {
		t.Fatalf("the controller had %v", want)
	}
	if got := h.reverted(t); !maps.Equal(got, want) {
		t.Errorf("got  %v\nwant %v", got, want)
	}
}
