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

// sender makes one delivery attempt. After an error, accepted lists the recipients that got the message anyway.
type sender func(ctx context.Context, r config.Receiver, to []string, m Message) (response string, accepted []string, err error)

var senders = map[string]sender{
	config.Webhook:   singleRecipient(sendWebhook),
	config.Slack:     singleRecipient(sendSlack),
	config.Mail:      sendMail,
	config.PagerDuty: singleRecipient(sendPagerDuty),
}

func singleRecipient(post func(context.Context, config.Receiver, Message) (string, error)) sender {
	return func(ctx context.Context, r config.Receiver, _ []string, m Message) (string, []string, error) {
		response, err := post(ctx, r, m)
		return response, nil, err
	}
}

// recipients lists the keys under which deliveries to a receiver are tracked: one for each
// address of a mail receiver, and otherwise the name of the receiver.
func recipients(r config.Receiver) []string {
	if len(r.To) == 0 {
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
	deliver, known := senders[r.Kind]
	if !known {
		return "", nil, fmt.Errorf("unknown receiver kind %q", r.Kind)
	}
	response, accepted, err = deliver(ctx, r, to, m)
	if err != nil {
		return "", accepted, &sendError{text: sanitize.Line(secrets.Redact(err.Error())), retryAfter: retryAfter(err), permanent: isPermanent(err)}
	}
	return sanitize.Line(secrets.Redact(response)), to, nil
}
