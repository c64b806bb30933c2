package httpapi

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/internal/load/heavyread"
	"github.com/stemedb/stemedb/internal/process/localnode"
	"github.com/stemedb/stemedb/query/records"
)

// route is one route of the API: who may call it, what answers it, and what the
// documentation says of it. It is declared next to its handler.
type route struct {
	method, path string
	// access is who may call it; nobody, unless it says so.
	access auth.Access
	// scope checks the request of an API key that is restricted to some subjects. A route
	// without one is closed to such keys, except for writes, which package ingest checks.
	scope scopeCheck
	// writeOnly checks a read by a write-only API key. A route without one is closed to such keys.
	writeOnly writeOnlyCheck
	handler   handler
	// endpoint is its name in the metrics of queries; "" if it is in none.
	endpoint string
	// lenient leaves the query string to the handler.
	lenient bool
	// forClients makes it wait in line with the routes for data, although its tag is one for operators.
	forClients bool

	// weight says how much of the node a read may need (heavy_reads.go). A read without one is heavy.
	weight func(*call) heavyread.Weight
	// subjects returns the subjects and prefixes to which a request has limited a read, and citesAll reports whether
	// its audit record cites all that it showed (audit_reach.go). A read without either may cover any subject.
	subjects func(recordedRead) []string
	citesAll func(recordedRead) bool
	// quotingCode is the code of a refusal whose text may quote stored values, and so counts as a read (audit_writes.go).
	quotingCode string
	// lasting makes an embedded node keep its derived data current from then on, because the client stays.
	lasting bool
	// searchesToSuggest says that it needs the search index only to suggest names, which a client may do without.
	searchesToSuggest bool

	id, tag, summary, description string
	// params are those that it accepts, and no others.
	params  []paramDoc
	body    *bodyDoc
	answers []answerDoc
	// codes are the problems that it may answer with, in addition to those that every
	// route may.
	codes []string
}

// handler answers a request that was let through.
type handler func(*Server, *call) error

// routes is every route of the API.
func routes() []route {
	return []route{
		// Claims, and what bears on them.
		assertRoute(), batchRoute(), prepareRoute(), voteRoute(), supersedeRoute(), declareEpochRoute(), epochRoute(),
		sourcesRoute(), sourceReportRoute(), sourceRoute(), impactRoute(), registerSourceRoute(), retractSourceRoute(), reinstateSourceRoute(),
		importsRoute(), importRoute(), recordImportRoute(), stageRoute(), importRecordsRoute(),
		aliasesRoute(), joinNamesRoute(), aliasBatchRoute(), conceptRoute(), spellingsRoute(), predicatesRoute(), describeRoute(), changePredicateRoute(), checkSchemasRoute(), decisionsRoute(), settleRoute(),
		settleAllRoute(), undoDecisionRoute(), decisionHistoryRoute(), decisionPreviewRoute(), decisionReportRoute(),
		prepareTextRoute(), extractRoute(), prepareForgetRoute(), prepareCorrectionRoute(), checkSignerRoute(),
		// Answers.
		searchRoute(), searchByVectorRoute(),
		answerRoute(), claimRoute(), queryRoute(), skepticRoute(), layeredRoute(), constraintsRoute(), conflictsRoute(), recurringRoute(), verdictsRoute(), subjectsRoute(), lensesRoute(),
		hashRoute(),
		describeSubjectRoute(), directoryRoute(), findRoute(), followRoute(), tableRoute(), lintRoute(),
		// History.
		traceRoute(), feedRoute(), diffRoute(), watchRoute(), exportRoute(), actsRoute(), auditQueriesRoute(), auditQueryRoute(),
		erasuresRoute(), eraseRoute(), blocksRoute(), checkBlocksRoute(), liftBlocksRoute(),
		checkpointRoute(), consistencyRoute(), inclusionRoute(), logRecordsRoute(),
		// Agents and keys.
		trustRoute(), endorseRoute(), seedsRoute(), goldRoute(), labelRoute(), admissionRoute(), listBreakersRoute(), resetBreakerRoute(),
		signingKeysRoute(), succeedRoute(), revokeOwnRoute(), nameSuccessorRoute(), revokeSigningKeyRoute(),
		listKeysRoute(), createKeyRoute(), updateKeyRoute(), revokeKeyRoute(), rotateKeyRoute(), signOutPersonRoute(),
		quarantineRoute(), approveRoute(), rejectRoute(),
		// The cluster.
		clusterRoute(), nodeKeysRoute(), autopilotRoute(), joinRoute(), removeRoute(), promoteRoute(), demoteRoute(), transferRoute(), snapshotRoute(),
		purgeStatusRoute(), purgeRoute(), expiryRoute(), setExpiryRoute(),
		raiseFormatRoute(), backupRoute(), restoreRoute(),
		// This node.
		livezRoute(), readyzRoute(), healthRoute(), metricsRoute(), openAPIRoute(), docsRoute(), settingsRoute(), logLevelRoute(), setLogLevelRoute(),
		profileRoute(),
	}
}

