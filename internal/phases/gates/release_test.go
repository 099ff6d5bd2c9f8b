package gates

import (
	"testing"
	"time"

	"migrator/internal/kafka/facts"
)

func TestReleaseGates_BlockOnlyExposedClusters(t *testing.T) {
	const oauth = "listener.name.sso.oauthbearer.sasl.server.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler\n"
	const verifying = oauth + "listener.name.sso.oauthbearer.sasl.oauthbearer.jwt.validator.class=org.apache.kafka.common.security.oauthbearer.BrokerJwtValidator\n"
	target := func(version, file, topicConfig string) func(*View) {
		return func(v *View) {
			v.Settings.Kafka4 = version
			setAt(v.Snapshot.Files, 2, func(f *facts.File) { f.Content = []byte(file) })
			change(&v.Snapshot.Log, func(l *facts.Log) {
				l.Image.TopicConfigs = map[string]map[string]string{"orders": {topicConfig: "2.8"}}
			})
		}
	}
	const format = "message.format.version"
	run(t, []row{
		{name: "OAuth on 4.1.1", from: onward, edit: target("4.1.1", oauth, ""), gate: ReleaseSecure, want: Fail, says: "(CVE-2026-33557): broker 2"},
		{name: "OAuth on 4.1.2", from: onward, edit: target("4.1.2", oauth, ""), gate: ReleaseSecure, want: Pass},
		{name: "a validator that verifies", from: onward, edit: target("4.1.1", verifying, ""), gate: ReleaseSecure, want: Pass},
		{name: "4.1.1 without OAuth", from: onward, edit: target("4.1.1", "", ""), gate: ReleaseSecure, want: Pass},
		{name: "4.2.0", from: onward, edit: target("4.2.0", "", ""), gate: ReleaseSound, want: Fail, says: "KAFKA-20322"},
		{name: "a removed config on 4.1", from: onward, edit: target("4.1.2", "", format), gate: ReleaseSound, want: Fail, says: "(KAFKA-19851): message.format.version of topic orders"},
		{name: "a removed config on 4.2.1", from: onward, edit: target("4.2.1", "", format), gate: ReleaseSound, want: Pass},
		{name: "a later minor release", from: onward, edit: target("4.9.0", "", ""), gate: ReleaseSound, want: Fail, says: "is newer than"},
		{name: "a later patch", from: onward, edit: target("4.2.9", "", ""), gate: ReleaseSound, want: Fail, says: "such as 4.2.2"},
		{name: "Confluent", from: onward, edit: target("8.2.0-ccs", "", ""), gate: ReleaseSound, want: Fail, says: "which fixes of Apache Kafka 4.2"},
		{name: "Confluent 8.1 with OAuth", from: onward, edit: target("8.1.0-ccs", oauth, ""), gate: ReleaseSound, want: Fail, says: "CVE-2026-33557"},
	})
}

func TestNoOldClients_NeedsEveryLogForTheWholeTime(t *testing.T) {
	seen := func(edit func(*facts.OldClients), accepted ...string) func(*View) {
		return func(v *View) {
			change(&v.Snapshot.OldClients, edit)
			v.Accepted = []Acceptance{{Gate: NoOldClients, Subjects: accepted}}
		}
	}
	billing := func(o *facts.OldClients) {
		o.Clients = []facts.OldClient{{ID: "billing", Principal: "User:a", Addresses: []string{"192.0.2.8"}, Requests: []string{"FETCH v3"}}}
	}
	blind := func(o *facts.OldClients) { delete(o.Watched, 2); o.Blind = map[int32]string{2: "no file"} }
	const subject = `client "billing" of User:a`
	run(t, []row{
		{name: "a client", from: onward, edit: seen(billing), gate: NoOldClients, want: Fail, says: "at 192.0.2.8 sent FETCH v3"},
		{name: "an accepted client", from: onward, edit: seen(billing, subject), gate: NoOldClients, want: Pass},
		{name: "which does not shorten the watch", from: onward, edit: seen(func(o *facts.OldClients) { billing(o); o.Watched[3] = time.Second }, subject), gate: NoOldClients, want: Fail, says: "watched for 1s"},
		{name: "a silent log", from: onward, edit: seen(blind), gate: NoOldClients, want: Fail, says: "request log of broker 2 shows nothing: no file"},
		{name: "an accepted silent log", from: onward, edit: seen(blind, "broker 2"), gate: NoOldClients, want: Pass},
	})
}
