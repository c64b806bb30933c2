package httpapi_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/costs"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// watchedStore counts what watches do. Each round of a watch, and of the hub, asks once whether the node is behind.
type watchedStore struct {
	*store
	keys, rounds atomic.Int64
	// panicsOnce makes the next read panic.
	panicsOnce atomic.Bool
}

func (s *watchedStore) Read(ctx context.Context, c cluster.Consistency) (httpapi.View, error) {
	if s.panicsOnce.Swap(false) {
		panic("a fault in the index")
	}
	return countingStore{s.store, &s.keys}.Read(ctx, c)
}

func (s *watchedStore) Behind() error {
	s.rounds.Add(1)
	return s.store.Behind()
}

// watchedNode is a server with watches, in simulated time.
type watchedNode struct {
	*fixture
	counted *watchedStore
	open    int
}

func newWatchedNode(f *fixture) *watchedNode {
	n := &watchedNode{fixture: f, counted: &watchedStore{store: f.store}}
	f.server.Attach("n1", n.counted)
	return n
}

// watchBody is what a client has received. It can be made to take no more for a while.
type watchBody struct {
	http.ResponseWriter
	mu      sync.Mutex
	text    strings.Builder
	stalled chan struct{}
}

func (b *watchBody) Write(p []byte) (int, error) {
	b.mu.Lock()
	stalled := b.stalled
	b.mu.Unlock()
	if stalled != nil {
		<-stalled
	}

	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

func (b *watchBody) stall() (resume func()) {
	b.mu.Lock()
	defer b.mu.Unlock()
	stalled := make(chan struct{})
	b.stalled = stalled
	return func() { close(stalled) }
}

// count returns how often a text has come, once all watches are idle.
func (b *watchBody) count(text string) int {
	synctest.Wait()
	b.mu.Lock()
	defer b.mu.Unlock()
	return strings.Count(b.text.String(), text)
}

// watch opens a watch from an address of its own, which lasts until the test ends.
func (n *watchedNode) watch(query string, headers ...string) *watchBody {
	n.open++
	request := httptest.NewRequestWithContext(n.t.Context(), http.MethodGet, "/v1/watch?"+query, nil)
	request.RemoteAddr = fmt.Sprintf("127.0.%d.%d:1", n.open/200, 1+n.open%200)
	for _, h := range headers {
		name, value, _ := strings.Cut(h, ": ")
		request.Header.Set(name, value)
	}

	body := &watchBody{ResponseWriter: httptest.NewRecorder()}
	var serving sync.WaitGroup
	serving.Go(func() { n.server.ServeHTTP(body, request) })
	n.t.Cleanup(serving.Wait)
	if body.count("id: ") == 0 {
		n.t.Fatalf("the watch of %s is refused: %s", query, &body.text)
	}
	return body
}

// watchWork is the keys that were read, and the rounds of the hub and of all watches.
type watchWork struct{ keys, rounds int64 }

func (n *watchedNode) work(do func()) watchWork {
	synctest.Wait()
	n.counted.keys.Store(0)
	n.counted.rounds.Store(0)
	do()
	synctest.Wait()
	return watchWork{n.counted.keys.Load(), n.counted.rounds.Load()}
}

// everyKindOfWatch are queries for the watches with a number.
var everyKindOfWatch = []string{
	"subject=pump/%d", "subject=pump/%d&predicate=rent", "subject=plant/%d/*", "predicate=pressure%d",
	"subject=pump/%d&events=all", "subject=plant/%d/*&predicate=rent&events=all", "subject=pump/%d&predicate=rent&lens=default",
}

// unwatchedWork returns what some writes on other subjects cost the watches of a node.
func unwatchedWork(t *testing.T, watches int) map[string]watchWork {
	work := map[string]watchWork{}
	synctest.Test(t, func(t *testing.T) {
		n := newWatchedNode(newFixture(t))
		first, second := querytest.Rent("loft", 700, "listing", now-9), querytest.Rent("attic", 800, "listing", now-8)
		n.record(&assertion.Alias{Name: "garret", Canonical: "attic"})
		for i := range 30 {
			n.record(expirytest.Update("meter", float64(i), now-100+uint64(i)))
		}
		n.store.Clock += 100
		n.record(indextest.Edition(assertion.Hash{1}, first.SourceHash, now-9, []*assertion.Assertion{first}, nil)...)
		for i := range watches {
			n.watch(fmt.Sprintf(everyKindOfWatch[i%len(everyKindOfWatch)], i))
		}

		for _, write := range []struct {
			name    string
			entries []assertion.Entry
		}{
			{"an update", []assertion.Entry{expirytest.Update("meter", 99, now)}},
			{"a vote", []assertion.Entry{vote("v", first.ContentHash(), 1)}},
			{"an edition", indextest.Edition(assertion.Hash{2}, first.SourceHash, now-8, []*assertion.Assertion{second}, []*assertion.Assertion{first})},
			{"a retraction", []assertion.Entry{querytest.Supersede(second, assertion.Retracts, now)}},
			{"a decision", []assertion.Entry{&assertion.Settlement{Subject: "loft", Predicate: "rent", Value: new(assertion.Number(700)), Reason: "the lease"}}},
			{"a retracted source", []assertion.Entry{&assertion.SourceStatus{Source: first.SourceHash, Retracted: true, Reason: "forged"}}},
			{"an API key", []assertion.Entry{&assertion.APIKey{ID: "reader", Revision: 1, Role: assertion.RoleReadOnly, Secret: assertion.Hash{3}}}},
			{"an act", []assertion.Entry{&assertion.AuditEvent{ID: "act", At: now, By: assertion.Actor{Type: assertion.ActorOperator, ID: "operator"},
				Node: "n1", Topic: assertion.ActLabel, Action: "create"}}},
		} {
			work[write.name] = n.work(func() { n.record(write.entries...) })
		}
		work["a sweep of expiry"] = n.work(func() {
			expirytest.Set(t, n.store.Log, 10, "meter")
			if expirytest.Sweep(t, n.store.Log).Expired == 0 {
				t.Error("nothing has expired")
			}
			n.record(new(assertion.Clock)) // the sweep has not told the store's waiters
		})
		work["ten idle seconds"] = n.work(func() { time.Sleep(10500 * time.Millisecond) })
	})
	return work
}

func TestCostOfWatchesOnOtherSubjects(t *testing.T) {
	few, many := unwatchedWork(t, len(everyKindOfWatch)), unwatchedWork(t, 400)
	for name, work := range many {
		if work != few[name] {
			t.Errorf("%s: 400 watches on other subjects cost %+v, but one of each kind %+v", name, work, few[name])
		}
	}
	costs.Check(t, "400 watches, for an update of another subject", costs.KeysRead, float64(many["an update"].keys))
	costs.Check(t, "400 watches, for an edition of other subjects", costs.KeysRead, float64(many["an edition"].keys))
}

func TestCostOfABatchOnAllWatchedSubjects(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const watches = 400
		n := newWatchedNode(newFixture(t))
		var bodies []*watchBody
		var batch []assertion.Entry
		for i := range watches {
			bodies = append(bodies, n.watch(fmt.Sprintf("subject=plant/%d/*", i)))
			batch = append(batch, querytest.Rent(fmt.Sprintf("plant/%d/hall", i), 700, "lease", now))
		}

		work := n.work(func() { n.record(batch...) })
		costs.Check(t, "a watch, for a batch with a claim for each of 400", costs.KeysRead, float64(work.keys)/watches)
		for i, body := range bodies {
			if body.count("event: ") != 1 || body.count(fmt.Sprintf(`"plant/%d/hall"`, i)) != 1 {
				t.Fatalf("watch %d got %s", i, &body.text)
			}
		}
	})
}

