package httpapi

import (
	"net/http"

	"github.com/labstack/echo/v4"
	"github.com/labstack/echo/v4/middleware"

	"migrator/internal/datadir/mirror"
	"migrator/internal/phases/gates"
	"migrator/internal/recovery/diagnosis"
	"migrator/internal/server/statusdoc"
	"migrator/web"
)

// maxBody bounds what a command may send.
const maxBody = 64 << 10

// eventsPath is a stream: to compress it would hold events back.
const eventsPath = "/api/v1/events"

const metricsPath = "/metrics"

const statusPath = "/api/v1/migrations/:name"

func (s *Server) routes() *echo.Echo {
	e := echo.New()
	e.HideBanner, e.HidePort = true, true
	e.IPExtractor = clientAddress(s.public, s.opts.Pages)
	e.HTTPErrorHandler = s.answerError
	e.Pre(s.recovering, headers, s.stripPrefix, s.knownHost, s.sameOrigin, s.token)
	e.Use(validateBody) // after routing, so that a rejected form is shown on its migration's page

	e.Use(middleware.GzipWithConfig(middleware.GzipConfig{MinLength: 1 << 10, Skipper: func(c echo.Context) bool { return c.Path() == eventsPath || handed(c.Path()) }}))
	s.register(e, s.operations())
	get := func(path string, h echo.HandlerFunc) { handle(e, http.MethodGet, path, h) }
	get(metricsPath, echo.WrapHandler(s.metrics()))
	if s.sessions.provider != nil {
		e.GET(loginPath, s.login)
		e.GET(callbackPath, s.loggedIn)
		e.POST(logoutPath, s.logout)
	}
	if s.opts.Simulator != nil {
		e.POST(faultsPath, requireOperator(s.named(s.injectFault)))
		e.POST(startPath, requireOperator(s.named(s.startSimulated)))
		get(inspectionPath, s.named(s.inspect))
	}
	get("/", s.orKRaftCluster(s.index))
	get("/all", s.all)
	get(reviewPage, s.reviewPage)
	get("/manual", s.manual)
	get("/manual/*", s.manual)
	get("/readiness", s.readinessPage)
	e.POST("/compare/:name", requireOperator(s.still(s.compare)))
	get("/fragment", s.fragment)
	get("/timeline", s.still(s.timeline)) // it has no form
	for path, v := range s.views() {
		get(path, s.still(v))
	}
	get("/quorum", s.orKRaftCluster(s.still(s.nodesView)))
	static := http.StripPrefix("/static/", http.FileServerFS(web.Static()))
	get(web.ReportStylesheet, reportStyle)
	get("/static/:file", echo.WrapHandler(static))
	s.routeRoots = map[string]bool{}
	for _, r := range e.Routes() {
		s.routeRoots[firstSegment(r.Path)] = true
	}
	return e
}

// handle answers HEAD wherever it answers GET: the server leaves the body out.
func handle(e *echo.Echo, method, path string, h echo.HandlerFunc) {
	e.Add(method, path, h)
	if method == http.MethodGet {
		e.HEAD(path, h)
	}
}

// operations is the API. No echo group: a group with an empty prefix would answer for
// every other path too.
func (s *Server) operations() []operation {
	const all, one = "/api/v1/migrations", statusPath
	out := []operation{
		{http.MethodGet, all, "list all migrations", s.list, struct{}{}, statusdoc.List{}, "", "listMigrations", []int{304}},
		{http.MethodGet, one, "get the status of a migration",
			s.named(s.show), nameParams{}, statusdoc.Status{}, "", "getMigration", []int{304}},
		{http.MethodGet, one + "/wait", "wait until the migration reaches one of the given states, or until the timeout",
			s.named(s.wait), waitQuery{}, waited{}, "", "waitForMigration", []int{304, 400}},
		{http.MethodGet, one + "/journal", "get the journal: what was done, and by whom",
			s.named(s.journal), part{}, entries{}, "", "getJournal", []int{304, 400}},
		{http.MethodGet, one + "/facts", "get the latest complete observation of the cluster",
			s.named(s.facts), nameParams{}, map[string]any{}, "", "getFacts", nil},
		{http.MethodGet, one + "/back", "preview a revert without starting it",
			s.named(s.revertPlan), revertQuery{}, revertResponse{}, "", "getRevertPlan", []int{304, 400}},
		{http.MethodGet, one + "/series", "get the time series for the charts",
			s.named(s.series), nameParams{}, curves{}, "", "getSeries", []int{304}},
		{http.MethodGet, one + "/applications", "list the watched consumer groups and topics",
			s.named(s.applications), nameParams{}, applications{}, "", "listApplications", []int{304}},
		{http.MethodGet, one + "/nodes/:id/log", "get the latest lines of a node's server logs",
			s.named(s.log), logQuery{}, logTail{}, "", "getNodeLog", []int{304, 400, 422, 503}},
		{http.MethodGet, one + "/quorum", "check the controller quorum now, as `migrator quorum status` does", s.diagnose, nameParams{}, diagnosis.Result{}, "", "getQuorum", nil},
		{http.MethodGet, one + "/report", "download the report as one HTML file",
			s.named(s.reportFile), nameParams{}, nil, "text/html", "getReport", nil},
		{http.MethodGet, one + "/evidence", "download the evidence pack",
			s.named(s.evidence), nameParams{}, nil, "application/x-tar", "getEvidence", nil},
		{http.MethodGet, one + "/files/:sha", "download a file for a pending manual action",
			requireOperator(s.named(s.file)), planned{}, nil, "text/plain", "getPlannedFile", []int{422}},
		{http.MethodPost, one + "/audit", "compare ZooKeeper with the KRaft metadata log now",
			requireOperator(s.named(s.audit)), nameParams{}, gates.Audit{}, "", "audit", nil},
		{http.MethodPost, "/api/v1/snapshot", "write a consistent archive of the data directory on the service's host", requireOperator(s.snapshot), struct{}{}, mirror.Snapshot{}, "", "takeSnapshot", []int{503}},
		{http.MethodGet, eventsPath, "stream server-sent events", s.events, watched{}, nil, "text/event-stream", "streamEvents", []int{400, 404}},
		{http.MethodGet, healthPath, "check the health of the service (not of the clusters)", s.health, struct{}{}, health{}, "", "getHealth", []int{503}},
	}
	for _, verb := range verbs() {
		also := []int{303, 409, 422, 503}
		if approves(verb) {
			also = append(also, http.StatusAccepted)
		}
		out = append(out, operation{http.MethodPost, one + "/" + string(verb), describeVerb(string(verb)),
			requireOperator(s.named(s.command(verb))), commandParams{}, statusdoc.Status{}, "", string(verb), also})
	}
	return append(out, s.fleetOperations()...)
}
