package config

import "slices"

// The kinds of receivers.
const (
	Webhook   = "webhook"
	Slack     = "slack"
	Mail      = "mail"
	PagerDuty = "pagerduty"
)

// receiverKind is everything that differs between receivers, apart from the request that package notify sends.
type receiverKind struct {
	name, product string
	keys          []string // in addition to name, kind and tls
	read          func(c *checker, at string, raw rawReceiver, kind receiverKind, out *Receiver)
	defaultURL    string
	secretURL     bool
	routingKey    string // the product's term for routing_key, if it requires one
	incidents     bool   // see TracksIncidents
}

var receiverKinds = []receiverKind{
	{name: Webhook, keys: []string{"url", "secret"}, read: (*checker).readHTTP},
	{name: Slack, product: "Slack", keys: []string{"url"}, read: (*checker).readHTTP, secretURL: true},
	{name: Mail, keys: []string{"server", "security", "from", "to", "user", "password"}, read: (*checker).readMail},
	{name: PagerDuty, product: "PagerDuty", keys: []string{"url", "routing_key"}, read: (*checker).readHTTP, incidents: true,
		routingKey: "Events API v2 integration key", defaultURL: "https://events.pagerduty.com/v2/enqueue"},
}

// ReceiverKinds returns the valid values of a receiver's kind.
func ReceiverKinds() []string {
	var names []string
	for _, kind := range receiverKinds {
		names = append(names, kind.name)
	}
	return names
}

func (r Receiver) kind() receiverKind {
	if i := slices.IndexFunc(receiverKinds, func(k receiverKind) bool { return k.name == r.Kind }); i >= 0 {
		return receiverKinds[i]
	}
	return receiverKind{}
}

// TracksIncidents reports whether each message opens an incident, which migrator must resolve.
// Such a receiver deduplicates events by key, and ignores the resolution of an unknown key.
func (r Receiver) TracksIncidents() bool { return r.kind().incidents }

// Product is the name of the service behind the receiver, or empty for a generic protocol.
func (r Receiver) Product() string { return r.kind().product }