func TestWatchesOfTeamsSleepThroughTheClaimsOfOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newWatchedNode(guarded(t))
		var bodies []*watchBody
		for i := range 5 {
			key := n.newKey(v1.KeyRequest{Role: assertion.RoleReadOnly, SubjectPrefix: fmt.Sprintf("team%d/", i)})
			bodies = append(bodies, n.watch("", "X-API-Key: "+key.Secret))
		}

		rent := querytest.Rent("team0/loft", 700, "lease", now)
		for _, entry := range []assertion.Entry{rent, vote("v", rent.ContentHash(), 1)} {
			if work := n.work(func() { n.record(entry) }); work.rounds != 2 {
				t.Errorf("the %s took %d rounds, want one of the hub and one of its team's watch", entry.Kind(), work.rounds)
			}
		}
		if own, other := bodies[0].count("event: "), bodies[1].count("event: "); own != 2 || other != 0 {
			t.Errorf("the team got %d events, and another one %d", own, other)
		}
	})
}

func TestASleepingWatchEndsWithItsKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		n := newWatchedNode(guarded(t, func(c *httpapi.Config) {
			c.Now = func() time.Time { return time.Unix(int64(now), 0).Add(time.Since(began)) }
		}))
		revoked := n.newKey(v1.KeyRequest{Role: assertion.RoleReadOnly})
		expiring := n.newKey(v1.KeyRequest{Role: assertion.RoleReadOnly, ExpiresAt: now + 5})
		ofRevoked := n.watch("subject=loft", "X-API-Key: "+revoked.Secret)
		ofExpiring := n.watch("subject=loft", "X-API-Key: "+expiring.Secret)

		read[v1.KeyResponse](t, n.do(http.MethodDelete, "/v1/keys/"+revoked.ID, "", "X-API-Key: "+rootSecret), http.StatusOK)
		synctest.Wait() // so that the next commit has a round of its own
		n.record(querytest.Rent("attic", 700, "lease", now))
		if ofRevoked.count(`"code":"`+v1.CodeAPIKeyRevoked) != 1 || ofExpiring.count("event: ") != 0 {
			t.Errorf("after the next commit, the revoked key got %s and the other one %s", &ofRevoked.text, &ofExpiring.text)
		}

		time.Sleep(6 * time.Second)
		if ofExpiring.count(`"code":"`+v1.CodeAPIKeyExpired) != 1 {
			t.Errorf("a second after its key has expired, a watch has got %s", &ofExpiring.text)
		}
	})
}

