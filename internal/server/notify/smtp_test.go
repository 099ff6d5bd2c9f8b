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

// postOffice is a mail server on 127.0.0.1 that keeps what it gets.
type postOffice struct {
	address string
	show    *tls.Config // nil: knows no STARTTLS
	secure  bool        // TLS from the first byte

	mu      sync.Mutex
	letters []string
	to      []string
	logins  []string
	unknown []string // arguments of RCPT that are rejected
}

func openPostOffice(t *testing.T, party *certtest.Party, secure bool) *postOffice {
	t.Helper()
	socket, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	p := &postOffice{address: socket.Addr().String(), secure: secure}
	if party != nil {
		p.show = &tls.Config{Certificates: []tls.Certificate{party.TLS()}}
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

func (p *postOffice) serve(conn net.Conn) {
	defer func() { _ = conn.Close() }()
	encrypted := p.secure
	if p.secure {
		conn = tls.Server(conn, p.show)
	}
	text := textproto.NewConn(conn)
	say := func(line string) { _ = text.PrintfLine("%s", line) }
	say("220 post office")
	for {
		line, err := text.ReadLine()
		if err != nil {
			return
		}
		verb, rest, _ := strings.Cut(line, " ")
		switch strings.ToUpper(verb) {
		case "EHLO":
			say("250-post office")
			if p.show != nil && !encrypted {
				say("250-STARTTLS")
			}
			if encrypted {
				say("250-AUTH LOGIN PLAIN")
			}
			say("250 8BITMIME")
		case "STARTTLS":
			say("220 go ahead")
			conn, encrypted = tls.Server(conn, p.show), true
			text = textproto.NewConn(conn)
		case "AUTH":
			login, _ := base64.StdEncoding.DecodeString(strings.TrimPrefix(rest, "PLAIN "))
			p.keep(&p.logins, string(login))
			if !strings.HasSuffix(string(login), "\x00hunter2") {
				say("535 who is " + string(login))
				continue
			}
			say("235 welcome")
		case "RCPT":
			if p.rejects(rest) {
				say("550 5.1.1 user unknown")
				continue
			}
			p.keep(&p.to, rest)
			say("250 ok")
		case "DATA":
			say("354 go on")
			letter, err := io.ReadAll(text.DotReader())
			if err != nil {
				return
			}
			p.keep(&p.letters, string(letter))
			say("250 kept as number 7")
		case "QUIT":
			say("221 bye")
			return
		default:
			say("250 ok")
		}
	}
}

func (p *postOffice) rejects(rcpt string) bool { return slices.Contains(p.got(&p.unknown), rcpt) }

func (p *postOffice) keep(list *[]string, what string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	*list = append(*list, what)
}

func (p *postOffice) got(list *[]string) []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return append([]string(nil), *list...)
}
