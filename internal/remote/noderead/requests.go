package noderead

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"migrator/internal/base/panics"
	"migrator/internal/base/sanitize"
	"migrator/internal/config"
	"migrator/internal/kafka/kafkaread"
	"migrator/internal/remote"
)

// Request is a line of kafka.request.logger about a request version that Kafka 4.x removed.
type Request struct {
	ClientID, Principal, Software, Address string
	Name                                   string // such as "OFFSET_COMMIT v1"
}

var (
	deprecatedMark = []byte(`"requestApiVersionDeprecated":true`)
	requestMark    = []byte("Completed request:")
)

// ParseRequest reads one line. The request's body is discarded, because it may hold data.
func ParseRequest(line []byte) (Request, bool) {
	_, text, found := bytes.Cut(line, requestMark)
	if !found || !bytes.Contains(text, deprecatedMark) {
		return Request{}, false
	}
	var entry struct {
		RequestHeader struct {
			ClientID                    string
			RequestAPIKeyName           string
			RequestAPIVersion           int
			RequestAPIVersionDeprecated bool
		}
		Connection, Principal string
		ClientInformation     struct{ SoftwareName, SoftwareVersion string }
	}
	if json.NewDecoder(bytes.NewReader(text)).Decode(&entry) != nil || !entry.RequestHeader.RequestAPIVersionDeprecated {
		return Request{}, false
	}
	header, software := entry.RequestHeader, entry.ClientInformation
	out := Request{ClientID: sanitize.Line(header.ClientID), Principal: sanitize.Line(entry.Principal),
		Name: sanitize.Line(fmt.Sprintf("%s v%d", header.RequestAPIKeyName, header.RequestAPIVersion))}
	if software.SoftwareName != "unknown" {
		out.Software = sanitize.Line(strings.TrimSpace(software.SoftwareName + " " + software.SoftwareVersion))
	}
	// The connection is LOCAL:PORT-REMOTE:PORT-NUMBER.
	if parts := strings.Split(entry.Connection, "-"); len(parts) > 1 {
		out.Address = sanitize.Line(parts[1][:max(strings.LastIndexByte(parts[1], ':'), 0)])
	}
	return out, true
}

// maxRequests bounds the distinct requests that one poll keeps.
const maxRequests = 5000

// MaxRequestBytes is how much old clients may write to one broker's request log during a watch.
const MaxRequestBytes = 16 << 20

// RequestLog follows a broker's request log from the moment it is opened. One goroutine uses it.
type RequestLog struct {
	host    remote.Node
	cursors []FileCursor
	output  io.ReadCloser // of the log command

	mu    sync.Mutex
	seen  map[Request]bool
	size  int // see TakeSize
	ended error
}

// OpenRequestLog follows the configured logs, and kafka-request.log beside the first file,
// which is where Kafka's own logging configuration writes requests.
func OpenRequestLog(ctx context.Context, host remote.Node, logs config.Logs) (*RequestLog, error) {
	r := &RequestLog{host: host, seen: map[Request]bool{}}
	if streamer, ok := host.(Streamer); ok && len(logs.Argv) > 0 {
		var err error
		if r.output, err = streamer.Follow(ctx, logs.Argv); err != nil {
			return nil, err
		}
		go func() {
			defer panics.Contain(ctx)
			r.readOutput()
		}()
		return r, nil
	}
	if len(logs.Files) == 0 {
		return nil, ErrNoLogs
	}
	files := slices.Concat(logs.Files, []string{path.Join(path.Dir(logs.Files[0]), "kafka-request.log")})
	for _, file := range slices.Compact(slices.Sorted(slices.Values(files))) {
		end, err := host.Tail(ctx, file, remote.Cursor{FromEnd: true})
		if err != nil {
			return nil, err
		}
		r.cursors = append(r.cursors, FileCursor{Path: file, Cursor: end.Next})
	}
	return r, nil
}

func (r *RequestLog) readOutput() {
	lines := bufio.NewScanner(r.output)
	lines.Buffer(nil, remote.MaxTail)
	for lines.Scan() {
		r.add(lines.Bytes())
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.ended = cmp.Or(lines.Err(), io.ErrUnexpectedEOF)
}

func (r *RequestLog) add(line []byte) {
	request, ok := ParseRequest(line)
	r.mu.Lock()
	defer r.mu.Unlock()
	if bytes.Contains(line, deprecatedMark) && request.ClientID != kafkaread.ProbeClientID { // also a line that was cut
		r.size += len(line)
	}
	if ok && len(r.seen) < maxRequests {
		r.seen[request] = true
	}
}

// TakeSize returns how many bytes of old clients' requests were read since its last call.
func (r *RequestLog) TakeSize() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	size := r.size
	r.size = 0
	return size
}

// Poll returns the distinct requests since the last poll. After an error, lines may be missing.
// It does not chase a file that grows faster than it can be read.
func (r *RequestLog) Poll(ctx context.Context) ([]Request, error) {
	for i := range r.cursors {
		at := &r.cursors[i]
		for more := true; more && r.size <= MaxRequestBytes; { // with files, no other goroutine adds lines
			tailed, err := r.host.Tail(ctx, at.Path, at.Cursor)
			if err == nil && tailed.Lost {
				err = fmt.Errorf("%s was rotated before it was read", at.Path)
			}
			if err != nil {
				return r.take(), err
			}
			for line := range bytes.Lines(tailed.Data) {
				r.add(line)
			}
			at.Cursor, more = tailed.Next, tailed.More
		}
	}
	r.mu.Lock()
	ended := r.ended
	r.mu.Unlock()
	return r.take(), ended
}

func (r *RequestLog) take() []Request {
	r.mu.Lock()
	defer r.mu.Unlock()
	out := slices.Collect(maps.Keys(r.seen))
	clear(r.seen)
	return out
}

// Close ends the log command, if there is one.
func (r *RequestLog) Close() error {
	if r.output == nil {
		return nil
	}
	return r.output.Close()
}
