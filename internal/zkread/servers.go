package zkread

import (
	"context"
	"errors"
	"fmt"
	"net"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	"migrator/internal/base/panics"
	"migrator/internal/base/sanitize"
)

// ServerState is what is known of one ZooKeeper member.
type ServerState string

const (
	// Serving: it says so itself.
	Serving ServerState = "serving"
	// Down: nothing accepts a connection at its address.
	Down ServerState = "down"
	// NotServing: it runs, but has no majority to serve with. One that lets
	// clients read all the same (readonlymode.enabled) is no better: it takes no
	// writes and shows what was true as it lost the others.
	NotServing ServerState = "not-serving"
	// Unanswered: it accepts connections and does not tell, mostly since
	// 4lw.commands.whitelist has no srvr. It is neither up nor down.
	Unanswered ServerState = "unknown"
)

// noMajority is in a member's answer to any word but isro while it serves nobody.
const noMajority = "not currently serving requests"

// Server is one member of the connect string.
type Server struct {
	Addr     string
	State    ServerState
	Mode     string // leader, follower, observer, standalone, read-only; "" when it did not tell
	Version  string // "" when it did not tell
	ReadOnly *bool  // nil when it did not tell
	Err      error  // why the state is not Serving
	// Behind is set for a leader whose last transaction precedes one that this reader has seen.
	Behind bool

	zxid uint64 // 0 when it did not tell
}

// OK says that the member is known to serve. Not OK is not down: see State.
func (s Server) OK() bool { return s.State == Serving }

// Servers asks each member by a four-letter word, at the same time, each for at
// most five seconds. The error is that of the context only; a member's own
// fault is in its Server.
func (r *Reader) Servers(ctx context.Context) ([]Server, error) {
	members := r.addr.Members(ctx)
	out, seen := make([]Server, len(members)), r.newestZxid.Load()
	var wait sync.WaitGroup
	for i, addr := range members {
		wait.Go(func() {
			defer panics.Contain(ctx)
			ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
			defer cancel()
			out[i] = askServer(ctx, r.login, addr)
		})
	}
	wait.Wait()
	for i, s := range out {
		if leads := s.Mode == "leader" || s.Mode == "standalone"; leads && s.zxid > 0 { // a follower may lag
			if out[i].Behind = s.zxid < seen; !out[i].Behind {
				r.newestZxid.Store(s.zxid)
			}
		}
	}
	return out, ctx.Err()
}

var lastZxid = regexp.MustCompile(`(?m)^Zxid: 0x([0-9a-f]{1,16})\b`)

// The library's own four-letter words cannot read servers of today (it wants a
// date of another shape), hence these.
func askServer(ctx context.Context, login Login, addr string) Server {
	s := Server{Addr: addr}
	text, err := fourLetters(ctx, login, addr, "srvr", shortAnswer)
	var opErr *net.OpError
	switch {
	case errors.As(err, &opErr) && opErr.Op == "dial":
		s.State, s.Err = Down, fmt.Errorf("connect to ZooKeeper server %s: %w", addr, err)
		return s
	case err != nil:
		s.State, s.Err = Unanswered, fmt.Errorf("send srvr to ZooKeeper server %s: %w", addr, err)
		return s
	case strings.Contains(text, noMajority):
		s.State, s.Err = NotServing, fmt.Errorf("ZooKeeper server %s is running but not serving requests, because it has no quorum", addr)
		return s
	}
	s.Mode, s.Version = parseSrvr(text)
	if m := lastZxid.FindStringSubmatch(text); m != nil {
		s.zxid, _ = strconv.ParseUint(m[1], 16, 64) // the pattern admits only valid numbers
	}
	if s.Mode == "" {
		s.State = Unanswered
		s.Err = fmt.Errorf("ZooKeeper server %s accepts connections but does not respond to srvr: add srvr to its 4lw.commands.whitelist", addr)
		return s
	}
	s.State = Serving
	s.ReadOnly = readOnly(ctx, login, addr, s.Mode)
	if s.ReadOnly != nil && *s.ReadOnly {
		s.State, s.Err = NotServing, fmt.Errorf("ZooKeeper server %s is in read-only mode: it has lost its quorum and rejects writes", addr)
	}
	return s
}

func readOnly(ctx context.Context, login Login, addr, mode string) *bool {
	yes, no := true, false
	if mode == "read-only" {
		return &yes
	}
	text, err := fourLetters(ctx, login, addr, "isro", shortAnswer)
	if err != nil {
		return nil
	}
	switch strings.TrimSpace(text) {
	case "ro":
		return &yes
	case "rw":
		return &no
	}
	return nil
}

func parseSrvr(text string) (mode, version string) {
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if v, ok := strings.CutPrefix(line, "Mode: "); ok {
			mode = sanitize.Line(v)
		}
		if v, ok := strings.CutPrefix(line, "Zookeeper version: "); ok {
			v, _, _ = strings.Cut(v, ",")
			v, _, _ = strings.Cut(v, "-")
			version = sanitize.Line(v)
		}
	}
	return mode, version
}
