package httpapi

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"

	"github.com/labstack/echo/v4"

	"migrator/internal/engine/status"
)

// responseCache keeps what was made of the newest statuses, so that it is made and compressed
// once for all who ask for the same.
type responseCache struct {
	mu sync.Mutex
	of map[cachedEdition]*cachedResponse
}

// cachedEdition is everything that a sheet's content depends on.
type cachedEdition struct {
	kind    string
	name    string // of the migration
	edition uint64 // 0: not told apart from others, so it is made anew
	second  int64  // of pages, which say how old things are
	reader  string // what one reader is shown and another is not
}

// cachedResponse is an answer; each of its forms is made when it is first asked for.
type cachedResponse struct {
	plain  func() ([]byte, error)
	packed func() ([]byte, error)
	tag    func() string
}

// smallest answer that is worth compressing.
const smallest = 1 << 10

func newCachedResponse(make func() ([]byte, error)) *cachedResponse {
	plain := sync.OnceValues(make)
	return &cachedResponse{plain: plain, packed: sync.OnceValues(func() ([]byte, error) {
		body, err := plain()
		if err != nil {
			return nil, err
		}
		var out bytes.Buffer
		w := gzip.NewWriter(&out)
		if _, err := w.Write(body); err != nil {
			return nil, err
		}
		err = w.Close() // which writes the rest
		return out.Bytes(), err
	}), tag: sync.OnceValue(func() string {
		body, _ := plain() // who asks for the tag has seen that there is one
		return tagOf(bytes.TrimSuffix(body, []byte("\n")))
	})}
}

// get finds one or begins it, and forgets those that a newer one replaces.
func (p *responseCache) get(key cachedEdition, make func() ([]byte, error)) *cachedResponse {
	if key.edition == 0 {
		return newCachedResponse(make)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if found, ok := p.of[key]; ok {
		return found
	}
	for old := range p.of {
		if old.name == key.name && (old.edition < key.edition || old.second != 0 && old.second < key.second) {
			delete(p.of, old)
		}
	}
	made := newCachedResponse(make)
	p.of[key] = made
	return made
}

// json is a whole status, with a line's end.
func (p *responseCache) json(s status.Status) *cachedResponse {
	return p.get(cachedEdition{kind: "json", name: s.Name, edition: s.Edition}, func() ([]byte, error) {
		body, err := json.Marshal(s)
		if err != nil {
			return nil, fmt.Errorf("encode the status of %s: %w", s.Name, err)
		}
		return append(body, '\n'), nil
	})
}

// handed are the paths whose answers are sheets: they are compressed already.
func handed(path string) bool { return path == "/" || path == "/fragment" || path == statusPath }

// writeCached gives a sheet in the form that the client takes.
func writeCached(c echo.Context, kind string, s *cachedResponse) error {
	body, err := s.plain()
	if err != nil {
		return err
	}
	h := c.Response().Header()
	h.Add(echo.HeaderVary, echo.HeaderAcceptEncoding)
	if len(body) >= smallest && strings.Contains(c.Request().Header.Get(echo.HeaderAcceptEncoding), "gzip") {
		if body, err = s.packed(); err != nil {
			return fmt.Errorf("compress the response: %w", err)
		}
		h.Set(echo.HeaderContentEncoding, "gzip")
	}
	return c.Blob(http.StatusOK, kind, body)
}
