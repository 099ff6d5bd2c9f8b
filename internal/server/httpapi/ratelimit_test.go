package httpapi

import (
	"fmt"
	"net/http"
	"testing"
	"time"
)

func TestRateLimit_ThrottlesGuessesButNotVerifiedTokens(t *testing.T) {
	now := epoch
	s := newServer(t, waiting(), func(o *Options) { withToken(o); o.Now = func() time.Time { return now } })
	try := func(address, token string) int {
		return post(s, "/api/v1/migrations/payments/pause", "", func(r *http.Request) { bearer(token)(r); r.RemoteAddr = address }).Code
	}
	const addr, otherAddr = "192.0.2.1:9", "192.0.2.2:9"
	if code := try(addr, "s3cret"); code != http.StatusOK {
		t.Fatalf("valid token: HTTP %d", code)
	}
	for i := range 3 * failureBurst { // repeats of an outdated token do not count
		if code := try(addr, "old"); code != http.StatusForbidden {
			t.Fatalf("outdated token, attempt %d: HTTP %d", i, code)
		}
	}
	for i := range failureBurst - 1 {
		if code := try(addr, fmt.Sprint(i)); code != http.StatusForbidden {
			t.Fatalf("guess %d: HTTP %d", i, code)
		}
	}
	for name, row := range map[string]struct {
		address, token string
		want           int
	}{
		"one more guess":                     {addr, "next", http.StatusTooManyRequests},
		"previously verified token":          {addr, "s3cret", http.StatusOK},
		"valid token from another address":   {otherAddr, "s3cret", http.StatusOK},
		"invalid token from another address": {otherAddr, "next", http.StatusForbidden},
	} {
		if code := try(row.address, row.token); code != row.want {
			t.Errorf("%s: HTTP %d, want %d", name, code, row.want)
		}
	}
	now = now.Add(failureInterval)
	if code := try(addr, "next"); code != http.StatusForbidden {
		t.Errorf("after the failure interval: HTTP %d", code)
	}
}

func TestRateLimit_GroupsIPv6ByPrefix(t *testing.T) {
	for address, want := range map[string]string{"2001:db8::1": "2001:db8::/64", "2001:db8::ffff": "2001:db8::/64", "192.0.2.1": "192.0.2.1", "::ffff:192.0.2.1": "::ffff:192.0.2.1"} {
		if got := rateLimitKey(address); got != want {
			t.Errorf("the key for %s is %s, want %s", address, got, want)
		}
	}
}
