package secrets_test

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/kafka/cluster"
)

// writeSecretFile writes text to a temporary file and returns it as a secret source.
func writeSecretFile(t *testing.T, text string) *config.SecretSource {
	t.Helper()
	path := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return &config.SecretSource{File: path}
}

func TestRead_StripsEditorArtifacts(t *testing.T) {
	wide := []byte{0xff, 0xfe}
	for _, u := range utf16.Encode([]rune("hush=Ä\r\n")) {
		wide = binary.LittleEndian.AppendUint16(wide, u)
	}
	for text, want := range map[string]string{
		"\ufeffhush\r\n":   "hush",
		string(wide):       "hush=Ä",
		"two words":        "two words",
		"aGVsbG8gd29ybA==": "aGVsbG8gd29ybA==",
		"Xy=9_key:z":       "Xy=9_key:z",
		"\"quoted":         "\"quoted",
		`org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="b"; `: `org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="b"; `,
	} {
		got, err := secrets.Read(t.Context(), writeSecretFile(t, text))
		if err != nil || got.Reveal() != want {
			t.Errorf("%q: got %q, %v", text, got.Reveal(), err)
		}
	}
}

// Without a warning, authentication with such a value fails with no hint of the cause. The value
// may also be the real password, so rejecting it would lock its user out.
func TestWarnings_ReportExtraTextWithoutTheSecret(t *testing.T) {
	for text, want := range map[string]string{
		"hush \n":                  "an invisible character",
		"hush\u00a0":               "an invisible character",
		"hush\u200b":               "an invisible character",
		"\thush":                   "an invisible character",
		"KAFKA_ADMIN=hush":         "starts with a name",
		"export password=hush":     "starts with a name",
		"ssl.key.password = hush":  "starts with a name",
		"password: hush":           "starts with a name",
		"'hush'":                   "in quotes",
		"hush\r\n\r\n# of staging": "multiple lines",
		"hush":                     "",
		"two words":                "",
	} {
		source := writeSecretFile(t, text)
		if got, err := secrets.Read(t.Context(), source); err != nil || got.Reveal() != strings.ReplaceAll(strings.TrimRight(text, "\r\n"), "\r\n", "\n") {
			t.Errorf("%q: got %q, %v", text, got.Reveal(), err)
		}
		warnings := secrets.Warnings(config.File{Secrets: []config.PlacedSecret{{At: config.Problem{Line: 7}, From: source}}})
		if want == "" {
			if len(warnings) > 0 {
				t.Errorf("%q: unexpected warnings: %v", text, warnings)
			}
			continue
		}
		if len(warnings) != 1 || warnings[0].Line != 7 || !strings.Contains(warnings[0].Message, want) || strings.Contains(warnings[0].Message, "hush") {
			t.Errorf("%q: want %q and not the secret, got %v", text, want, warnings)
		}
	}
}

func TestRead_RejectsEmptyAndVaultFiles(t *testing.T) {
	for text, want := range map[string]string{"$ANSIBLE_VAULT;1.1;AES256\n6162": "Ansible Vault", "\ufeff \r\n": "it is empty"} {
		if _, err := secrets.Read(t.Context(), writeSecretFile(t, text)); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "6162") {
			t.Errorf("%q: got %v", text, err)
		}
	}
}

func TestRead_RejectsOtherEncodings(t *testing.T) {
	for text, want := range map[string]string{
		"hush\xe4\n":           "line 1 contains a character that is damaged, or in an encoding such as Windows-1252",
		"h\x00u\x00s\x00h\x00": "line 1 contains a NUL byte, as UTF-16 without a byte order mark",
	} {
		source := writeSecretFile(t, text)
		_, err := secrets.Read(t.Context(), source)
		if err == nil || !strings.Contains(err.Error(), source.File+": "+want) || strings.Contains(err.Error(), "hush") {
			t.Errorf("%q: got %v, want the file and %q", text, err, want)
		}
	}
}

// A newline in a value would inject another key into the controller's properties file.
func TestFill_RejectsMultilineSecret(t *testing.T) {
	source := &config.SecretSource{Command: []string{"printf", `hush\nprocess.roles=broker`}}
	m := config.Migration{Nodes: []config.Node{{Node: cluster.Node{ID: 3001, Role: cluster.Controller},
		Settings: []config.Setting{{Key: "ssl.key.password", Secret: &config.LateSecret{From: source}}}}}}
	if err := secrets.Fill(t.Context(), m); err == nil || !strings.Contains(err.Error(), "it has multiple lines") || strings.Contains(err.Error(), "hush") {
		t.Errorf("got %v", err)
	}
}

func TestWarnings_ReportAnUnsupportedEncoding(t *testing.T) {
	warnings := secrets.Warnings(config.File{Secrets: []config.PlacedSecret{{From: writeSecretFile(t, "hush\xe4")}}})
	if len(warnings) != 1 || !strings.Contains(warnings[0].Message, "UTF-8") || strings.Contains(warnings[0].Message, "hush") {
		t.Errorf("got %v", warnings)
	}
}
