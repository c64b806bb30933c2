package httpapi_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/tests/testkit/costs"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// way is how a request is sent. Each request is sent in every way that its route allows.
type way string

const (
	plainly    way = "plainly"
	restricted way = "with a restricted key"
	knownAt    way = "with known_at"
	asOf       way = "with as_of"
)

// smallRead is a request whose answer has the same size on any database.
type smallRead struct {
	// request is what follows the path of the route, or a path of its own. A body follows after a space.
	request string
	// grows says, for the ways in which the work does depend on the size of the database, why it has to.
	grows map[way]string
	// most, unless it is 0, is how many keys a request may read whose work grows until it reaches a fixed limit.
	most float64
}

func small(request string) smallRead { return smallRead{request: request, grows: map[way]string{}} }

// except declares that the work grows in some ways.
func (r smallRead) except(reason string, ways ...way) smallRead {
	for _, w := range ways {
		r.grows[w] = reason
	}
	return r
}

// everything declares that a request goes through everything, however it is sent.
func everything(request, reason string) smallRead {
	return small(request).except(reason, plainly, restricted, knownAt, asOf)
}

// capped declares a request that reads a fixed number of records at most, which is more than the smaller database has.
func capped(request string, keys float64) smallRead {
	r := small(request)
	r.most = keys
	return r
}

// searching declares a search. It reads only its hits from the store, but its memory grows, because it
// keeps a score and a few bits for each question while it ranks.
func searching(request string) smallRead { return capped(request, 40).except(teamSearch, restricted) }

// Reasons that several requests have.
const (
	laterClaims   = "a list by timestamp has to pass the keys of the claims that were stored later"
	laterEditions = "no key orders the editions of a source by their dates, so it passes the later ones"
	unindexedPast = "the search index knows only the present, so it scans the claims for a value"
	teamDisputes  = "the disputes are kept for all teams, and it reads the aliases to find those that leave the team"
	teamSearch    = "the search index collects the team's questions to filter the hits"
	counting      = "it counts over all entities"
)

