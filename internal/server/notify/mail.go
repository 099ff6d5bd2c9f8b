package notify

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	netmail "net/mail"
	"slices"
	"strconv"
	"strings"

	"github.com/wneessen/go-mail"
	"github.com/wneessen/go-mail/smtp"

	"migrator/internal/config"
	"migrator/internal/config/secrets"
	"migrator/internal/remote/connect"
)

// mailRecipient is the key under which deliveries to one address are tracked.
func mailRecipient(r config.Receiver, address string) string { return r.Name + " " + address }

func sendMail(ctx context.Context, r config.Receiver, to []string, m Message) (response string, accepted []string, err error) {
	msg, err := composeMail(r, m)
	if err != nil {
		return "", nil, err
	}
	client, err := mailClient(ctx, r)
	if err != nil {
		return "", nil, err
	}
	conn, err := client.DialToSMTPClientWithContext(ctx)
	if err != nil {
		return "", nil, fmt.Errorf("mail server %s: %w", r.Server, err)
	}
	response, accepted, err = transmit(conn, r, to, msg)
	_ = client.CloseWithSMTPClient(conn) // a failed QUIT does not affect the delivery
	if err != nil {
		return "", accepted, fmt.Errorf("mail server %s: %w", r.Server, err)
	}
	return r.Server + " accepted the message: " + response, accepted, nil
}

// transmit runs one SMTP transaction and delivers to every recipient that the server
// accepts. The library's own Send abandons the transaction if any recipient is rejected.
func transmit(conn *smtp.Client, r config.Receiver, to []string, msg *mail.Msg) (response string, accepted []string, err error) {
	from, err := msg.GetSender(false)
	if err != nil {
		return "", nil, err
	}
	if err := conn.Mail(from); err != nil {
		return "", nil, fmt.Errorf("sender %s was rejected: %w", from, err)
	}
	var rejected error
	for _, address := range r.To {
		key := mailRecipient(r, address)
		if !slices.Contains(to, key) || slices.Contains(accepted, key) {
			continue
		}
		if err := addRecipient(conn, address); err != nil {
			rejected = errors.Join(rejected, fmt.Errorf("recipient %s was rejected: %w", address, err))
			continue
		}
		accepted = append(accepted, key)
	}
	if len(accepted) == 0 {
		return "", nil, rejected
	}
	if response, err = writeData(conn, msg); err != nil {
		return "", nil, errors.Join(err, rejected)
	}
	if rejected != nil {
		return "", accepted, fmt.Errorf("%w; the other recipients received the message", rejected)
	}
	return response, accepted, nil
}

func addRecipient(conn *smtp.Client, address string) error {
	parsed, err := netmail.ParseAddress(address)
	if err != nil {
		return err
	}
	parsed.Name = ""
	return conn.Rcpt(parsed.String())
}

func writeData(conn *smtp.Client, msg *mail.Msg) (response string, err error) {
	w, err := conn.Data()
	if err != nil {
		return "", err
	}
	if _, err := msg.WriteTo(w); err != nil {
		return "", err
	}
	if err := w.Close(); err != nil {
		return "", err
	}
	if data, ok := w.(*smtp.DataCloser); ok {
		response = data.ServerResponse()
	}
	return response, nil
}

// composeMail builds a plain text message, so that output from a node cannot inject markup.
func composeMail(r config.Receiver, m Message) (*mail.Msg, error) {
	msg := mail.NewMsg(mail.WithNoDefaultUserAgent())
	if err := msg.From(r.From); err != nil {
		return nil, fmt.Errorf("invalid sender %q: %w", r.From, err)
	}
	if err := msg.To(r.To...); err != nil {
		return nil, fmt.Errorf("invalid recipients: %w", err)
	}
	msg.Subject("[migrator] " + m.subject())
	msg.SetDateWithValue(m.Time)
	from := msg.GetFrom()[0].Address
	msg.SetMessageIDWithValue(m.ID + from[strings.LastIndex(from, "@"):]) // stable across retries, so that mail clients deduplicate it
	msg.SetGenHeader("Auto-Submitted", "auto-generated")
	msg.SetBodyString(mail.TypeTextPlain, m.text())
	return msg, nil
}

func mailClient(ctx context.Context, r config.Receiver) (*mail.Client, error) {
	host, port, err := net.SplitHostPort(r.Server)
	if err != nil {
		return nil, fmt.Errorf("mail server %s: %w", r.Server, err)
	}
	number, err := strconv.Atoi(port)
	if err != nil {
		return nil, fmt.Errorf("mail server %s: %w", r.Server, err)
	}
	tlsConfig, err := connect.Client(ctx, r.TLS)
	if err != nil {
		return nil, err
	}
	if tlsConfig.ServerName == "" {
		tlsConfig.ServerName = host
	}
	policy := mail.NoTLS // plaintext or implicit TLS
	if r.Security == "starttls" {
		policy = mail.TLSMandatory
	}
	options := []mail.Option{mail.WithPort(number), mail.WithTimeout(sendTimeout), mail.WithTLSConfig(tlsConfig), mail.WithTLSPolicy(policy),
		mail.WithDialContextFunc(dialer(ctx, r.Security == "tls", tlsConfig))}
	if r.User != "" {
		password, err := secrets.Read(ctx, r.Password)
		if err != nil {
			return nil, err
		}
		options = append(options, mail.WithUsername(r.User), mail.WithPassword(password.Reveal()),
			mail.WithOpportunisticSMTPAuth(mail.SMTPAuthPlain, mail.SMTPAuthLogin, mail.SMTPAuthSCRAMSHA256, mail.SMTPAuthCramMD5))
	}
	return mail.NewClient(host, options...)
}

// dialer returns a dial function whose connection closes when sendCtx is done. The library honors
// the context only while it connects.
func dialer(sendCtx context.Context, implicitTLS bool, tlsConfig *tls.Config) mail.DialContextFunc {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		var d net.Dialer
		raw, err := d.DialContext(ctx, network, address)
		if err != nil {
			return nil, err
		}
		context.AfterFunc(sendCtx, func() { _ = raw.Close() })
		if !implicitTLS {
			return raw, nil
		}
		conn := tls.Client(raw, tlsConfig)
		return conn, conn.HandshakeContext(ctx)
	}
}
