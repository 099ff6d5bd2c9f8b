package auth

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/coreos/go-oidc/v3/oidc"

	"migrator/internal/base/limit"
	"migrator/internal/base/sanitize"
)

// bounded makes go-oidc and oauth2 use a client with limits on time and size.
func (p *Provider) bounded(ctx context.Context) context.Context {
	return oidc.ClientContext(ctx, &http.Client{Timeout: requestTimeout, Transport: limitedTransport{p.transport}})
}

type limitedTransport struct{ http.RoundTripper }

func (t limitedTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := t.RoundTripper.RoundTrip(r)
	if err == nil {
		response.Body = struct {
			io.Reader
			io.Closer
		}{limit.ProviderResponse.Reader(response.Body), response.Body}
	}
	return response, err
}

// failure describes a failed request for the login page and the log. The libraries
// quote response bodies, which may be long or repeat the secrets of the request.
func (p *Provider) failure(request string, err error, secrets ...string) error {
	text := err.Error()
	for _, secret := range secrets {
		if secret != "" {
			text = strings.ReplaceAll(text, secret, "[redacted]")
		}
	}
	return fmt.Errorf("%s of the OpenID Connect provider %s failed: %s", request, p.cfg.Issuer, sanitize.Line(text))
}
