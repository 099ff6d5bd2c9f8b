package configgen

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"migrator/internal/kafka/cluster"
)

// checkBefore refuses what must be put right by a person first.
func checkBefore(node cluster.Node, mode cluster.Mode, current []byte, doc *Document, s Settings, extra []Setting) error {
	if node.Role == cluster.Broker && current == nil {
		return errors.New("the broker has no properties file to start from")
	}
	if node.Role == cluster.Controller && current == nil && mode == cluster.KRaft {
		return errors.New("the controller has no properties file to finalize")
	}
	if err := checkMode(node.Role, mode, doc); err != nil {
		return err
	}
	if err := checkID(node, doc); err != nil {
		return err
	}
	if mode == cluster.ZK || node.Role == cluster.Controller && mode == cluster.KRaft {
		return nil
	}
	if err := checkSettings(node, mode, s); err != nil {
		return err
	}
	return checkExtra(extra)
}

// checkMode: a KRaft broker's file has lost its ZooKeeper settings; only the
// saved original has them.
func checkMode(role cluster.Role, wanted cluster.Mode, doc *Document) error {
	roles, _, err := plain(doc, "process.roles")
	if err != nil {
		return err
	}
	if role == cluster.Controller && strings.TrimSpace(roles) == "" && wanted == cluster.KRaftMigrating {
		return nil // made from nothing or from a prepared fragment
	}
	now, err := modeOf(doc, role)
	if err != nil {
		return err
	}
	if role == cluster.Broker && now == cluster.KRaft && wanted != cluster.KRaft {
		return errors.New("this is a KRaft broker's file without its ZooKeeper configs: restore the saved original for the target mode")
	}
	return nil
}

// checkID compares what can be seen. Kafka itself compares an id that a provider
// fills in with meta.properties.
func checkID(node cluster.Node, doc *Document) error {
	for _, key := range []string{"broker.id", "node.id"} {
		if value, _ := doc.Value(key); Provided(doc, value) {
			return nil
		}
	}
	broker, hasBroker, err := number(doc, "broker.id")
	if err != nil {
		return err
	}
	id, hasNode, err := number(doc, "node.id")
	if err != nil {
		return err
	}
	switch {
	case hasBroker && hasNode && broker != id:
		return fmt.Errorf("broker.id is %d and node.id is %d, but they must be equal: keep the one in meta.properties", broker, id)
	case hasBroker && broker != -1:
		id = broker
	case !hasNode || id == -1:
		return nil // generated, or not yet written: the mode's table writes it
	}
	if id != node.ID {
		return fmt.Errorf("the file has ID %d, but migrations.yaml has %d: correct the one that differs from meta.properties", id, node.ID)
	}
	return nil
}

