package httpapi_test

import (
	"context"
	"flag"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/costs"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

var longHistories = flag.Bool("long-histories", false, "measure questions after 10,000 and 100,000 updates, as make costs does")

// shortHistory is the number of updates that longer histories are compared with.
const shortHistory = 20

// historyShape is a way to update one question over and over.
type historyShape struct {
	name string
	// values are those of the nth update.
	values func(n int) []assertion.ObjectValue
	// shops says that three sources take turns, and silent that another one has spoken only at the start.
	shops, silent bool
	changes, many bool
	// set makes each update a complete statement, a thousand in a second. Otherwise there is one in an hour.
	set bool
	// edit, if not nil, may change a claim of the nth update, and returns what is stored after it.
	edit func(n int, a *assertion.Assertion) []assertion.Entry
}

func numberValues(numbers ...int) (values []assertion.ObjectValue) {
	for _, n := range numbers {
		values = append(values, assertion.Number(float64(n)))
	}
	return values
}

func counterValue(n int) []assertion.ObjectValue { return numberValues(n) }
func upOrDown(n int) []assertion.ObjectValue {
	return []assertion.ObjectValue{assertion.Text([]string{"up", "down"}[n%2])}
}

// fiveWith gives five early claims some metadata, and perhaps a source of their own.
func fiveWith(metadata string, ownSource bool) func(int, *assertion.Assertion) []assertion.Entry {
	return func(n int, a *assertion.Assertion) []assertion.Entry {
		if n < 5 || n >= 10 {
			return nil
		}
		a.SourceMetadata = []byte(metadata)
		if ownSource {
			a.SourceHash = teamSource("", "auditor")
		}
		return nil
	}
}

func boundedShapes() []historyShape {
	type values = []assertion.ObjectValue
	price := func(n int) values { return numberValues(100 + n*7%50) }
	ports := func(int) values { return numberValues(22, 80, 443) }
	movingPorts := func(n int) values { return numberValues(22, 80, 1000+n) }
	setOrUnset := func(n int) values {
		if n%2 == 0 {
			return values{assertion.Reference(lens.UnknownValue)}
		}
		return numberValues(n)
	}

	return []historyShape{
		{name: "one value", values: func(int) values { return numberValues(1) }},
		{name: "up and down", values: upOrDown},
		{name: "up and down after a start", values: func(n int) values { return numberValues(min(n, 1+n%2)) }},
		{name: "a counter", values: counterValue},
		{name: "a text", values: func(n int) values {
			return values{assertion.Text(fmt.Sprint("Version ", n, " of the page is the best so far."))}
		}},
		{name: "three shops", values: price, shops: true, changes: true},
		{name: "three shops that agree", values: func(n int) values { return price(n / 3) }, shops: true, changes: true},
		{name: "a silent shop", values: func(n int) values { return numberValues(min(n, 5)) }, silent: true, changes: true},
		{name: "a list", values: ports},
		{name: "a list that has changed", values: func(n int) values { return movingPorts(min(n/5, 2)) }},
		{name: "a list under many", values: ports, many: true},
		{name: "set", values: counterValue, set: true},
		{name: "set and unset", values: setOrUnset, set: true},
		{name: "set by three shops", values: price, set: true, shops: true, changes: true},
		{name: "set of a list", values: ports, set: true},
		{name: "set under many", values: movingPorts, set: true, many: true},
		{name: "expired periods", values: counterValue, edit: fiveWith(`{"valid_until":"1990"}`, false)},
		{name: "open periods", values: counterValue, edit: fiveWith(`{"valid_from":"1990"}`, false)},
		{name: "periods among three shops", values: price, shops: true, changes: true, edit: fiveWith(`{"valid_from":"1990"}`, false)},
		{name: "denials of up and down", values: upOrDown, changes: true, edit: fiveWith(`{"denies":true}`, false)},
		{name: "denials among three shops", values: price, shops: true, edit: fiveWith(`{"denies":true}`, false)},
		{name: "denials by another source", values: counterValue, edit: fiveWith(`{"denies":true}`, true)},
	}
}

// otherShapes are only measured.
func otherShapes() []historyShape {
	type entries = []assertion.Entry
	counterWith := func(name string, edit func(a *assertion.Assertion) entries) historyShape {
		return historyShape{name: name, values: counterValue, edit: func(n int, a *assertion.Assertion) entries {
			if n != 5 {
				return nil
			}
			return edit(a)
		}}
	}
	metadata := func(text string) func(*assertion.Assertion) entries {
		return func(a *assertion.Assertion) entries {
			a.SourceMetadata = []byte(text)
			return nil
		}
	}
	alias := entries{&assertion.Alias{Name: "box", Canonical: "host"}}

	return []historyShape{
		counterWith("its own denial", metadata(`{"denies":true}`)),
		counterWith("an alias", func(*assertion.Assertion) entries { return alias }),
		counterWith("claims under two names", func(a *assertion.Assertion) entries {
			a.Subject = "box"
			return alias
		}),
		counterWith("a decision", func(a *assertion.Assertion) entries {
			return entries{&assertion.Settlement{Subject: a.Subject, Predicate: a.Predicate, Value: &a.Object, Reason: "checked"}}
		}),
		counterWith("an edition", func(a *assertion.Assertion) entries { return entries{querytest.Edition("shop 0", a.Timestamp)} }),
		{name: "corrections", values: counterValue, edit: func(n int, a *assertion.Assertion) entries {
			if n%2 == 1 {
				return nil
			}
			return entries{querytest.Supersede(a, assertion.Retracts, a.Timestamp)}
		}},
		{name: "a falling confidence", values: upOrDown, edit: func(n int, a *assertion.Assertion) entries {
			a.Confidence = 0.9 - float64(n)/1e6
			return nil
		}},
		{name: "ever new lists", values: func(n int) []assertion.ObjectValue { return numberValues(22, 80, 1000+n) }},
	}
}

// meteredStore counts what its views read.
type meteredStore struct {
	*followed
	keys, bytes *atomic.Int64
}

func (s meteredStore) Read(ctx context.Context, c cluster.Consistency) (*index.View, error) {
	v, err := s.followed.Read(ctx, c)
	if err != nil {
		return nil, err
	}
	v.CountKeysAndBytes(s.keys, s.bytes)
	return v, nil
}

// meteredNode is a meteredStore for the server.
type meteredNode struct{ meteredStore }

func (s meteredNode) Read(ctx context.Context, c cluster.Consistency) (httpapi.View, error) {
	return s.meteredStore.Read(ctx, c)
}

// updatedQuestion is a server with one question of some shape.
type updatedQuestion struct {
	*fixture
	shape       historyShape
	updates     int
	owner       assertion.AgentID
	search      *search.Index
	keys, bytes atomic.Int64
}

func newUpdatedQuestion(t *testing.T, shape historyShape, updates int) *updatedQuestion {
	q := &updatedQuestion{fixture: newFixture(t, keepNoAnswers), shape: shape, owner: claimtest.Agent("owner")}
	description := &assertion.Schema{Name: "state", Values: assertion.ValuesOne, Changes: shape.changes}
	if shape.many {
		description.Values = assertion.ValuesMany
	}

	entries := []assertion.Entry{description}
	for q.updates < updates {
		claims, others := q.next()
		for _, a := range claims { // the index verifies no signature
			a.Signatures = []assertion.Signature{{AgentID: q.owner, Timestamp: now, Version: 2}}
			entries = append(entries, a)
		}
		entries = append(entries, others...)
		if len(entries) >= 500 || q.updates == updates {
			q.record(entries...)
			entries = nil
		}
	}

	metered := meteredStore{&followed{store: q.store}, &q.keys, &q.bytes}
	q.server.Attach("n1", meteredNode{metered})
	q.search = search.Start(metered, search.Config{Dir: t.TempDir(), Logger: slog.New(slog.DiscardHandler)})
	t.Cleanup(func() { q.search.Stop(context.Background()) })
	q.server.UseSearch(q.search)
	q.catchUp()
	return q
}

// next returns the unsigned claims of the next update.
func (q *updatedQuestion) next() (claims []*assertion.Assertion, others []assertion.Entry) {
	n, shop := q.updates, 0
	q.updates++
	at := now - 3600*uint64(101_000-n)
	if q.shape.set {
		at = now - 200 + uint64(n+500)/1000
	}
	if q.shape.shops || q.shape.silent && n == 1 {
		shop = n % 3
	}

	for _, value := range q.shape.values(n) {
		a := &assertion.Assertion{Subject: "host", Predicate: "state", Object: value, Confidence: 0.9,
			SourceClass: assertion.Observational, SourceHash: teamSource("", fmt.Sprint("shop ", shop)), Timestamp: at}
		if q.shape.edit != nil {
			others = append(others, q.shape.edit(n, a)...)
		}
		claims = append(claims, a)
	}

	var err error
	if q.shape.set {
		err = assertion.MarkComplete(fmt.Sprintf("%016x", n), claims...)
	} else {
		err = assertion.MarkLists(claims...)
	}
	if err != nil {
		q.t.Fatal(err)
	}
	return claims, others
}

// write sends the next update as a client would.
func (q *updatedQuestion) write() {
	claims, _ := q.next()
	var lines []string
	for _, a := range claims {
		lines = append(lines, text(q.t, signed(a, "owner")))
	}

	target, media := "/v1/assert", v1.MediaJSON
	if q.shape.set || len(claims) > 1 {
		target = fmt.Sprint("/v1/assert/batch?standing=", q.shape.set)
		media = v1.MediaNDJSON
	}
	response := q.do(http.MethodPost, target, strings.Join(lines, "\n"), "Content-Type: "+media)
	if strings.Count(response.Body.String(), `"status":"created"`) != len(claims) {
		q.t.Fatalf("%s: status %d: %s", target, response.Code, response.Body)
	}
}

// catchUp waits until the search index and the dispute list have followed the writes.
func (q *updatedQuestion) catchUp() {
	snapshot, err := q.search.Await(q.t.Context(), q.store.Entries)
	if err != nil {
		q.t.Fatal(err)
	}
	snapshot.Close()
	q.fetch("/v1/conflicts?subject=other")
}

func (q *updatedQuestion) fetch(target string) {
	ctx, hangUp := context.WithCancel(q.t.Context())
	defer hangUp()
	response := firstEvent{httptest.NewRecorder(), hangUp}
	q.server.ServeHTTP(response, httptest.NewRequestWithContext(ctx, http.MethodGet, target, nil))
	if response.Code != http.StatusOK {
		q.t.Fatalf("%s: status %d: %s", target, response.Code, response.Body)
	}
}

// historyOperations are a write, which has no target, and the reads that follow it.
var historyOperations = []struct{ name, target string }{
	{"a write", ""},
	{"an answer", "/v1/answer?subject=host&predicate=state"},
	{"a short answer", "/v1/answer?subject=host&predicate=state&previously=false"},
	{"one source", "/v1/answer?subject=host&predicate=state&source=shop+0"},
	{"a cell", "/v1/table?show=state&with=sources"},
	{"a search hit", "/v1/search?q=host+state"},
	{"a hit by value", "/v1/search?q=host&by=value"},
	{"the disputes", "/v1/conflicts"},
	{"a watch", "/v1/watch?subject=host&predicate=state&lens=skeptic"},
}

// measure returns the average work of each of historyOperations over some more updates.
func (q *updatedQuestion) measure() []costs.Work {
	const rounds = 3
	work := make([]costs.Work, len(historyOperations))
	for i := range work {
		work[i] = costs.Work{}
	}

	for range rounds {
		for i, operation := range historyOperations {
			q.keys.Store(0)
			q.bytes.Store(0)
			if operation.target == "" {
				q.write()
				q.catchUp()
			} else {
				q.fetch(operation.target)
			}
			work[i][costs.KeysRead] += float64(q.keys.Load()) / rounds
			work[i][costs.BytesRead] += float64(q.bytes.Load()) / rounds
		}
	}
	return work
}

// compareHistories prints what each operation reads after a short history and after longer ones.
func compareHistories(t *testing.T, shape historyShape, bounded bool, lengths ...int) {
	short := newUpdatedQuestion(t, shape, shortHistory).measure()
	for _, updates := range lengths {
		long := newUpdatedQuestion(t, shape, updates).measure()
		for i, operation := range historyOperations {
			name := fmt.Sprintf("%s, %d → %d updates: %s", shape.name, shortHistory, updates, operation.name)
			t.Logf("cost: %-64s %5.0f → %5.0f keys read, %7.0f → %7.0f bytes read", name,
				short[i][costs.KeysRead], long[i][costs.KeysRead], short[i][costs.BytesRead], long[i][costs.BytesRead])
			searches := strings.HasPrefix(operation.target, "/v1/search") // a hit reads all values of a question with periods or denials
			for unit, before := range short[i] {
				if bounded && !(searches && shape.edit != nil) && long[i][unit] > 3*before {
					t.Errorf("cost: %s: the %s have more than tripled", name, unit)
				}
			}
		}
	}
}

// make costs runs this test with other flags.
var _ = suite.Alone(TestCostOfALongHistory)

func TestCostOfALongHistory(t *testing.T) {
	lengths := []int{400}
	if *longHistories {
		lengths = []int{10_000, 100_000}
	}
	for _, shape := range boundedShapes() {
		t.Run(shape.name, func(t *testing.T) { compareHistories(t, shape, true, lengths...) })
	}

	if *longHistories {
		for _, shape := range otherShapes() {
			t.Run(shape.name, func(t *testing.T) { compareHistories(t, shape, false, lengths[0]) })
		}
	}
}
