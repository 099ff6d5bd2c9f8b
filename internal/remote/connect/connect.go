// Package connect opens the readers and clients of one cluster with what
// migrations.yaml says of TLS and users. Nothing is contacted and no secret is
// read before the first connection.
package connect

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/kafka/canary"
	"migrator/internal/kafka/kafkaread"
	"migrator/internal/zkread"
	"migrator/internal/zkread/zkconnect"
	"migrator/internal/zkread/zkwire"
)

// Brokers is the reader of the cluster's brokers.
func Brokers(k config.Kafka) (*kafkaread.Brokers, error) {
	return kafkaread.OpenBrokers(k.Bootstrap, kafkaread.WithLogin(login(k.TLS, k.SASL)...))
}

// Controllers is the reader of its controllers.
func Controllers(m config.Migration) (*kafkaread.Controllers, error) {
	addresses := map[int32]string{}
	for _, c := range m.Inventory().Controllers {
		addresses[c.ID] = net.JoinHostPort(c.Host, fmt.Sprint(c.Port))
	}
	return kafkaread.OpenControllers(addresses, kafkaread.WithLogin(login(m.Quorum.TLS, m.Quorum.SASL)...))
}

// Controller is the reader of the controller at one address.
func Controller(q config.Quorum, address string) (*kafkaread.Controller, error) {
	return kafkaread.OpenController(address, kafkaread.WithLogin(login(q.TLS, q.SASL)...))
}

// Leader is the controller at an address as our own client reaches it.
func Leader(q config.Quorum, address string) canary.Cluster {
	return canary.Cluster{Bootstrap: []string{address}, Login: login(q.TLS, q.SASL)}
}

// Canary is the cluster as our own client reaches it.
func Canary(k config.Kafka) canary.Cluster {
	return canary.Cluster{Bootstrap: k.Bootstrap, Login: login(k.TLS, k.SASL)}
}

// ZooKeeper is the way to the cluster's ZooKeeper.
func ZooKeeper(z config.ZooKeeper) zkread.Login {
	var out zkread.Login
	if z.TLS != nil {
		d := &dialer{t: new(*z.TLS)}
		if address, _ := zkconnect.Parse(z.Connect); len(address.Servers) == 1 && z.TLS.ServerName == "" {
			d.t.ServerName, _, _ = net.SplitHostPort(address.Servers[0]) // also for each address of that name
		}
		out.Dial = func(ctx context.Context, server string) (net.Conn, error) { return d.Dial(ctx, "tcp", server) }
	}
	if z.Digest != nil {
		out.Digest = func(ctx context.Context) (string, error) {
			password, err := secrets.Read(ctx, z.Digest.Password)
			return z.Digest.User + ":" + password.Reveal(), err
		}
	}
	if z.SASL != nil && z.SASL.Kerberos != nil {
		out.SASL = overZooKeeper(gssapi{z.SASL.Kerberos})
	} else if z.SASL != nil {
		out.SASL = zkwire.DigestMD5(z.SASL.User, text(z.SASL.Password))
	}
	return out
}

// Reader begins a session with the cluster's ZooKeeper.
func Reader(z config.ZooKeeper, sessionTimeout time.Duration) (*zkread.Reader, error) {
	return zkread.Open(z.Connect, sessionTimeout, ZooKeeper(z))
}

func login(t *config.TLS, s *config.SASL) []kgo.Opt {
	var out []kgo.Opt
	if t != nil {
		out = append(out, kgo.Dialer((&dialer{t: t}).Dial))
	}
	if s != nil {
		out = append(out, kgo.SASL(mechanism(s)))
	}
	return out
}

func mechanism(s *config.SASL) sasl.Mechanism {
	switch {
	case s.Kerberos != nil:
		return gssapi{s.Kerberos}
	case s.OAuth != nil:
		return bearer(s.OAuth)
	}
	password := text(s.Password)
	if s.Mechanism == "PLAIN" {
		return plain.Plain(func(ctx context.Context) (plain.Auth, error) {
			pass, err := password(ctx)
			return plain.Auth{User: s.User, Pass: pass}, err
		})
	}
	auth := func(ctx context.Context) (scram.Auth, error) {
		pass, err := password(ctx)
		return scram.Auth{User: s.User, Pass: pass, IsToken: s.DelegationToken}, err
	}
	if s.Mechanism == "SCRAM-SHA-256" {
		return scram.Sha256(auth)
	}
	return scram.Sha512(auth)
}

// text is a password, asked for at each login: a renewed one needs no restart.
func text(from *config.SecretSource) func(context.Context) (string, error) {
	return func(ctx context.Context) (string, error) {
		secret, err := secrets.Read(ctx, from)
		return secret.Reveal(), err
	}
}
