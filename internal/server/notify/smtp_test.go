package notify

import (
	"crypto/tls"
	"encoding/base64"
	"io"
	"net"
	"net/textproto"
	"slices"
	"strings"
	"sync"
	"testing"

	"migrator/internal/remote/connect/certtest"
)

// fakeSMTPServer listens on 127.0.0.1 and records the messages that it receives.
type fakeSMTPServer struct {
	address   string
	tlsConfig *tls.Config // nil disables STARTTLS
	secure    bool        // implicit TLS

	mu       sync.Mutex
	messages []string
	to       []string
	logins   []string
	unknown  []string // arguments of RCPT that are rejected
}

func startSMTPServer(t *testing.T, party *certtest.Party, secure bool) *fakeSMTPServer {
	t.Helper()
	socket, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	p := &fakeSMTPServer{address: socket.Addr().String(), secure: secure}
	if party != nil {
		p.tlsConfig = &tls.Config{Certificates: []tls.Certificate{party.TLS()}}
	}
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			conn, err := socket.Accept()
			if err != nil {
				return
			}
			wg.Go(func() { p.serve(conn) })
		}
	})
	t.Cleanup(func() { _ = socket.Close(); wg.Wait() })
	return p
}

func (p *fakeSMTPServer) serve(conn net.Conn) {
	defer func() { _ = conn.Close() }()
	encrypted := p.secure
	if p.secure {
		conn = tls.Server(conn, p.tlsConfig)
	}
	text := textproto.NewConn(conn)
	reply := func(line string) { _ = text.PrintfLine("%s", line) }
	reply("220 post office")
	for {
		line, err := text.ReadLine()
		if err != nil {
			return
		}
		verb, rest, _ := strings.Cut(line, " ")
		switch strings.ToUpper(verb) {
		case "EHLO":
			reply("250-post office")
			if p.tlsConfig != nil && !encrypted {
				reply("250-STARTTLS")
			}
			if encrypted {
				reply("250-AUTH LOGIN PLAIN")
			}
			reply("250 8BITMIME")
		case "STARTTLS":
			reply("220 go ahead")
			conn, encrypted = tls.Server(conn, p.tlsConfig), true
			text = textproto.NewConn(conn)
		case "AUTH":
			login, _ := base64.StdEncoding.DecodeString(strings.TrimPrefix(rest, "PLAIN "))
			p.record(&p.logins, string(login))
			if !strings.HasSuffix(string(login), "\x00hunter2") {
				reply("535 who is " + string(login))
				continue
			}
			reply("235 welcome")
		case "RCPT":
			if p.rejects(rest) {
				reply("550 5.1.1 user unknown")
				continue
			}
			p.record(&p.to, rest)
			reply("250 ok")
		case "DATA":
			reply("354 go on")
			msg, err := io.ReadAll(text.DotReader())
			if err != nil {
				return
			}
			p.record(&p.messages, string(msg))
			reply("250 kept as number 7")
		case "QUIT":
			reply("221 bye")
			return
		default:
			reply("250 ok")
		}
	}
}

func (p *fakeSMTPServer) rejects(rcpt string) bool {
	return slices.Contains(p.snapshot(&p.unknown), rcpt)
}

func (p *fakeSMTPServer) record(list *[]string, value string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	*list = append(*list, value)
}

func (p *fakeSMTPServer) snapshot(list *[]string) []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return append([]string(nil), *list...)
}
