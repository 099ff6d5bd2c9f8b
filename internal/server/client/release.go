package client

import (
	"cmp"
	"fmt"
	"io"
	"net/http"

	"migrator/internal/base/buildinfo"
	"migrator/internal/base/sanitize"
)

const (
	// releaseHeader is on every response of the service.
	releaseHeader = "Migrator-Release"
	// routingCode is the code of a refusal for a path or method that the service does not have.
	routingCode = "http"
)

// WarnTo makes the client write one warning to w if the service runs another release. Requests are
// still sent, because an operator must be able to pause a migration with whichever CLI is at hand.
// Call it before the first request.
func (c *Client) WarnTo(w io.Writer) { c.warnings = w }

func serviceRelease(response *http.Response) string {
	return cmp.Or(sanitize.Line(response.Header.Get(releaseHeader)), "1.2.0 or earlier") // those send no header
}

func (c *Client) checkRelease(response *http.Response) {
	own, other := buildinfo.Current(), serviceRelease(response)
	if other == own.Release {
		return
	}
	c.warned.Do(func() {
		fmt.Fprintf(c.warnings, "warning: this CLI is migrator %s, but the service at %s runs %s.\n"+
			"  Commands may fail or omit information. Install the same release on both hosts, and restart the service if it is the older one.\n",
			own, c.server, other)
	})
}

func (c *Client) describeMissingRoute(response *http.Response) string {
	return fmt.Sprintf("the service at %s (migrator %s) has no route %s %s. Use the CLI of that release, and check the path in --server",
		c.server, serviceRelease(response), response.Request.Method, response.Request.URL.EscapedPath())
}
