package lab_test

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/go-zookeeper/zk"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"migrator/internal/rehearse/lab"
)

func TestRemedies_ForConfigZnodesDoNoHarm(t *testing.T) {
	checkRemedies(t, currentKafka, lab.Options{}, []remedyCase{
		{"MIG241", (*remedyLab).unparsableConfigs},
		{"MIG242 MIG244", (*remedyLab).invalidTopicConfigs},
		{"MIG233 MIG234 MIG237", (*remedyLab).strayBrokerConfigs},
		{"MIG251", (*remedyLab).invalidQuotas},
		{"MIG252 MIG256", (*remedyLab).misplacedQuotas},
		{"MIG263 MIG266", (*remedyLab).unusedACLsAndTokens},
		{"MIG249", (*remedyLab).piledNotifications},
	})
}

func configZnode(pairs string) string { return `{"version":1,"config":{` + pairs + `}}` }

func (r *remedyLab) unparsableConfigs() {
	r.records.create(r.ctx, r.t, "retained", 3)
	r.alterConfigs("topics", "retained", "--add-config", "retention.ms=-1,max.message.bytes=5000")
	r.set("/config/topics/retained", "{")
	r.create("/config/clients/blank", "")
	r.runCommands(r.remedy("MIG241", "/config/clients/blank"))
	r.remedy("MIG241", "/config/topics/retained")
	if logged := r.read(r.c.LogPath(1, "server.log")); !regexp.MustCompile(`Processing override.*retained.*retention.ms`).MatchString(logged) {
		r.t.Error("the server log does not have the previous values")
	}
	r.alterConfigs("topics", "retained", "--add-config", "retention.ms=-1,max.message.bytes=2000")
	r.awaitSizeLimit("retained", 2000)
	r.hasConfig("topics/retained", "retention.ms", "-1")
}

func (r *remedyLab) invalidTopicConfigs() {
	for code, value := range map[string]string{"MIG242": `2000`, "MIG244": `"2 kB"`} {
		r.records.create(r.ctx, r.t, code, 3)
		path := "/config/topics/" + code
		r.set(path, configZnode(`"retention.ms":"-1","max.message.bytes":`+value))
		r.editZnode(r.remedy(code, path), path, value, `"2000"`)
		r.awaitSizeLimit(code, 2000)
		r.hasConfig("topics/"+code, "retention.ms", "-1")
	}
}

func (r *remedyLab) strayBrokerConfigs() {
	const password = `,"listener.name.old.ssl.key.password":"keyLength:128,salt:AA==,encryptedPassword:AAAA,passwordLength:6"`
	r.create("/config/brokers/b1", configZnode(`"log.retention.ms":"-1"`))
	r.create("/config/brokers/9", configZnode(`"log.retention.ms":"-1"`))
	r.create("/config/brokers/2", configZnode(`"log.retention.ms":"-1"`+password))
	fix := r.remedy("MIG233", "/config/brokers/b1")
	r.alterConfigs("brokers", "1", "--add-config", "log.retention.ms=-1")
	r.runCommands(fix)
	r.runCommands(r.remedy("MIG234", "/config/brokers/9"))
	r.editZnode(r.remedy("MIG237", "/config/brokers/2"), "/config/brokers/2", password, "")
	r.hasConfig("brokers/1", "log.retention.ms", "-1")
	r.hasConfig("brokers/2", "log.retention.ms", "-1")
	if left, _, err := r.zk.Children("/config/brokers"); err != nil || len(left) != 2 {
		r.t.Errorf("/config/brokers has %v (%v)", left, err)
	}
}

func (r *remedyLab) invalidQuotas() {
	const path, invalid = "/config/clients/loader", `"producer_byte_rate":"1MB","produce_rate":"5"`
	r.create(path, configZnode(`"consumer_byte_rate":"7000",`+invalid))
	r.editZnode(r.remedy("MIG251", path), path, invalid, `"producer_byte_rate":"1000000"`)
	_, err := r.c.WaitLog(r.ctx, 1, "server.log", regexp.MustCompile(`Processing override.*clients/loader.*1000000`))
	r.must(err)
	r.hasConfig("clients/loader", "consumer_byte_rate", "7000")
}

func (r *remedyLab) misplacedQuotas() {
	quota := configZnode(`"producer_byte_rate":"9000"`)
	r.create("/config/clients/100%", quota)
	r.create("/config/users/carol", quota)
	r.create("/config/users/carol/client", "")
	r.create("/config/users/carol/client/app", quota)
	fix := r.remedy("MIG252", "/config/clients/100%")
	r.alterConfigs("clients", "100%", "--add-config", "producer_byte_rate=9000")
	r.runCommands(fix)
	r.runCommands(r.remedy("MIG256", "/config/users/carol/client"))
	r.hasConfig("clients/100%25", "producer_byte_rate", "9000")
	r.hasConfig("users/carol", "producer_byte_rate", "9000")
}

func (r *remedyLab) unusedACLsAndTokens() {
	direct := []string{"--authorizer-properties", "zookeeper.connect=" + r.c.ZooKeeperConnect(), "--topic", "unguarded"}
	r.tool("kafka.admin.AclCommand", append(direct, "--add", "--allow-principal", "User:alice")...)
	r.remedy("MIG263", "/kafka-acl")
	r.tool("kafka.admin.AclCommand", append(direct, "--remove", "--force")...)

	r.create("/delegation_token", "")
	r.create("/delegation_token/tokens", "")
	r.create("/delegation_token/tokens/old", "{}")
	r.runCommands(strings.ReplaceAll(r.remedy("MIG266", "server.properties"), "TOKEN", "old"))
}

// Brokers skip a notification whose sequence number is not above the last one that they have seen.
func (r *remedyLab) piledNotifications() {
	const piled, kept = 5001, 10
	r.records.create(r.ctx, r.t, "notified", 3)
	notification := creation("/config/changes/config_change_", "")
	notification.Flags = zk.FlagSequence
	created, err := r.zk.Multi(slices.Repeat([]any{notification}, piled)...)
	r.must(err)
	r.remedy("MIG249", "/config/changes")
	var deletions []any
	for _, one := range created[:piled-kept] {
		deletions = append(deletions, &zk.DeleteRequest{Path: one.String, Version: -1})
	}
	_, err = r.zk.Multi(deletions...)
	r.must(err)
	r.alterConfigs("topics", "notified", "--add-config", "max.message.bytes=2000")
	r.awaitSizeLimit("notified", 2000)
}

// awaitSizeLimit shows that the leader applies a config. Describing it would only read ZooKeeper.
func (r *remedyLab) awaitSizeLimit(topic string, limit int) {
	r.t.Helper()
	client := r.records.client(r.t, kgo.DisableIdempotentWrite(), kgo.ProducerBatchCompression(kgo.NoCompression()))
	defer client.Close()
	poll(r.ctx, r.t, "the leader of "+topic+" applies max.message.bytes", func() bool {
		return errors.Is(client.ProduceSync(r.ctx, &kgo.Record{Topic: topic, Value: make([]byte, limit)}).FirstErr(), kerr.MessageTooLarge)
	})
}