func checkSettings(node cluster.Node, mode cluster.Mode, s Settings) error {
	q := s.Quorum
	switch {
	case q.Mode != StaticQuorum && q.Mode != DynamicQuorum:
		return fmt.Errorf("quorum mode %q is neither static nor dynamic", bounded(q.Mode))
	case len(q.Voters) == 0:
		return errors.New("the quorum has no controllers")
	case q.ListenerName == "" || q.ListenerName != strings.ToUpper(q.ListenerName) || strings.ContainsAny(q.ListenerName, ",: "):
		// Kafka folds names in listeners but not in controller.listener.names.
		return fmt.Errorf("the controller listener name %q must be one uppercase word", bounded(q.ListenerName))
	case !slices.Contains([]string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"}, q.ListenerProtocol):
		return fmt.Errorf("the controller listener protocol %q is not a Kafka security protocol", bounded(q.ListenerProtocol))
	}
	voter := slices.ContainsFunc(q.Voters, func(n cluster.Node) bool { return n.ID == node.ID })
	if node.Role == cluster.Broker && voter {
		// A ZooKeeper broker does not reject this; it would act as a voter.
		return errors.New("a controller has the same ID: give the controller a different ID")
	}
	if node.Role == cluster.Broker {
		return checkVersions(mode, s)
	}
	switch {
	case !voter:
		return errors.New("it is not among the quorum's controllers")
	case s.ZooKeeperConnect == "":
		return errors.New("zookeeper.connect is unknown")
	case s.InterBroker.Listener == "" || s.InterBroker.Protocol == "":
		return errors.New("the inter-broker listener is unknown")
	case strings.EqualFold(s.InterBroker.Listener, q.ListenerName):
		return fmt.Errorf("%s is the inter-broker listener: choose a different name for the controller listener", q.ListenerName)
	}
	return nil
}

func checkVersions(mode cluster.Mode, s Settings) error {
	if mode != cluster.ZKMigrating {
		return nil
	}
	if _, err := NormalVersion(s.MetadataVersion); err != nil {
		return fmt.Errorf("metadata version: %w", err)
	}
	if _, err := NormalVersion(s.KafkaVersion); err != nil {
		return fmt.Errorf("Kafka version: %w", err)
	}
	return nil
}

// checkExtra: what decides a node's role in the migration is not for settings.
func checkExtra(extra []Setting) error {
	fixed := []string{"process.roles", "node.id", "broker.id", migrationFlag, "controller.quorum.voters", "controller.quorum.bootstrap.servers", "controller.listener.names"}
	for _, e := range extra {
		if e.Key == "" || slices.Contains(fixed, e.Key) {
			return fmt.Errorf("`settings` must not set %q, which migrator derives from the mode and the node list", bounded(e.Key))
		}
	}
	return nil
}

// checkAfter refuses a result that Kafka would refuse, or worse, run with.
func checkAfter(node cluster.Node, mode cluster.Mode, doc *Document, s Settings) error {
	if refused := Refused(doc); mode != cluster.ZK && len(refused) > 0 {
		return fmt.Errorf("Kafka does not start with %s", refused[0].Text)
	}
	class, _ := doc.Value("authorizer.class.name")
	if (mode == cluster.KRaft || mode == cluster.KRaftMigrating) && strings.TrimSpace(class) == aclAuthorizer {
		// It starts as long as it finds ZooKeeper, and then serves old ACLs.
		return fmt.Errorf("authorizer.class.name is AclAuthorizer, which reads ACLs from ZooKeeper: a KRaft node needs %s", standardAuthorizer)
	}
	if node.Role == cluster.Controller {
		return checkController(mode, doc)
	}
	if mode == cluster.ZK {
		return nil
	}
	for _, key := range []string{"listeners", "advertised.listeners"} {
		names, err := listenerNames(doc, key)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, s.Quorum.ListenerName) }) {
			return fmt.Errorf("%s already has a listener %s, which is the controller listener's name: choose a different name in quorum.listener", key, s.Quorum.ListenerName)
		}
	}
	if err := checkStores(doc); err != nil {
		return err
	}
	if mode == cluster.ZKMigrating && !filled(doc, "zookeeper.connect") {
		return errors.New("zookeeper.connect is not set: a broker in ZooKeeper mode needs it")
	}
	return nil
}

// checkStores: a broker in ZooKeeper mode can have the key store of a listener
// from its dynamic settings alone. In KRaft mode the listener is opened by the
// file first, and then Kafka 3.9.2 says "Cannot add SSL keystore to an existing
// listener for which no keystore was configured": the broker runs and registers,
// and every handshake on that listener fails (KAFKA-17431).
func checkStores(doc *Document) error {
	names, err := listenerNames(doc, "listeners")
	if err != nil {
		return err
	}
	m, err := listenerProtocols(doc)
	if err != nil {
		return err
	}
	for _, name := range names {
		protocol, _ := m.protocol(name)
		if !strings.HasSuffix(strings.ToUpper(protocol), "SSL") {
			continue
		}
		prefix := "listener.name." + strings.ToLower(name) + "."
		if !slices.ContainsFunc([]string{"ssl.keystore.location", "ssl.keystore.key", "ssl.engine.factory.class"}, func(key string) bool {
			return filled(doc, key) || filled(doc, prefix+key)
		}) {
			return fmt.Errorf("listener %s uses TLS, but the file has no keystore for it. A keystore that is set only dynamically is lost in KRaft mode, and clients of this listener could not connect. "+
				"Add its ssl.keystore configs to the file, or remove the listener", bounded(name))
		}
	}
	return nil
}

func filled(doc *Document, key string) bool {
	value, _ := doc.Value(key)
	return strings.TrimSpace(value) != ""
}

func checkController(mode cluster.Mode, doc *Document) error {
	if mode == cluster.KRaft {
		return nil
	}
	_, dirs := doc.Value("log.dirs")
	_, dir := doc.Value("log.dir")
	if !dirs && !dir {
		return errors.New("neither log.dirs nor log.dir is set, so Kafka would use /tmp/kafka-logs: add log.dirs to the controller's `settings`")
	}
	mechanism, _ := doc.Value("sasl.mechanism.controller.protocol")
	if strings.HasPrefix(strings.ToUpper(mechanism), "SCRAM") {
		// KAFKA-15513: the credentials lie in the log that the quorum must first read.
		return errors.New("sasl.mechanism.controller.protocol is SCRAM, so the quorum could never form again after a full shutdown: use mTLS, PLAIN or GSSAPI between controllers")
	}
	return nil
}