func TestAStalledWatchHoldsUpNobodyAndMissesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const claims = 300 // more than the hub keeps for one watch
		n := newWatchedNode(newFixture(t))
		quick, slow := n.watch("subject=loft"), n.watch("subject=loft")
		resume := slow.stall()
		for i := range claims {
			n.record(querytest.Rent("loft", float64(i), "lease", now), querytest.Rent("attic", float64(i), "lease", now))
			synctest.Wait()
		}
		if got := quick.count("event: "); got != claims {
			t.Errorf("the quick client has got %d events, want %d", got, claims)
		}

		resume()
		if slow.count(quick.text.String()) != 1 {
			t.Errorf("the slow client has got %d events, which are not those of the quick one", slow.count("event: "))
		}
		if work := n.work(func() { n.record(querytest.Rent("shed", 1, "lease", now)) }); work.rounds != 1 {
			t.Errorf("%d rounds for another subject: the slow watch has not subscribed again", work.rounds)
		}
	})
}

func TestWatchesOutliveAFailureOfTheHub(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newWatchedNode(newFixture(t))
		events, answers := n.watch("subject=loft"), n.watch("subject=loft&predicate=rent&lens=recency")
		n.counted.panicsOnce.Store(true)
		for i := range uint64(2) {
			n.record(querytest.Rent("loft", float64(i), "lease", now-10+i))
			time.Sleep(time.Second)
		}

		if events.count("event: "+v1.WatchEvent) != 2 || answers.count("event: "+v1.WatchResolution) != 3 {
			t.Errorf("the watches got %s and %s", &events.text, &answers.text)
		}
	})
}

func TestEachSleepingWatchHasItsOwnHeartbeat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const heartbeat = ": nothing new\nid: 1.0\n"
		n := newWatchedNode(newFixture(t))
		early := n.watch("subject=loft")
		time.Sleep(5 * time.Second)
		late := n.watch("subject=loft&predicate=rent&lens=recency")
		n.record(querytest.Rent("attic", 700, "lease", now))

		time.Sleep(10 * time.Second)
		if early.count(heartbeat) != 1 || late.count("nothing new") != 0 {
			t.Errorf("after 15 s the watches have %q and %q", &early.text, &late.text)
		}
		time.Sleep(15 * time.Second)
		if early.count(heartbeat) != 2 || late.count("nothing new") != 1 {
			t.Errorf("after 30 s the watches have %q and %q", &early.text, &late.text)
		}
	})
}
