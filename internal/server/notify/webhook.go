package notify

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/remote/connect"
)

// SignatureHeader holds t=SECONDS,v1=HEX: when a message was signed, and the HMAC-SHA256
// over "SECONDS.BODY".
const SignatureHeader = "Migrator-Signature"

func sendWebhook(ctx context.Context, r config.Receiver, m Message) (string, error) {
	body, err := json.Marshal(m)
	if err != nil {
		return "", fmt.Errorf("encode the message: %w", err)
	}
	key, err := secrets.Read(ctx, r.Secret)
	if err != nil {
		return "", err
	}
	header := http.Header{}
	if !key.Empty() {
		header.Set(SignatureHeader, Sign(key, m.Time.Unix(), body))
	}
	return post(ctx, r, header, body)
}

// Sign is the value of SignatureHeader.
func Sign(key config.Secret, seconds int64, body []byte) string {
	at := strconv.FormatInt(seconds, 10)
	mac := hmac.New(sha256.New, []byte(key.Reveal()))
	mac.Write([]byte(at + "."))
	mac.Write(body)
	return "t=" + at + ",v1=" + hex.EncodeToString(mac.Sum(nil))
}

// post sends JSON; anything but 2xx is a failure, a redirect too: what is signed for one
// receiver is not handed on to another.
func post(ctx context.Context, r config.Receiver, header http.Header, body []byte) (string, error) {
	to := r.URL
	if r.Hidden != nil {
		hidden, err := secrets.Read(ctx, r.Hidden)
		if err != nil {
			return "", err
		}
		to = hidden.Reveal()
	}
	trust, err := connect.Client(ctx, r.TLS)
	if err != nil {
		return "", err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, to, bytes.NewReader(body))
	if err != nil {
		return "", errors.New("the receiver's address is not a valid URL") // the cause quotes it
	}
	for key, values := range header {
		req.Header[key] = values
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("User-Agent", "migrator")
	// Messages are rare: no connection is kept for the next one.
	client := http.Client{Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: trust, DisableKeepAlives: true},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	resp, err := client.Do(req)
	if err != nil {
		return "", withoutURL(err)
	}
	defer func() { _ = resp.Body.Close() }() // read only
	said, _ := io.ReadAll(io.LimitReader(resp.Body, 4<<10))
	answer := strings.TrimSpace(fmt.Sprintf("HTTP %d %s", resp.StatusCode, hideURL(string(said), req.URL)))
	if resp.StatusCode < 200 || resp.StatusCode > 299 {
		return "", &sendError{text: answer, retryAfter: parseRetryAfter(resp.Header, time.Now())}
	}
	return answer, nil
}

// withoutURL is the cause alone: net/http puts the address before it.
func withoutURL(err error) error {
	var u *url.Error
	if errors.As(err, &u) {
		return u.Err
	}
	return err
}

// hideURL covers what of the address servers repeat ("Cannot POST /services/T0/B0/token").
func hideURL(text string, u *url.URL) string {
	for _, part := range []string{u.String(), u.RequestURI(), u.EscapedPath(), u.Path, u.RawQuery} {
		if len(part) > 1 {
			text = strings.ReplaceAll(text, part, "[redacted]")
		}
	}
	return text
}
