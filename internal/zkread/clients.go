package zkread

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"migrator/internal/base/humanize"
	"migrator/internal/base/sanitize"
	"migrator/internal/zkread/zkconnect"
	"migrator/internal/zkread/zkwire"
)

// Client is one open connection to a member of the ensemble.
type Client struct {
	Member  string
	Address string // host:port of the client
	Session int64
}

// Clients asks every member by the four-letter word cons, which must be in its
// 4lw.commands.whitelist; no session is opened for it. Without an answer of
// each the list would prove no absence, so one silent member is an error.
func Clients(ctx context.Context, connect string, login Login) ([]Client, error) {
	addr, err := zkconnect.Parse(connect)
	if err != nil {
		return nil, err
	}
	var out []Client
	for _, member := range addr.Members(ctx) {
		list, err := clientsAt(ctx, login, member)
		if err != nil {
			return nil, fmt.Errorf("send cons to ZooKeeper server %s: %w", member, err)
		}
		out = append(out, list...)
	}
	return out, nil
}

// Others are the addresses, without port, from which another process than this one has a
// session. Unless no member serves, each must respond: a firewall can refuse connections too.
func (r *Reader) Others(ctx context.Context) ([]string, error) {
	var out []string
	var refused error
	serving := false
	for _, member := range r.addr.Members(ctx) {
		list, err := clientsAt(ctx, r.login, member)
		serving = serving || len(list) > 0
		if err != nil {
			if refused = fmt.Errorf("send cons to ZooKeeper server %s: %w", member, err); !errors.Is(err, syscall.ECONNREFUSED) {
				return nil, refused
			}
		}
		if slices.ContainsFunc(list, func(c Client) bool { return !zkwire.Ours(c.Session) }) {
			if err := zkwire.AwaitOpening(ctx); err != nil {
				return nil, fmt.Errorf("wait for this service's own sessions to open: %w", err)
			}
		}
		for _, c := range list {
			if !zkwire.Ours(c.Session) {
				out = append(out, c.Address[:max(strings.LastIndexByte(c.Address, ':'), 0)])
			}
		}
	}
	if !serving {
		return nil, nil
	}
	return out, cmp.Or(refused, r.RequireAllServers(ctx))
}

// RequireAllServers fails if the ensemble has servers that the connect string omits, because their
// clients cannot be listed. ZooKeeper before 3.5 does not publish its servers.
func (r *Reader) RequireAllServers(ctx context.Context) error {
	const config = "/zookeeper/config" // outside the chroot
	n, err := r.ask(ctx, config, func() (node, error) {
		data, _, err := r.conn.Get(config)
		return node{data: data}, err
	})
	if servers, listed := strings.Count("\n"+string(n.data), "\nserver."), len(r.addr.Members(ctx)); servers > listed {
		return fmt.Errorf("the ensemble has %d servers, but zookeeper.connect lists %d, so the clients of the others are unknown", servers, listed)
	}
	return err
}

// clientsAt fails unless the list is complete. cons covers only the port that it is sent to,
// but srvr counts the connections of both the plain and the TLS port.
func clientsAt(ctx context.Context, login Login, addr string) ([]Client, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	var unlisted int
	for range 3 { // connections come and go between the two commands
		list, err := connectionsAt(ctx, login, addr)
		if err != nil || list == "" {
			return nil, err
		}
		stats, err := fourLetters(ctx, login, addr, "srvr", shortAnswer)
		count := connectionCount.FindStringSubmatch(stats)
		if count == nil {
			return nil, cmp.Or(err, errors.New("srvr does not report its connections: add srvr to its 4lw.commands.whitelist"))
		}
		total, _ := strconv.Atoi(count[1]) // the pattern has only digits
		if unlisted = total - strings.Count(list, "](queued="); unlisted <= 0 {
			return parseCons(addr, list), nil
		}
	}
	return nil, fmt.Errorf("it has %s on another client port, which cons does not list here", humanize.Count(unlisted, "connection", "connections"))
}

var connectionCount = regexp.MustCompile(`(?m)^Connections: (\d{1,9})`)

// connectionsAt returns the response to cons, or "" if the server is not serving.
func connectionsAt(ctx context.Context, login Login, addr string) (string, error) {
	text, err := fourLetters(ctx, login, addr, "cons", longAnswer)
	if err != nil {
		return "", err
	}
	switch {
	case strings.Contains(text, "not executed because it is not in the whitelist"):
		return "", errors.New("cons is not in its 4lw.commands.whitelist")
	case strings.Contains(text, noMajority):
		return "", nil // nobody has a session there
	case !strings.HasSuffix(strings.ReplaceAll(text, "\r", ""), "\n\n"): // the list ends in an empty line, in every version
		return "", fmt.Errorf("its list of clients was truncated after %d bytes", len(text))
	}
	return text, nil
}

// sessionLine captures the address and the session. Since Java 14, an IPv6 address is in brackets.
var sessionLine = regexp.MustCompile(`^\s*/(.*?)\[\d+\]\(.*?sid=0x([[:xdigit:]]{1,16})\b`)

// parseCons reads lines such as " /10.0.0.1:43312[1](queued=0,...,sid=0x100a,...)".
// A connection without a session is a four-letter word's, ours among them.
func parseCons(member, text string) []Client {
	var out []Client
	for line := range strings.Lines(text) {
		if m := sessionLine.FindStringSubmatch(line); m != nil {
			id, _ := strconv.ParseUint(m[2], 16, 64) // the pattern has at most 16 digits
			out = append(out, Client{Member: member, Address: sanitize.Line(m[1]), Session: int64(id)})
		}
	}
	return out
}
