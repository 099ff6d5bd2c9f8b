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

// SignatureHeader has the value t=SECONDS,v1=HEX: the signing time and the HMAC-SHA256 of
// "SECONDS.BODY".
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

// Sign returns the value of SignatureHeader.
func Sign(key config.Secret, seconds int64, body []byte) string {
	at := strconv.FormatInt(seconds, 10)
	mac := hmac.New(sha256.New, []byte(key.Reveal()))
	mac.Write([]byte(at + "."))
	mac.Write(body)
	return "t=" + at + ",v1=" + hex.EncodeToString(mac.Sum(nil))
}

// post sends JSON and fails on any status other than 2xx. It does not follow redirects, so that a
// message signed for one receiver is never forwarded to another.
func post(ctx context.Context, r config.Receiver, header http.Header, body []byte) (string, error) {
	to := r.URL
	if r.Hidden != nil {
		hidden, err := secrets.Read(ctx, r.Hidden)
		if err != nil {
			return "", err
		}
		to = hidden.Reveal()
	}
	tlsConfig, err := connect.Client(ctx, r.TLS)
	if err != nil {
		return "", err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, to, bytes.NewReader(body))
	if err != nil {
		return "", errors.New("the receiver's address is not a valid URL") // the original error quotes the URL, which may be secret
	}
	req.Header = header
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("User-Agent", "migrator")
	// Messages are rare, so keep-alives are disabled.
	client := http.Client{Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: tlsConfig, DisableKeepAlives: true},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	resp, err := client.Do(req)
	if err != nil {
		return "", withoutURL(err)
	}
	defer func() { _ = resp.Body.Close() }() // read only
	respBody, _ := io.ReadAll(io.LimitReader(resp.Body, 4<<10))
	response := strings.TrimSpace(fmt.Sprintf("HTTP %d %s", resp.StatusCode, redactURL(string(respBody), req.URL)))
	if resp.StatusCode < 200 || resp.StatusCode > 299 {
		return "", httpError(resp, response, time.Now())
	}
	return response, nil
}

// withoutURL strips the URL that net/http adds to its errors.
func withoutURL(err error) error {
	var u *url.Error
	if errors.As(err, &u) {
		return u.Err
	}
	return err
}

// redactURL removes the parts of the URL that servers echo ("Cannot POST /services/T0/B0/token").
func redactURL(text string, u *url.URL) string {
	for _, part := range []string{u.String(), u.RequestURI(), u.EscapedPath(), u.Path, u.RawQuery} {
		if len(part) > 1 {
			text = strings.ReplaceAll(text, part, "[redacted]")
		}
	}
	return text
}
