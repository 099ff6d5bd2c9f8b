package notify

import (
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	// patience is how long a message is retried. A critical alert and a resolution are
	// retried for longer: without them an outage goes unnoticed or an incident stays open.
	patience      = time.Hour
	alertPatience = 24 * time.Hour

	firstPause = 5 * time.Second
	mostPause  = 5 * time.Minute
	// maxRetryAfter bounds the delay that a receiver can request.
	maxRetryAfter = 15 * time.Minute
)

// attempt is the retry state of one message for one receiver.
type attempt struct {
	first, next time.Time
	pause       time.Duration
	// rejected ends the retries. It is not stored, so that the message is sent again after a
	// restart: PagerDuty also responds with 400 to a malformed routing key.
	rejected bool
}

func (t attempt) due(now time.Time) bool { return !t.rejected && !now.Before(t.next) }

// failed schedules the next attempt, with exponential backoff.
func (t attempt) failed(now time.Time) attempt {
	if t.first.IsZero() {
		t = attempt{first: now, pause: firstPause}
	}
	return attempt{first: t.first, next: now.Add(t.pause), pause: min(2*t.pause, mostPause)}
}

// sendError is a failed attempt, with the delay that the receiver requested.
type sendError struct {
	text       string
	retryAfter time.Duration
	permanent  bool // the same message would be rejected again
}

func (e *sendError) Error() string { return e.text }

// httpError classifies a response other than 2xx. Only a rejection of the content is permanent.
// Codes such as 403 and 404 also come from a proxy, or from a receiver that is being deployed.
func httpError(resp *http.Response, text string, now time.Time) error {
	delay := parseRetryAfter(resp.Header, now)
	invalid := slices.Contains([]int{http.StatusBadRequest, http.StatusRequestEntityTooLarge, http.StatusUnprocessableEntity}, resp.StatusCode)
	return &sendError{text: text, retryAfter: delay, permanent: invalid && delay == 0}
}

func isPermanent(err error) bool {
	e, ok := errors.AsType[*sendError](err)
	return ok && e.permanent
}

// retryAfter is the delay that the receiver requested with an error, or 0.
func retryAfter(err error) time.Duration {
	if e, ok := errors.AsType[*sendError](err); ok {
		return e.retryAfter
	}
	return 0
}

// parseRetryAfter reads both forms of the header (RFC 9110, section 10.2.3). A date is
// compared with the Date header if there is one, so that clock skew does not matter.
func parseRetryAfter(h http.Header, now time.Time) time.Duration {
	value := strings.TrimSpace(h.Get("Retry-After"))
	if seconds, err := strconv.ParseUint(value, 10, 32); err == nil || errors.Is(err, strconv.ErrRange) {
		return min(time.Duration(seconds)*time.Second, maxRetryAfter)
	}
	at, err := http.ParseTime(value)
	if err != nil {
		return 0
	}
	if date, err := http.ParseTime(h.Get("Date")); err == nil {
		now = date
	}
	return min(max(at.Sub(now), 0), maxRetryAfter)
}