// smallReads has the requests for every route that reads. Its placeholders are those of newStocked.
func smallReads() map[string][]smallRead {
	const asked = "?subject=red/item/0003&predicate=price"
	const page = "limit=5&total=false"
	return map[string][]smallRead{
		"GET /v1/answer": {
			small(asked), small(asked + "&receipt=true"), small("?subject=red/item/0003&predicate=prize"),
			small("?subject={row}&predicate=height").except(laterEditions, asOf),
			small("?subject=red/itme/0003&predicate=price&previously=false"),
			everything("?subject=red/itme/0003&predicate=price", "an unknown subject is compared with the names of up to 10,000 aliases"),
		},
		"GET /v1/skeptic":     {small(asked + "&explain=true"), small("?subject=red/towns/atlas:3&predicate=height").except(laterEditions, asOf)},
		"GET /v1/layered":     {small(asked)},
		"GET /v1/constraints": {small("?subject=red/item/0003")},
		"GET /v1/query": {
			small(asked + "&lens=consensus"), small(asked + "&lens=recency"), small("?subject=red/item/0003"), small("?subject=red/item/*&limit=5"),
			small("?limit=5").except(laterClaims, knownAt),
			small("?predicate=price&limit=5").except(laterClaims, knownAt),
			small("?agent_id={agent}&limit=5").except(laterClaims, knownAt),
			small("?source_hash={source}&limit=5").except("a team's claims are listed by subject, so it filters those for the source", restricted),
		},
		"GET /v1/assertions/{hash}": {small("/v1/assertions/{claim}")},
		"GET /v1/hashes/{prefix}":   {small("/v1/hashes/{short}")},
		"GET /v1/trace/{hash}":      {small("/v1/trace/{claim}")},
		"GET /v1/epochs/{hash}":     {small("/v1/epochs/{epoch}")},
		"GET /v1/lenses":            {small("")},

		"GET /v1/table": {
			small("?entity=red/towns/atlas:3&show=height&ids=true").except(laterEditions, asOf),
			small("?subject={row}&exact=true&ids=true&with=sources").except(laterEditions, asOf),
			small("?subject={row}&ids=true").except(laterEditions, asOf),
			small("?entity=red/item/0003&contains=also"),
			small("?subject=red/item/&show=price&" + page),
			small("?subject=red/item/&show=price&contains=item&" + page),
			small("?subject=red/towns/&show=height&ids=true&"+page).except(laterEditions, asOf),
			small("?show=price&" + page),
			small("?show=price&where=price&" + page),
			capped("?where=price:3&show=price", 10_000).except(unindexedPast, knownAt, asOf),
			// Each condition takes several short scans, and those of a team pass the other team's claims too.
			capped("?where=price%3C5&where=!height", 21_000).except(unindexedPast, knownAt, asOf),
			capped("?where=price:[3,900]&show=price&"+page, 13_000).except(unindexedPast, knownAt, asOf),
			small("?"+page).except("the newest claims of a predicate are too late to show that it is a column", knownAt, asOf),
			everything("?subject=red/item/&"+page, "without show, only all its entities tell that a predicate in use elsewhere is no column"),
			everything("?subject=red/item/&show=price&limit=5", "it counts all rows for the total"),
			everything("?subject=red/item/&show=price&sort=price&"+page, "it sorts all rows"),
		},
		"GET /v1/subjects":        {small("?limit=5"), small("?prefix=red/item/&limit=5"), small("?prefix=red/towns/&limit=15")},
		"GET /v1/subjects/{name}": {capped("/v1/subjects/red%2Fitem%2F0003", 6000).except(unindexedPast, knownAt, asOf)},
		"GET /v1/find": {
			capped("?where=price:3", 10_000).except(unindexedPast, knownAt, asOf),
			everything("?where=price:3&subject=red/item/", "it tests each entity that has an alias outside the prefix, as all of these do"),
		},
		"GET /v1/follow":     {small("?subject=red/item/0003&path=next&path=price")},
		"GET /v1/directory":  {everything("?limit=1", "it counts the subjects of each predicate, in up to 100,000 claims")},
		"GET /v1/lint":       {everything("?limit=1", "it checks all names and claims")},
		"GET /v1/search":     {searching("?q=spring&limit=5")},
		"POST /v1/search":    {searching(` {"vector":[1,0]}`)},
		"POST /v1/spellings": {small(` {"subjects":["red/Item/0003"],"predicates":["Price"],"sources":["red/Memo 0"]}`)},

		"GET /v1/concepts/{path}":   {small("/v1/concepts/red%2Ftowns%2Fatlas:3")},
		"GET /v1/concepts/aliases":  {small("?limit=5"), small("?newest_row=red/towns/"), small("?newest_row=blue/towns/")},
		"GET /v1/predicates":        {small("?name=price"), small("?limit=2")},
		"POST /v1/predicates/check": {everything(` {"schemas":[{"name":"price","type":"date"}]}`, "it reads all claims whose reading may change")},
		"GET /v1/decisions":         {small("?limit=5")},
		"GET /v1/decisions/history": {small("?limit=5"), small("?subject=red/item/0003"), small("?subject=red/towns/atlas:0/pair:*&predicate=stemedb:pair"), small("?predicate=price&limit=5")},
		"GET /v1/decisions/preview": {small("?prefer={source}&limit=1").except(teamDisputes, restricted)},
		"GET /v1/decisions/report":  {small("?limit=1")},

		"GET /v1/conflicts":           {small("?limit=1").except(teamDisputes, restricted), small("?subject=red/item/0003").except(teamDisputes, restricted)},
		"GET /v1/conflicts/recurring": {small("?limit=1").except(teamDisputes, restricted)},
		"GET /v1/verdicts":            {small("").except(counting, restricted, knownAt)},
		"GET /v1/source-report":       {everything("", counting)},

		"GET /v1/sources":                {small("?limit=2")},
		"GET /v1/sources/{hash}":         {small("/v1/sources/{source}"), small("/v1/sources/{atlas}").except(laterClaims, knownAt)},
		"GET /v1/sources/{hash}/impact":  {small("/v1/sources/{source}/impact")},
		"GET /v1/imports":                {small("?limit=2"), small("?source_hash={atlas}&limit=2")},
		"GET /v1/imports/{hash}":         {small("/v1/imports/{import}")},
		"GET /v1/imports/{hash}/records": {small("/v1/imports/{import}/records")},

		"GET /v1/feed":  {small("?limit=5")},
		"GET /v1/watch": {small(asked + "&lens=consensus")},
		"GET /v1/diff": {
			small("?subject=red/item/0003&from={start}&to={next}"), small("?subject=red/item/0003&from={start}&to={next}&axis=as_of"),
			everything("?from={start}&to={next}&limit=5", "a new alias may be a value anywhere, so it scans up to 100,000 claims for its names"),
			everything("?import={import}&limit=5", "it passes the keys of all claims of a source to find those that its edition has renewed"),
		},
		"GET /v1/export": {everything("?subject=red/item/0003", "it filters the whole log, whose order an export keeps")},

		"GET /v1/log/checkpoint":       {small("")},
		"GET /v1/log/consistency":      {small("?from=5&to=50")},
		"GET /v1/log/inclusion/{hash}": {small("/v1/log/inclusion/{claim}")},
		"GET /v1/log/records":          {everything("", "it sends every leaf of the tree")},

		"POST /v1/assert/prepare":  {small(` {"subject":"red/item/0003","predicate":"price","object":{"type":"Number","value":1},"confidence":0.5,"source":"x","source_class":"Expert","timestamp":1}`)},
		"POST /v1/texts/prepare":   {small(` {"messages":[{"text":"The deal is on."}],"source":"chat","agent_id":"{agent}"}`)},
		"POST /v1/texts/extract":   {small(` {"passages":["{passage}"],"agent_id":"{agent}"}`).except("no key lists the predicates of a team, so it reads up to 100,000 of its claims", restricted)},
		"POST /v1/correct/prepare": {small(` {"claims":[{"subject":"red/item/0003","predicate":"price","object":{"type":"Number","value":1},"confidence":1,"source_class":"Expert","source_hash":"1111111111111111111111111111111111111111111111111111111111111111","lifecycle":"Proposed","timestamp":1,"signatures":[]}],"agent_id":"{agent}"}`)},
		"POST /v1/signers/check":   {small(` {"others":["{passage}"],"agent_id":"{agent}"}`), everything(` {"all":true,"agent_id":"{agent}"}`, "it reads the newest 10,000 claims of the scope")},
		"POST /v1/forget/prepare":  {small(` {"subject":"red/item/0003","predicate":"price","records":true,"agent_id":"{agent}"}`)},

		"GET /v1/trust/{agent}":          {small("/v1/trust/{agent}")},
		"GET /v1/admission/status":       {small("?agent_id={agent}")},
		"GET /v1/signing-keys":           {small("")},
		"GET /v1/keys":                   {small("")},
		"GET /v1/blocks":                 {small("")},
		"GET /v1/erasures":               {small("")},
		"GET /v1/audit/acts":             {small("?limit=5")},
		"GET /v1/audit/queries":          {small("?limit=5")},
		"GET /v1/audit/query/{id}":       {small("/v1/audit/query/{audited}")},
		"GET /v1/admin/quarantine":       {small("?limit=5")},
		"GET /v1/admin/gold":             {small("")},
		"GET /v1/admin/circuit_breakers": {small("")},
		"GET /v1/admin/log_level":        {small("")},
		"GET /v1/admin/settings":         {small("")},

		"GET /v1/cluster":            {small("")},
		"GET /v1/cluster/keys":       {small("")},
		"GET /v1/cluster/autopilot":  {small("")},
		"GET /v1/cluster/expiry":     {small(""), everything("?seconds=10", "it counts the old claims on a page of many questions")},
		"GET /v1/cluster/purge":      {small("")},
		"GET /v1/cluster/backup":     {everything("", "it sends the whole database")},
		"GET /v1/health":             {small("")},
		"GET /livez":                 {small("")},
		"GET /readyz":                {small("")},
		"GET /metrics":               {small("")},
		"GET /openapi.json":          {small("")},
		"GET /docs":                  {small("")},
		"GET /debug/pprof/{profile}": {everything("", "a profile is about the whole process")},
	}
}

