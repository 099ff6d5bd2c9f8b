package notify

import (
	"context"
	"fmt"
	"time"

	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/config/secrets"
)

// sendTimeout bounds one delivery attempt.
const sendTimeout = 15 * time.Second

// recipients lists the keys under which deliveries to a receiver are tracked: one for each
// address of a mail receiver, and otherwise the name of the receiver.
func recipients(r config.Receiver) []string {
	if r.Kind != config.Mail {
		return []string{r.Name}
	}
	var out []string
	for _, address := range r.To {
		out = union(out, []string{mailRecipient(r, address)})
	}
	return out
}

// send delivers one message to the given recipients of a receiver. It returns the
// response and the recipients that accepted the message, which may be some of them even
// with an error. Receivers often echo the request, so secrets are removed from both texts.
func send(ctx context.Context, r config.Receiver, to []string, m Message) (response string, accepted []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	switch r.Kind {
	case config.Webhook:
		response, err = sendWebhook(ctx, r, m)
	case config.Slack:
		response, err = sendSlack(ctx, r, m)
	case config.PagerDuty:
		response, err = sendPagerDuty(ctx, r, m)
	case config.Mail:
		response, accepted, err = sendMail(ctx, r, to, m)
	default:
		err = fmt.Errorf("unknown receiver kind %q", r.Kind)
	}
	if err != nil {
		return "", accepted, &sendError{text: sanitize.Line(secrets.Redact(err.Error())), retryAfter: retryAfter(err)}
	}
	return sanitize.Line(secrets.Redact(response)), to, nil
}
