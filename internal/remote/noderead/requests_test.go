package noderead

import (
	"os"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/remote"
)

const oldCommit = `[2026-12-26 10:00:00,000] INFO Completed request:{"isForwarded":false,"requestHeader":{"requestApiKey":8,"requestApiVersion":1,"clientId":"bill\u001bing",` +
	`"requestApiKeyName":"OFFSET_COMMIT","requestApiVersionDeprecated":true},"request":{"groupId":"g"},"connection":"10.0.0.1:9092-[2001:db8::8]:51234-7",` +
	`"principal":"User:a","clientInformation":{"softwareName":"sarama","softwareVersion":"v1.40.1"}} (kafka.request.logger)` + "\n"

func TestParseRequest_TakesOnlyDeprecatedHeaders(t *testing.T) {
	got, ok := ParseRequest([]byte(oldCommit))
	if !ok || got.Address != "[2001:db8::8]" || got.Software != "sarama v1.40.1" || got.Name != "OFFSET_COMMIT v1" || strings.Contains(got.ClientID, "\x1b") {
		t.Errorf("%+v, %t", got, ok)
	}
	inBody := strings.NewReplacer(`,"requestApiVersionDeprecated":true`, "", `"groupId":"g"`, `"requestApiVersionDeprecated":true`).Replace(oldCommit)
	for _, line := range []string{inBody, oldCommit[:200], "", "Completed request:"} {
		if got, ok := ParseRequest([]byte(line)); ok {
			t.Errorf("%q was read as %+v", line, got)
		}
	}
}

func TestRequestLog_ReadsNewLinesBesideTheServerLog(t *testing.T) {
	dir := t.TempDir()
	write := func(text string) {
		if err := os.WriteFile(dir+"/kafka-request.log", []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	earlier := strings.ReplaceAll(oldCommit, "User:a", "User:earlier")
	write(earlier)
	log, err := OpenRequestLog(t.Context(), remote.NewLocal(), config.Logs{Files: []string{dir + "/server.log"}})
	if err != nil {
		t.Fatal(err)
	}
	write(earlier + strings.Repeat(oldCommit, 5000))
	if got, err := log.Poll(t.Context()); err != nil || len(got) != 1 || got[0].Principal != "User:a" {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestRequestLog_FollowsALogCommandAndReportsItsEnd(t *testing.T) {
	log, err := OpenRequestLog(t.Context(), remote.NewLocal(), config.Logs{Argv: []string{"printf", "%s", oldCommit}})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = log.Close() }()
	var all []Request
	for err == nil && t.Context().Err() == nil {
		var got []Request
		got, err = log.Poll(t.Context())
		all = append(all, got...)
	}
	if len(all) != 1 {
		t.Errorf("%+v, then %v", all, err)
	}
}

func TestLastWords_SkipsStackFramesAndSystemd(t *testing.T) {
	const journal = "[2026-12-26 10:00:00,000] INFO shut down completed\nStarted kafka.service - Kafka.\nError: LinkageError occurred while loading main class kafka.Kafka\n" +
		"\tjava.lang.UnsupportedClassVersionError: kafka/Kafka\n\tat java.base/Loader.load\nkafka.service: Failed with result 'exit-code'.\n"
	if got, want := lastWords(journal), "Error: LinkageError occurred while loading main class kafka.Kafka | java.lang.UnsupportedClassVersionError: kafka/Kafka"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
