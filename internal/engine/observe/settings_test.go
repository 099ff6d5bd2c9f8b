package observe

import (
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"migrator/internal/kafka/kraftlog"
	"migrator/internal/zkread"
	"migrator/internal/zkread/zkfake"
)

func readSettings(t *testing.T, znodes map[string]string) (kraftlog.Settings, error) {
	t.Helper()
	scan := mustScan(t, &scanner{r: readerOf(t, znodes)}, true)
	settings, known := scan.Settings.Get()
	if !known {
		return nil, errors.New(scan.Settings.Cause())
	}
	return settings, nil
}

func readerOf(t *testing.T, znodes map[string]string, hidden ...string) *zkread.Reader {
	t.Helper()
	s, err := zkfake.Start()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	for path, data := range znodes {
		s.Put(path, []byte(data))
	}
	for _, path := range hidden {
		s.Hide(path)
	}
	r, err := zkread.Open(s.Addr(), 6*time.Second, zkread.Login{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Close)
	return r
}

func TestSettingsInZooKeeperReadAsTheMetadataLogHasThem(t *testing.T) {
	text := func(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) }
	scram := fmt.Sprintf("salt=%s,stored_key=%s,server_key=%s,iterations=4096", text("salt"), text("stored"), text("server"))
	config := func(settings string) string { return `{"version":1,"config":{` + settings + `}}` }
	acls := `{"version":1,"acls":[{"principal":"User:CN=a\\, b","permissionType":"Deny","operation":"DescribeConfigs","host":"10.0.0.1"}]}`
	got, err := readSettings(t, map[string]string{
		"/config/topics/orders":                     config(`"retention.ms":"5"`),
		"/config/topics/plain":                      config(``),
		"/config/brokers/1":                         config(`"listener.name.x.ssl.keystore.password":"encryptedPassword:abc","log.cleaner.threads":"2"`),
		"/config/brokers/<default>":                 config(`"log.cleaner.threads":"3"`),
		"/config/users/CN%3Dapp":                    config(`"producer_byte_rate":"1000","SCRAM-SHA-256":"` + scram + `"`),
		"/config/users/CN%3Dapp/clients/c%201":      config(`"producer_byte_rate":"1.0E3"`),
		"/config/users/<default>/clients/<default>": config(`"request_percentage":"12.50"`),
		"/config/clients/<default>":                 config(`"consumer_byte_rate":"7"`),
		"/config/ips/10.0.0.1":                      config(`"connection_creation_rate":"8"`),
		"/kafka-acl/Topic/orders":                   acls,
		"/kafka-acl/Topic/none":                     `{"version":1,"acls":[]}`,
		"/kafka-acl/Nonsense/x":                     acls,
		"/kafka-acl-extended/prefixed/Group/g.":     acls,
	})
	if err != nil {
		t.Fatal(err)
	}
	rule := kraftlog.Rule(`User:CN=a\, b`, "Deny", "DescribeConfigs", "10.0.0.1")
	app, client, ip := "CN=app", "c 1", "10.0.0.1"
	want := kraftlog.Settings{
		{Kind: kraftlog.TopicConfig, Name: "orders"}:                             {"retention.ms": "5"},
		{Kind: kraftlog.BrokerConfig, Name: "1"}:                                 {"listener.name.x.ssl.keystore.password": kraftlog.Hidden, "log.cleaner.threads": "2"},
		{Kind: kraftlog.BrokerConfig, Name: kraftlog.Default}:                    {"log.cleaner.threads": "3"},
		kraftlog.QuotaOf(map[string]*string{"user": &app}):                       {"producer_byte_rate": "1000"},
		{Kind: kraftlog.Scram, Name: "CN=app"}:                                   {"SCRAM-SHA-256": kraftlog.Credential([]byte("salt"), []byte("stored"), []byte("server"), 4096)},
		kraftlog.QuotaOf(map[string]*string{"client-id": &client, "user": &app}): {"producer_byte_rate": "1000"},
		kraftlog.QuotaOf(map[string]*string{"client-id": nil, "user": nil}):      {"request_percentage": "12.5"},
		kraftlog.QuotaOf(map[string]*string{"client-id": nil}):                   {"consumer_byte_rate": "7"},
		kraftlog.QuotaOf(map[string]*string{"ip": &ip}):                          {"connection_creation_rate": "8"},
		kraftlog.RulesOf("Topic", "orders", false):                               {rule: ""},
		kraftlog.RulesOf("Group", "g.", true):                                    {rule: ""},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

// What cannot be read is unknown; its content may be a secret.
func TestASettingThatCannotBeReadIsNotShown(t *testing.T) {
	for path, setting := range map[string]string{
		"/config/users/u":   `"SCRAM-SHA-256":"salt=hunter2"`,
		"/config/clients/c": `"producer_byte_rate":"hunter2"`,
	} {
		got, err := readSettings(t, map[string]string{path: `{"version":1,"config":{` + setting + `}}`})
		if err == nil || !strings.Contains(err.Error(), path) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: %v and %v, want an error that names the znode and not its content", path, got, err)
		}
	}
}

// A password stays where it is, and that there is one is told.
func TestDynamicSettingsOfBrokersLeaveTheirSecretsBehind(t *testing.T) {
	got, err := scanDynamic(t.Context(), readerOf(t, map[string]string{
		"/config/brokers/1":         `{"version":1,"config":{"listener.name.x.ssl.keystore.password":"hunter2","log.retention.ms":"-1"}}`,
		"/config/brokers/<default>": `{"version":1,"config":{"num.io.threads":"9"}}`,
		"/config/brokers/2":         "no settings for Kafka either",
	}))
	if err != nil {
		t.Fatal(err)
	}
	want := map[string]map[string]*string{"1": {"listener.name.x.ssl.keystore.password": nil, "log.retention.ms": ptr("-1")}, "<default>": {"num.io.threads": ptr("9")}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestScanSettings_ReadsEveryQuotaThatJavaDoes(t *testing.T) {
	for value, valid := range map[string]bool{"1024": true, " 1024 ": true, "1024d": true, "1024.0F": true, "1024dd": false, "1k": false, "d": false} {
		_, err := readSettings(t, map[string]string{"/config/clients/c": `{"version":1,"config":{"producer_byte_rate":"` + value + `"}}`})
		if (err == nil) != valid {
			t.Errorf("%q: %v", value, err)
		}
	}
}