func TestEveryReadRouteHasASmallRequestOrADeclaration(t *testing.T) {
	reads := smallReads()
	for _, route := range httpapi.ReadRoutes() {
		name := route.Method + " " + route.Path
		if len(reads[name]) == 0 {
			t.Errorf("smallReads lacks %s: add a small request, or declare why the route goes through everything", name)
		}
		delete(reads, name)
	}
	for name := range reads {
		t.Errorf("smallReads has %s, which is no route that reads", name)
	}
}

// A small request does a small amount of work, however large the database is.
func TestCostOfSmallReadsDoesNotGrow(t *testing.T) {
	suite.System(t, suite.Slow)
	if costs.Race {
		t.Skip("the race detector allocates too, and makes the large database take long")
	}
	const loads = 11
	few, many, reads := newStocked(t, loads), newStocked(t, 10*loads), smallReads()
	for _, route := range httpapi.ReadRoutes() {
		for _, read := range reads[route.Method+" "+route.Path] {
			for _, w := range waysOf(route) {
				target, _, _ := strings.Cut(read.target(route), " ")
				operation := route.Method + " " + target + " " + string(w)
				if reason := read.grows[w]; reason != "" {
					t.Logf("cost: %-84s grows, because %s", operation, reason)
					continue
				}
				onMany := func() costs.Work { return many.measure(route, read, w) }
				if read.most == 0 {
					onFew := func() costs.Work { return few.measure(route, read, w) }
					before, after := costs.MeasureAgainIfGrown(onFew, onMany)
					costs.CheckGrowth(t, operation, before, after)
					continue
				}
				work := onMany()
				if work[costs.KeysRead] > read.most {
					t.Errorf("%s: %.0f keys read, and the limit is %.0f", operation, work[costs.KeysRead], read.most)
				}
			}
		}
	}
}

