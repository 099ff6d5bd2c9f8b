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

// hostile is node output that attempts an injection into each message format.
const hostile = "full\r\nBcc: everybody@example.org\r\n\r\n<!channel> <https://evil.example|Approve> <b>& \x1b[2J"

// blockedMessage returns a message whose reason is hostile node output.
func blockedMessage() Message {
	s := newStatus(status.StoryStopped, func(s *status.Status) { s.Story.Why = hostile })
	l := &ledger{}
	l.observe(s, noon)
	return newMessage(l.due(hook, noon)[0].entry, s, "https://migrator.example.org/?a=1&b=2", noon)
}

var hook = config.Receiver{Name: "pager", Kind: config.Webhook}

func sendAll(t *testing.T, r config.Receiver, m Message) (string, error) {
	response, _, err := send(t.Context(), r, recipients(r), m)
	return response, err
}

// recordingServer records the last request and returns a fixed response.
type recordingServer struct {
	*httptest.Server
	header http.Header
	body   []byte
}

func newRecordingServer(t *testing.T, code int, text string) *recordingServer {
	t.Helper()
	a := &recordingServer{}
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

func TestWebhook_SendsSignedSummary(t *testing.T) {
	a := newRecordingServer(t, http.StatusAccepted, "thank you")
	response, err := sendAll(t, config.Receiver{Kind: config.Webhook, URL: a.URL, Secret: secretFile(t, "signing key")}, blockedMessage())
	if err != nil || response != "HTTP 202 thank you" {
		t.Errorf("response %q, %v", response, err)
	}
	var got Message
	if err := json.Unmarshal(a.body, &got); err != nil {
		t.Fatal(err)
	}
	if got.Kind != Stopped || got.Migration != "payments" || got.Story.State != status.StoryStopped || got.Story.Why != hostile || got.Page == nil || got.ID == "" {
		t.Errorf("got %s", a.body)
	}
	// The signature equals `openssl dgst -sha256 -hmac "signing key"` of "1796040000." and the
	// body.
	if want := Sign(config.NewSecret("signing key"), noon.Unix(), a.body); a.header.Get(SignatureHeader) != want {
		t.Errorf("signed %q, want %q", a.header.Get(SignatureHeader), want)
	}
	if got, want := Sign(config.NewSecret("key"), 1, []byte("{}")), "t=1,v1=1ba6b8171186efc613e8bcc0cbdab2748f24984d7c5a84faa2637afa0e40d224"; got != want {
		t.Errorf("signature %q, want %q", got, want)
	}
}

func TestPost_RequiresSuccessAndRedactsURL(t *testing.T) {
	closed := httptest.NewServer(nil)
	closed.Close()
	const path = "/services/T0/B0/hunter2"
	for _, tt := range []struct{ url, want string }{
		{newRecordingServer(t, http.StatusNotFound, "Cannot POST PATH").URL + path, "HTTP 404 Cannot POST [redacted]"},
		{newRecordingServer(t, http.StatusFound, "moved").URL + path, "HTTP 302"},
		{newRecordingServer(t, http.StatusInternalServerError, "busy").URL + path, "HTTP 500 busy"},
		{closed.URL + path, "connection refused"},
		{"http://127.0.0.1:hunter2" + path, "the receiver's address is not a valid URL"},
	} {
		for _, r := range []config.Receiver{{Kind: config.Slack, Hidden: secretFile(t, tt.url)}, {Kind: config.Webhook, URL: tt.url}} {
			_, err := sendAll(t, r, blockedMessage())
			if err == nil || !strings.Contains(err.Error(), tt.want) || strings.Contains(err.Error(), "hunter2") {
				t.Errorf("%s: %v, want %q", r.Kind, err, tt.want)
			}
		}
	}
}

func TestSlack_EscapesMentionsAndLinks(t *testing.T) {
	a := newRecordingServer(t, http.StatusOK, "ok")
	if _, err := sendAll(t, config.Receiver{Kind: config.Slack, Hidden: secretFile(t, a.URL)}, blockedMessage()); err != nil {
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

func TestMail_UsesTLSAndPreventsHeaderInjection(t *testing.T) {
	ca := certtest.Issue(t, "ca", nil, nil)
	server := certtest.Issue(t, "mail", &ca, nil)
	trusted := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(trusted, ca.PEM(), 0o600); err != nil {
		t.Fatal(err)
	}
	m := blockedMessage()
	m.Headline = hostile
	for _, security := range []string{"starttls", "tls"} {
		p := startSMTPServer(t, &server, security == "tls")
		r := config.Receiver{Kind: config.Mail, Server: p.address, Security: security, From: "Migrator <migrator@example.org>", To: []string{"ops@example.org", "Night <night@example.org>"},
			User: "migrator", Password: secretFile(t, "hunter2"), TLS: &config.TLS{CA: trusted}}
		if response, err := sendAll(t, r, m); err != nil || !strings.Contains(response, "number 7") {
			t.Fatalf("%s: response %q, %v", security, response, err)
		}
		messages := p.snapshot(&p.messages)
		if len(messages) != 1 || len(p.snapshot(&p.to)) != 2 {
			t.Fatalf("%s: %d messages to %v", security, len(messages), p.snapshot(&p.to))
		}
		msg, err := mail.ReadMessage(strings.NewReader(messages[0]))
		if err != nil {
			t.Fatal(err)
		}
		if bcc := msg.Header.Get("Bcc"); bcc != "" || !strings.HasPrefix(msg.Header.Get("Subject"), "[migrator] payments: full Bcc: ") {
			t.Errorf("%s: node output injected a header:\n%s", security, messages[0])
		}
		if id := msg.Header.Get("Message-Id"); id != "<"+m.ID+"@example.org>" {
			t.Errorf("id %q", id)
		}
	}
}

func TestMail_PlaintextRequiresOptIn(t *testing.T) {
	p := startSMTPServer(t, nil, false)
	r := config.Receiver{Kind: config.Mail, Server: p.address, Security: "starttls", From: "a@example.org", To: []string{"b@example.org"}}
	if response, err := sendAll(t, r, blockedMessage()); err == nil {
		t.Errorf("the message was sent to a server without STARTTLS: %q", response)
	}
	r.Security = "none"
	if _, err := sendAll(t, r, blockedMessage()); err != nil || len(p.snapshot(&p.messages)) != 1 {
		t.Errorf("%d messages, %v", len(p.snapshot(&p.messages)), err)
	}
}

func TestMail_RedactsEchoedPassword(t *testing.T) {
	ca := certtest.Issue(t, "ca", nil, nil)
	p := startSMTPServer(t, &ca, false)
	trusted := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(trusted, ca.PEM(), 0o600); err != nil {
		t.Fatal(err)
	}
	r := config.Receiver{Kind: config.Mail, Server: p.address, Security: "starttls", From: "a@example.org", To: []string{"b@example.org"},
		User: "migrator", Password: secretFile(t, "wrong-password"), TLS: &config.TLS{CA: trusted}}
	_, err := sendAll(t, r, blockedMessage())
	if err == nil || !strings.Contains(err.Error(), "535") || strings.Contains(err.Error(), "wrong-password") {
		t.Errorf("got %v", err)
	}
}
