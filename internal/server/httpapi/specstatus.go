package httpapi

import (
	"cmp"
	"net/http"
	"strconv"
	"strings"

	"github.com/swaggest/openapi-go/openapi31"
)

// statusMeanings describes each status of the API other than 200.
var statusMeanings = map[int]string{
	http.StatusAccepted:              "The first of two approvals was recorded. The plan starts when a second approver approves the same digest.",
	http.StatusFound:                 "A browser without a session is sent to the login page.",
	http.StatusSeeOther:              "A command that was sent as a form was accepted. The browser is sent to the dashboard.",
	http.StatusNotModified:           "The response still has the ETag in If-None-Match.",
	http.StatusBadRequest:            "A parameter or the request body is invalid.",
	http.StatusUnauthorized:          "Credentials are missing, the session has ended, or the HTTP Basic password is wrong.",
	http.StatusForbidden:             "The bearer token is wrong, the user's role does not allow the request, or a page of another origin sent it.",
	http.StatusNotFound:              "The migration does not exist.",
	http.StatusConflict:              "The digest is missing or stale, or the retry refers to an earlier failure.",
	http.StatusRequestEntityTooLarge: "The request body is larger than 64 KiB. Nothing was executed.",
	http.StatusMisdirectedRequest:    "The service listens on loopback, and the Host header is neither a loopback name nor the host in service.url.",
	http.StatusUnprocessableEntity:   "The migration's current state does not allow the request, for example because a gate fails.",
	http.StatusTooManyRequests:       "Too many wrong tokens came from the client's address. Wait for the time in Retry-After.",
	http.StatusInternalServerError:   "The request failed inside the service.",
	http.StatusServiceUnavailable:    "The service is unhealthy or stopping, cannot write its journal, or did not respond in time.",
}

// statuses lists what the operation can return besides 200: its own statuses and
// those of the middleware.
func (o operation) statuses(login bool) []int {
	out := append([]int{http.StatusMisdirectedRequest, http.StatusInternalServerError}, o.otherStatuses...)
	if o.path == healthPath {
		return out
	}
	out = append(out, http.StatusUnauthorized, http.StatusForbidden, http.StatusTooManyRequests)
	if strings.Contains(o.path, ":name") {
		out = append(out, http.StatusNotFound)
	}
	if o.method == http.MethodPost {
		out = append(out, http.StatusBadRequest, http.StatusRequestEntityTooLarge)
	} else if login {
		out = append(out, http.StatusFound)
	}
	return out
}

// describeStatuses adds the responses beside 200 and default, whose content they share.
func (s *Server) describeStatuses(described *openapi31.Operation, o operation) {
	responses := described.Responses.MapOfResponseOrReferenceValues
	problem := described.Responses.Default.Response.WithDescription("The request was rejected or failed. A browser or a form gets HTML.")
	problem.Content["text/html"] = openapi31.MediaType{}
	if o.method == http.MethodPost && strings.HasPrefix(o.path, fleetPath) { // a form gets the cluster list with the results
		responses["200"].Response.Content["text/html"] = openapi31.MediaType{}
	}
	for _, status := range o.statuses(s.sessions.provider != nil) {
		response := &openapi31.Response{Description: statusMeanings[status]}
		switch {
		case status == http.StatusAccepted, status == http.StatusServiceUnavailable && o.path == healthPath:
			response.Content = responses["200"].Response.Content
		case status >= http.StatusBadRequest:
			response.Content = problem.Content
		}
		responses[strconv.Itoa(status)] = openapi31.ResponseOrReference{Response: response}
	}
}

// describeAccess states where this service is and which credentials it accepts.
func (s *Server) describeAccess(doc *openapi31.Spec) {
	doc.Servers = []openapi31.Server{{URL: cmp.Or(s.public.prefix, "/")}}
	doc.SetHTTPBearerTokenSecurity("bearerToken", "opaque", "A token from `migrator service token`, or the service's MIGRATOR_TOKEN.")
	doc.SetHTTPBasicSecurity("basicToken", "The same token as the password. The user name is not checked.")
	doc.Security = []map[string][]string{{"bearerToken": {}}, {"basicToken": {}}}
	switch {
	case s.sessions.provider != nil:
		doc.SetAPIKeySecurity("sessionCookie", sessionCookie, "cookie", "The session of a user who logged in with OpenID Connect.")
		doc.Security = append(doc.Security, map[string][]string{"sessionCookie": {}})
	case s.door.Load().open():
		doc.Security = append(doc.Security, anonymous())
	}
}

// anonymous is the security requirement that needs no credentials.
func anonymous() map[string][]string { return map[string][]string{} }
