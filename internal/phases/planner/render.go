package planner

import (
	"fmt"
	"strings"

	"migrator/internal/config"
	"migrator/internal/configgen"
	"migrator/internal/kafka/cluster"
	"migrator/internal/kafka/facts"
	"migrator/internal/phases/plan"
)

// Render renders a node's properties file for a mode. It returns the old and new hashes and the
// redacted diff.
func (b *Builder) Render(n config.Node, mode cluster.Mode) (before, after string, diff plan.Diff, err error) {
	f := b.In.Snapshot.Files[n.ID]
	file, ok := f.Get()
	if !ok {
		return "", "", plan.Diff{}, fmt.Errorf("%s of node %d cannot be read: %s", n.Properties, n.ID, f.Cause())
	}
	if n.Role == cluster.Broker && !file.Exists {
		return "", "", plan.Diff{}, fmt.Errorf("%s of broker %d does not exist", n.Properties, n.ID)
	}
	var current []byte
	if file.Exists {
		current, before = file.Content, file.SHA256
		b.Contents[before] = current
	}
	out, err := b.RenderFrom(n, mode, before, current)
	if err != nil {
		return "", "", plan.Diff{}, err
	}
	b.Contents[out.After] = out.File
	return before, out.After, out.Diff, nil
}

// Undoing returns a Builder that takes what finalize has removed from a controller's previous file.
func (b Builder) Undoing(previous []byte) *Builder {
	b.previous = previous
	return &b
}

// RenderFrom renders a node's file for a mode from its current content. before is the SHA-256 of
// that content, or empty if the file does not exist yet.
func (b *Builder) RenderFrom(n config.Node, mode cluster.Mode, before string, current []byte) (rendered, error) {
	dynamic, err := b.dynamicConfigs(n, mode, current)
	if err != nil {
		return rendered{}, err
	}
	return b.RenderWith(n, mode, before, current, dynamic)
}

func (b *Builder) RenderWith(n config.Node, mode cluster.Mode, before string, current []byte, dynamic []configgen.Dynamic) (rendered, error) {
	shared, err := b.loadCommon()
	if err != nil {
		return rendered{}, err
	}
	key := rendering{node: n.ID, mode: mode, before: before, ibp: shared.settings.MetadataVersion, firstBroker: shared.firstBroker,
		previous: string(b.previous),
		back:     b.Back, adopted: b.In.Plan.Name == plan.Adoption, withheld: strings.Join(shared.settings.InterBroker.Withheld, " ")}
	if !key.back {
		key.tuning = shared.tuning
	}
	if len(dynamic) > 0 {
		key.dynamic = configgen.Said(dynamic)
	}
	settings := shared.settings
	settings.Dynamic, settings.Previous, settings.Adopted = dynamic, b.previous, key.adopted
	settings.InUse, settings.Tuning = key.back, key.tuning
	return b.In.Memo.render(key, n, current, settings)
}

// common contains the values from the brokers' files that all renderings of a plan share.
type common struct {
	settings    configgen.Settings
	firstBroker string // SHA-256 of the file that supplied the inter-broker configs
	model       int32  // the broker of that file
	tuning      configgen.Tuning
}

func (b *Builder) loadCommon() (common, error) {
	if b.common != nil {
		return *b.common, nil
	}
	m := b.In.Migration
	ibp, err := b.agreedIBP()
	if err != nil {
		return common{}, err
	}
	ib, err := InterBroker(m, b.In.Snapshot, b.In.Memo)
	if err != nil {
		return common{}, err
	}
	model := modelsFirst(m, b.In.Snapshot)[0].ID
	file, _ := b.In.Snapshot.Files[model].Get()
	b.common = &common{firstBroker: file.SHA256, model: model, tuning: b.tuning(), settings: configgen.Settings{
		Quorum:           m.QuorumConfigs(),
		ZooKeeperConnect: m.ZooKeeper.Connect, KafkaVersion: m.Bridge(), MetadataVersion: ibp, InterBroker: ib, ControllerKeys: m.ControllerKeys(),
	}}
	return *b.common, nil
}

// agreedIBP returns the effective inter.broker.protocol.version, on which all brokers must agree.
// Controllers are formatted with it, because no broker could register with any other version
// (UNSUPPORTED_VERSION).
func (b *Builder) agreedIBP() (string, error) {
	var agreed string
	for _, n := range b.In.Migration.Inventory().Brokers {
		f := b.In.Snapshot.Files[n.ID]
		file, ok := f.Get()
		if !ok || !file.Exists {
			return "", fmt.Errorf("cannot read the properties file of broker %d: %s", n.ID, f.Cause())
		}
		if file.Mode == cluster.KRaft {
			continue // a KRaft broker has no inter.broker.protocol.version
		}
		v, err := b.In.Memo.IBP(file, b.In.Migration.Kafka.Version)
		if err != nil {
			return "", fmt.Errorf("properties file of broker %d: %w", n.ID, err)
		}
		if agreed != "" && v != agreed {
			return "", fmt.Errorf("broker %d uses inter.broker.protocol.version %s, but another broker uses %s: set the same version on all brokers first", n.ID, v, agreed)
		}
		agreed = v
	}
	if agreed != "" {
		return agreed, nil
	}
	if version, known := MetadataVersion(b.In.Snapshot); known {
		return version, nil
	}
	return configgen.NormalVersion(b.In.Migration.Bridge())
}

// MetadataVersion returns the finalized metadata.version of the quorum.
func MetadataVersion(snap facts.Snapshot) (string, bool) {
	log, _ := snap.Log.Get()
	return configgen.VersionAt(log.Image.Features["metadata.version"])
}
