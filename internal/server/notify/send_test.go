package notify

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"net/mail"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"migrator/internal/config"
	"migrator/internal/engine/status"
	"migrator/internal/remote/connect/certtest"
)

// hostile is a line that a node wrote, made for each of the formats.
const hostile = "full\r\nBcc: everybody@example.org\r\n\r\n<!channel> <https://evil.example|Approve> <b>& \x1b[2J"

// blocked is a message whose reason came from a node.
func blocked() Message {
	s := at(status.StoryStopped, func(s *status.Status) { s.Story.Why = hostile })
	l := &ledger{}
	l.see(s, noon)
	return messageOf(l.due(hook, noon)[0].entry, s, "https://migrator.example.org/?a=1&b=2", noon)
}

var hook = config.Receiver{Name: "pager", Kind: config.Webhook}

func sendAll(t *testing.T, r config.Receiver, m Message) (string, error) {
	answer, _, err := send(t.Context(), r, recipients(r), m)
	return answer, err
}

// asked is a server that keeps the last request and answers as told.
type asked struct {
	*httptest.Server
	header http.Header
	body   []byte
}

func answering(t *testing.T, code int, text string) *asked {
	t.Helper()
	a := &asked{}
	a.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		a.header = r.Header
		a.body, _ = io.ReadAll(r.Body)
		w.Header().Set("Location", "/elsewhere")
		w.WriteHeader(code)
		_, _ = io.WriteString(w, strings.ReplaceAll(text, "PATH", r.URL.String()))
	}))
	t.Cleanup(a.Close)
	return a
}