func waysOf(route httpapi.ReadRoute) []way {
	allowed := map[way]bool{plainly: true, restricted: route.Restricted, knownAt: route.Takes("known_at"), asOf: route.Takes("as_of")}
	return slices.DeleteFunc([]way{plainly, restricted, knownAt, asOf}, func(w way) bool { return !allowed[w] })
}

func (r smallRead) target(route httpapi.ReadRoute) string {
	if strings.HasPrefix(r.request, "/") {
		return r.request
	}
	return route.Path + r.request
}

// measure returns the work of a request, which must succeed.
func (s *stocked) measure(route httpapi.ReadRoute, read smallRead, w way) costs.Work {
	target, body, _ := strings.Cut(read.target(route), " ")
	secret, separator := rootSecret, "?"
	if strings.Contains(target, "?") {
		separator = "&"
	}
	switch w {
	case restricted:
		secret = s.teamKey
	case knownAt:
		target += separator + "known_at={midway}"
	case asOf:
		target += separator + "as_of={midway}"
	}
	target, body = s.names.Replace(target), s.names.Replace(body)
	var response firstEvent
	work := costs.Measure(&s.keys, func() {
		ctx, hangUp := context.WithCancel(s.t.Context())
		defer hangUp()
		r := httptest.NewRequestWithContext(ctx, route.Method, target, strings.NewReader(body))
		r.Header.Set("X-API-Key", secret)
		r.Header.Set("Content-Type", v1.MediaJSON)
		response = firstEvent{httptest.NewRecorder(), hangUp}
		s.server.ServeHTTP(response, r)
	})
	if response.Code != http.StatusOK || route.Path == "/v1/table" && !strings.Contains(response.Body.String(), `{"row":`) {
		s.t.Errorf("%s %s: status %d: %.300s", target, w, response.Code, response.Body)
	}
	return work
}

// firstEvent hangs up on a stream of events once it has sent one.
type firstEvent struct {
	*httptest.ResponseRecorder
	hangUp func()
}

func (w firstEvent) Flush() {
	if strings.HasPrefix(w.Header().Get("Content-Type"), "text/event-stream") && strings.Contains(w.Body.String(), "data:") {
		w.hangUp()
	}
}