// serve makes the handler of a route.
func (s *Server) serve(r route) echo.HandlerFunc {
	return func(ctx echo.Context) error {
		c := ctx.(*call) // as observe has made it
		c.route = &r
		if r.waitsInLine() {
			if err := c.checkOnArrival(); err != nil {
				return err
			}
		}

		c.store, c.timeout, c.query = s.attached.Load().store, s.config.RequestTimeout, readQuery(c.Request().URL.RawQuery, s.config.Now())
		defer c.finish()
		if err := s.preferFixedPath(c, &r); err != nil {
			return err
		}
		c.decodePath()
		c.prepaid = prepaid(c.Request())
		c.probe = r.access == auth.Probe
		if err := s.checkDatabase(c, &r); err != nil {
			return err
		}
		if err := s.authorize(c, &r); err != nil {
			return err
		}
		if err := s.admit(c, r.access); err != nil {
			return err
		}
		noteCharged(c.Request(), r.access)
		err := s.joinLine(c, &r)
		if err == nil {
			err = s.handle(c, &r)
		}
		s.finishCharge(c, r.access, err)
		return err
	}
}

// preferFixedPath refuses a path that has routes of its own and came to a pattern only
// because of its method: GET /v1/trust/seeds does not ask about an agent.
func (s *Server) preferFixedPath(c *call, r *route) error {
	path := c.Request().URL.Path
	if _, fixed := s.patterns[path]; !fixed || path == r.path {
		return nil
	}
	methods := []string{http.MethodOptions}
	for i := range s.routes {
		if s.routes[i].path == path {
			methods = append(methods, s.routes[i].method)
		}
	}
	c.Response().Header().Set("Allow", strings.Join(methods, ", "))
	return echo.ErrMethodNotAllowed
}

// handle answers a request that was let through.
func (s *Server) handle(c *call, r *route) (err error) {
	if !r.lenient {
		if err := r.checkParams(c); err != nil {
			return err
		}
	}
	if r.versioned() {
		if err := c.readAgent(); err != nil {
			return err
		}
	}
	if r.knows("cluster_id") {
		if err := s.checkCluster(c); err != nil {
			return err
		}
	}
	if r.endpoint != "" {
		began := time.Now()
		defer func() {
			if !gotNoTurn(err) {
				s.metrics.asked(r.endpoint, began)
			}
		}()
	}
	if r.writes() {
		defer func() { s.timeWrite(c, err) }()
	}
	for i := range r.params {
		if p := &r.params[i]; p.hashOf != "" {
			if err := s.expandPath(c, p); err != nil {
				return err
			}
		}
	}
	r.declareDemand(c.Request())
	return r.handler(s, c)
}

// declareDemand tells an embedded node what a request needs of its derived data. It does nothing on a server.
func (r *route) declareDemand(request *http.Request) {
	if r.lasting {
		demand.Keep(request.Context())
	}
	if r.searchesToSuggest && request.Header.Get(localnode.HeaderNoSuggestions) != "" {
		demand.Waive(request.Context(), demand.Search)
	}
}

// versioned reports whether the route is under /v1/, unlike operational routes such as the probes.
func (r *route) versioned() bool { return strings.HasPrefix(r.path, "/v1/") }

// refusals are the codes that serve itself may answer with.
func (r *route) refusals() (codes []string) {
	if !r.lenient {
		codes = append(codes, v1.CodeUnknownParameter, v1.CodeInvalidParameter)
	}
	if r.versioned() {
		codes = append(codes, assertion.CodeHashInvalid, v1.CodeOtherDatabase)
	}
	if r.body != nil && slices.Contains(r.body.media, v1.MediaJSON) {
		codes = append(codes, jsonCodes()...)
	}
	if r.body != nil || r.waitsInLine() {
		codes = append(codes, v1.CodeOverloaded)
	}
	if r.knows("cluster_id") {
		codes = append(append(codes, readCodes()...), v1.CodeHistoryMismatch)
	}
	if r.knows("as_of") && r.knows("subject") {
		codes = append(codes, v1.CodeHistoryExpired)
	}
	if r.knows("known_at") {
		codes = append(codes, v1.CodeLogAhead)
	}
	if r.knows("decay") { // it is parsed like the field of a predicate's description, and fails with the same code
		codes = append(codes, assertion.CodeInvalidField)
	}
	for _, p := range r.params {
		if p.hashOf != "" {
			codes = slices.Concat(codes, readCodes(), []string{v1.CodeHashAmbiguous, records.NotFoundCode(p.hashOf)})
		}
	}
	return codes
}

// checkParams refuses a query string with a parameter that the route does not know, or
// with one given twice.
func (r *route) checkParams(c *call) error {
	if c.query.err != nil {
		return c.query.err
	}
	for name, given := range c.query.Values {
		if !r.knows(name) {
			return &fault.Error{Code: v1.CodeUnknownParameter, Field: fault.Excerpt(name),
				Detail: fmt.Sprintf("%.80q is no parameter of this route", name), Fix: r.allowed()}
		}
		if len(given) > 1 && !r.repeats(name) {
			return fault.Invalid(name, "given more than once", "give it once")
		}
	}
	return nil
}

func (r *route) knows(name string) bool {
	for i := range r.params {
		if r.params[i].in == inQuery && r.params[i].name == name {
			return true
		}
	}
	return false
}

func (r *route) repeats(name string) bool {
	return slices.ContainsFunc(r.params, func(p paramDoc) bool { return p.name == name && p.repeated })
}

func (r *route) allowed() string {
	var names []string
	for _, p := range r.params {
		if p.in == inQuery {
			names = append(names, p.name)
		}
	}
	if len(names) == 0 {
		return "the route takes no query parameters"
	}
	return "the parameters are " + strings.Join(names, ", ")
}