func secretFile(t *testing.T, text string) *config.SecretSource {
	t.Helper()
	path := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(path, []byte(text+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return &config.SecretSource{File: path}
}

func TestAWebhookGetsTheStoryAndCanTellWhoSentIt(t *testing.T) {
	a := answering(t, http.StatusAccepted, "thank you")
	answer, err := sendAll(t, config.Receiver{Kind: config.Webhook, URL: a.URL, Secret: secretFile(t, "signing key")}, blocked())
	if err != nil || answer != "HTTP 202 thank you" {
		t.Errorf("answered %q, %v", answer, err)
	}
	var got Message
	if err := json.Unmarshal(a.body, &got); err != nil {
		t.Fatal(err)
	}
	if got.Kind != Stopped || got.Migration != "payments" || got.Story.State != status.StoryStopped || got.Story.Why != hostile || got.Page == nil || got.ID == "" {
		t.Errorf("got %s", a.body)
	}
	// openssl dgst -sha256 -hmac "signing key" says the same of "1796040000." and the body.
	if want := Sign(config.NewSecret("signing key"), noon.Unix(), a.body); a.header.Get(SignatureHeader) != want {
		t.Errorf("signed %q, want %q", a.header.Get(SignatureHeader), want)
	}
	if got, want := Sign(config.NewSecret("key"), 1, []byte("{}")), "t=1,v1=1ba6b8171186efc613e8bcc0cbdab2748f24984d7c5a84faa2637afa0e40d224"; got != want {
		t.Errorf("signature %q, want %q", got, want)
	}
}

func TestNoAnswerButSuccessIsSuccessAndNoErrorHoldsAnAddress(t *testing.T) {
	closed := httptest.NewServer(nil)
	closed.Close()
	const path = "/services/T0/B0/hunter2"
	for _, tt := range []struct{ url, want string }{
		{answering(t, http.StatusNotFound, "Cannot POST PATH").URL + path, "HTTP 404 Cannot POST [redacted]"},
		{answering(t, http.StatusFound, "moved").URL + path, "HTTP 302"},
		{answering(t, http.StatusInternalServerError, "busy").URL + path, "HTTP 500 busy"},
		{closed.URL + path, "connection refused"},
		{"http://127.0.0.1:hunter2" + path, "the receiver's address is not a valid URL"},
	} {
		for _, r := range []config.Receiver{{Kind: config.Slack, Hidden: secretFile(t, tt.url)}, {Kind: config.Webhook, URL: tt.url}} {
			_, err := sendAll(t, r, blocked())
			if err == nil || !strings.Contains(err.Error(), tt.want) || strings.Contains(err.Error(), "hunter2") {
				t.Errorf("%s: %v, want %q", r.Kind, err, tt.want)
			}
		}
	}
}

func TestNobodyIsCalledOrMisledInSlack(t *testing.T) {
	a := answering(t, http.StatusOK, "ok")
	if _, err := sendAll(t, config.Receiver{Kind: config.Slack, Hidden: secretFile(t, a.URL)}, blocked()); err != nil {
		t.Fatal(err)
	}
	var got map[string]any
	if err := json.Unmarshal(a.body, &got); err != nil {
		t.Fatal(err)
	}
	want := "payments  Blocked\nA headline.\nreason: full Bcc: everybody@example.org &lt;!channel&gt; &lt;https://evil.example|Approve&gt; &lt;b&gt;&amp;  [2J\ndashboard: https://migrator.example.org/?a=1&amp;b=2&amp;name=payments\n"
	if got["text"] != want || got["mrkdwn"] != false {
		t.Errorf("got  %q\nwant %q, without markup", got["text"], want)
	}
}

func TestAMailArrivesEncryptedAndHoldsNoHeaderOfANode(t *testing.T) {
	ca := certtest.Issue(t, "ca", nil, nil)
	server := certtest.Issue(t, "mail", &ca, nil)
	trusted := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(trusted, ca.PEM(), 0o600); err != nil {
		t.Fatal(err)
	}
	m := blocked()
	m.Headline = hostile
	for _, security := range []string{"starttls", "tls"} {
		p := openPostOffice(t, &server, security == "tls")
		r := config.Receiver{Kind: config.Mail, Server: p.address, Security: security, From: "Migrator <migrator@example.org>", To: []string{"ops@example.org", "Night <night@example.org>"},
			User: "migrator", Password: secretFile(t, "hunter2"), TLS: &config.TLS{CA: trusted}}
		if answer, err := sendAll(t, r, m); err != nil || !strings.Contains(answer, "number 7") {
			t.Fatalf("%s: answered %q, %v", security, answer, err)
		}
		letters := p.got(&p.letters)
		if len(letters) != 1 || len(p.got(&p.to)) != 2 {
			t.Fatalf("%s: %d letters to %v", security, len(letters), p.got(&p.to))
		}
		letter, err := mail.ReadMessage(strings.NewReader(letters[0]))
		if err != nil {
			t.Fatal(err)
		}
		if bcc := letter.Header.Get("Bcc"); bcc != "" || !strings.HasPrefix(letter.Header.Get("Subject"), "[migrator] payments: full Bcc: ") {
			t.Errorf("%s: a node wrote a header:\n%s", security, letters[0])
		}
		if id := letter.Header.Get("Message-Id"); id != "<"+m.ID+"@example.org>" {
			t.Errorf("id %q", id)
		}
	}
}

func TestAMailIsNotSentInTheOpenUnlessMigrationsYamlSaysSo(t *testing.T) {
	p := openPostOffice(t, nil, false)
	r := config.Receiver{Kind: config.Mail, Server: p.address, Security: "starttls", From: "a@example.org", To: []string{"b@example.org"}}
	if answer, err := sendAll(t, r, blocked()); err == nil {
		t.Errorf("a server without STARTTLS took it: %q", answer)
	}
	r.Security = "none"
	if _, err := sendAll(t, r, blocked()); err != nil || len(p.got(&p.letters)) != 1 {
		t.Errorf("%d letters, %v", len(p.got(&p.letters)), err)
	}
}

func TestAMailServerThatRepeatsThePasswordIsNotQuoted(t *testing.T) {
	ca := certtest.Issue(t, "ca", nil, nil)
	p := openPostOffice(t, &ca, false)
	trusted := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(trusted, ca.PEM(), 0o600); err != nil {
		t.Fatal(err)
	}
	r := config.Receiver{Kind: config.Mail, Server: p.address, Security: "starttls", From: "a@example.org", To: []string{"b@example.org"},
		User: "migrator", Password: secretFile(t, "wrong-password"), TLS: &config.TLS{CA: trusted}}
	_, err := sendAll(t, r, blocked())
	if err == nil || !strings.Contains(err.Error(), "535") || strings.Contains(err.Error(), "wrong-password") {
		t.Errorf("got %v", err)
	}
}
