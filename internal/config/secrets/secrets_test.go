package secrets_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/kafka/cluster"
)

func TestEachSourceGivesItsSecretAndNoLineEnd(t *testing.T) {
	t.Setenv("A_SECRET", "from env")
	file := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(file, []byte("from file\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	client := filepath.Join(t.TempDir(), "client.properties")
	if err := os.WriteFile(client, []byte("# as Kafka's tools have it\nssl.key.password = from\\u0020a key \nsasl.jaas.config=org.x.PlainLoginModule required username=\"me\" \\\n  password=\"from a \\\\\"login\\\\\"\";\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for want, source := range map[string]*config.SecretSource{
		"from a key ":    {File: client, Key: "ssl.key.password"},
		`from a "login"`: {File: client, Key: "sasl.jaas.config"},
		"from env":       {Env: "A_SECRET"},
		"from file":      {File: file},
		"from command":   {Command: []string{"echo", "from command"}},
		"":               nil,
	} {
		got, err := secrets.Read(t.Context(), source)
		if err != nil || got.Reveal() != want {
			t.Errorf("%v: got %q, %v", source, got.Reveal(), err)
		}
	}
}

func TestAnErrorNamesTheSourceAndNeverWhatItSaid(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("EMPTY", "")
	big := filepath.Join(dir, "big")
	if err := os.WriteFile(big, []byte(strings.Repeat("hush", 20_000)), 0o600); err != nil {
		t.Fatal(err)
	}
	hushed := filepath.Join(dir, "client.properties")
	if err := os.WriteFile(hushed, []byte("sasl.jaas.config=x required username=hush;\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for says, source := range map[string]*config.SecretSource{
		"variable NOWHERE: it is not set":           {Env: "NOWHERE"},
		"variable EMPTY: it is empty":               {Env: "EMPTY"},
		"absent: no such file":                      {File: filepath.Join(dir, "absent")},
		"not a regular file":                        {File: dir},
		"it has no key ssl.key.password":            {File: hushed, Key: "ssl.key.password"},
		"sasl.jaas.config in the file":              {File: hushed, Key: "sasl.jaas.config"},
		"exceeds the limit of 64 KiB":               {File: big},
		"command sh: the command exited with code":  {Command: []string{"sh", "-c", "echo hush; echo hush >&2; exit 3"}},
		"command no-such-program":                   {Command: []string{"no-such-program", "hush"}},
		"command true: it is empty":                 {Command: []string{"true"}},
		"command head: exceeds the limit of 64 KiB": {Command: []string{"head", "-c", "100000", "/dev/zero"}},
	} {
		_, err := secrets.Read(t.Context(), source)
		if err == nil || !strings.Contains(err.Error(), says) || strings.Contains(err.Error(), "hush") {
			t.Errorf("want an error with %q and without the secret, got %v", says, err)
		}
	}
}

func TestSettingsAreFilledAndThoseThatFailAreNamed(t *testing.T) {
	t.Setenv("JAAS", "x required password=p;")
	t.Setenv("TWO", "two\nlines")
	setting := func(key, env string) config.Setting {
		return config.Setting{Key: key, Secret: &config.LateSecret{From: &config.SecretSource{Env: env}}}
	}
	m := config.Migration{Nodes: []config.Node{{Node: cluster.Node{ID: 3001, Role: cluster.Controller}, Settings: []config.Setting{{Key: "a", Value: "1"},
		setting("ssl.key.password", "TWO"), setting("sasl.jaas.config", "JAAS"), setting("ssl.keystore.password", "LATER")}}}}
	err := secrets.Fill(t.Context(), m)
	for _, want := range []string{"config ssl.key.password of controller 3001: ", "it has multiple lines", "config ssl.keystore.password of controller 3001: "} {
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "two") {
			t.Errorf("got %v, want %q in it", err, want)
		}
	}
	copied := m.Nodes[0].Settings
	if text, err := copied[2].Text(); err != nil || text != "x required password=p;" {
		t.Errorf("got %q, %v", text, err)
	}
	if _, err := copied[3].Text(); err == nil || !strings.Contains(err.Error(), "LATER: it is not set") {
		t.Errorf("who needs it is told %v", err)
	}
	t.Setenv("LATER", "here")
	t.Setenv("TWO", "one")
	if err := secrets.Fill(t.Context(), m); err != nil {
		t.Error(err)
	}
	if text, err := copied[3].Text(); err != nil || text != "here" {
		t.Errorf("what was read later is not there: %q, %v", text, err)
	}
}

func TestWhatWasReadIsCoveredWhereverItComesBack(t *testing.T) {
	t.Setenv("PLANTED", "tr0ub4dor&3")
	if _, err := secrets.Read(t.Context(), &config.SecretSource{Env: "PLANTED"}); err != nil {
		t.Fatal(err)
	}
	text := "starting with tr0ub4dor&3\nssl.keystore.password=changeit\nLoginModule required username=a password=\"b\";\nuser https://me:pass@host/x\n" +
		"key -----BEGIN PRIVATE KEY-----\nMIGHAgEAMBMGByqGSM49\n-----END PRIVATE KEY-----\nexit 1: no such host\n"
	got := secrets.Redact(text)
	for _, hush := range []string{"tr0ub4dor", "changeit", `"b"`, "me:pass", "MIGHAgE"} {
		if strings.Contains(got, hush) {
			t.Errorf("%q is still in:\n%s", hush, got)
		}
	}
	for _, kept := range []string{"starting with [redacted]", "ssl.keystore.password=", "exit 1: no such host"} {
		if !strings.Contains(got, kept) {
			t.Errorf("%q is gone from:\n%s", kept, got)
		}
	}
}

// With kafka covered first, the other one read [redacted]-2024!.
func TestASecretThatHoldsAnotherOneIsCoveredWhole(t *testing.T) {
	long := "kafka"
	for range 20 { // in whichever order they were read
		t.Setenv("LONG", long)
		if _, err := secrets.Read(t.Context(), &config.SecretSource{Env: "LONG"}); err != nil {
			t.Fatal(err)
		}
		long += "-2024!"
	}
	if got := secrets.Redact("as kafka-2024!-2024!-2024! with the password kafka"); got != "as [redacted] with the password [redacted]" {
		t.Errorf("got %q", got)
	}
}
