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
	"migrator/internal/server/statusdoc"
)

// responseCache stores the responses for the latest statuses, so that each is rendered and
// compressed once for all clients.
type responseCache struct {
	mu sync.Mutex
	of map[cachedEdition]*cachedResponse
}

// cachedEdition is the cache key. It contains everything that a response depends on.
type cachedEdition struct {
	kind    string
	name    string // migration name
	edition uint64 // status version; 0 disables caching
	second  int64  // render time, for pages that show relative times
	reader  string // distinguishes user-specific content
}

// cachedResponse is a response whose body, compressed body and ETag are computed on first use.
type cachedResponse struct {
	plain   func() ([]byte, error)
	gzipped func() ([]byte, error)
	tag     func() string
}

// minGzipSize is the size of the smallest response that is worth compressing.
const minGzipSize = 1 << 10

func newCachedResponse(render func() ([]byte, error)) *cachedResponse {
	plain := sync.OnceValues(render)
	return &cachedResponse{plain: plain, gzipped: sync.OnceValues(func() ([]byte, error) {
		body, err := plain()
		if err != nil {
			return nil, err
		}
		var out bytes.Buffer
		w := gzip.NewWriter(&out)
		if _, err := w.Write(body); err != nil {
			return nil, err
		}
		err = w.Close() // flushes the remaining data
		return out.Bytes(), err
	}), tag: sync.OnceValue(func() string {
		body, _ := plain() // callers have already checked the error
		return computeETag(bytes.TrimSuffix(body, []byte("\n")))
	})}
}

// get returns the cached response or creates it, and evicts superseded entries.
func (p *responseCache) get(key cachedEdition, render func() ([]byte, error)) *cachedResponse {
	if key.edition == 0 {
		return newCachedResponse(render)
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
	response := newCachedResponse(render)
	p.of[key] = response
	return response
}

// json returns the complete status as JSON with a trailing newline.
func (p *responseCache) json(s status.Status) *cachedResponse {
	return p.get(cachedEdition{kind: "json", name: s.Name, edition: s.Edition}, func() ([]byte, error) {
		body, err := json.Marshal(statusdoc.Of(s))
		if err != nil {
			return nil, fmt.Errorf("encode the status of %s: %w", s.Name, err)
		}
		return append(body, '\n'), nil
	})
}

// handed reports whether a path is served from the response cache, which does its own compression.
func handed(path string) bool { return path == "/" || path == "/fragment" || path == statusPath }

// writeCached sends a cached response, compressed if the client accepts gzip.
func writeCached(c echo.Context, contentType string, s *cachedResponse) error {
	body, err := s.plain()
	if err != nil {
		return err
	}
	h := c.Response().Header()
	h.Add(echo.HeaderVary, echo.HeaderAcceptEncoding)
	if len(body) >= minGzipSize && strings.Contains(c.Request().Header.Get(echo.HeaderAcceptEncoding), "gzip") {
		if body, err = s.gzipped(); err != nil {
			return fmt.Errorf("compress the response: %w", err)
		}
		h.Set(echo.HeaderContentEncoding, "gzip")
	}
	return c.Blob(http.StatusOK, contentType, body)
}
