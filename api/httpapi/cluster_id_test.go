package httpapi_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/access"
)

func TestReadsForAnotherClusterAreRefused(t *testing.T) {
	f := newFixture(t)
	nausea(f)
	for _, target := range []string{"/v1/query?limit=1", "/v1/feed?after=1", "/v1/export?since=1", "/v1/watch?after=1", "/v1/diff?from=1&to=2"} {
		for _, answer := range []*httptest.ResponseRecorder{f.get(target + "&cluster_id=old"), f.do(http.MethodGet, target+"&cluster_id=c", "", v1.HeaderCluster+": old")} {
			refused(t, answer, http.StatusConflict, v1.CodeHistoryMismatch)
			if got := answer.Header().Get(v1.HeaderCluster); got != "c" {
				t.Errorf("%s names the cluster %q", target, got)
			}
		}
		refused(t, f.get(target+"&cluster_id="), http.StatusBadRequest, v1.CodeInvalidParameter)
	}
	if answer := f.do(http.MethodGet, "/v1/feed?cluster_id=c", "", v1.HeaderCluster+": c"); answer.Code != http.StatusOK {
		t.Errorf("a read for this cluster: %d %s", answer.Code, answer.Body)
	}
}

// A node that is left over from before a restore cannot tell which cluster is the right one.
func TestOnlyAQuorumRefusesACluster(t *testing.T) {
	f := newFixture(t)
	f.store.readErr = cluster.ErrNoLeader
	refused(t, f.get("/v1/watch?cluster_id=new"), http.StatusServiceUnavailable, v1.CodeNoLeader)
}

func TestLastEventIDBeyondTheLogIsRefused(t *testing.T) {
	f := newFixture(t)
	f.store.readErr = cluster.ErrNotInLog
	refused(t, f.do(http.MethodGet, "/v1/watch?after=1", "", "Last-Event-ID: 70.2"), http.StatusConflict, v1.CodeHistoryMismatch)
	if got := f.store.demands[len(f.store.demands)-1].After; got != 70 {
		t.Errorf("the store was asked about the index %d", got)
	}
}

// An election is no reason to refuse a watch.
func TestAWatchWaitsForALeaderToCheckItsPosition(t *testing.T) {
	for want, verdict := range map[string]error{`"position":"2`: nil, v1.CodeHistoryMismatch: cluster.ErrNotInLog} {
		f := newFixture(t)
		f.put(valued("a", 1))
		f.put(valued("b", 2))
		f.store.demands = nil // those of the writes
		f.store.readErr = cluster.ErrNoLeader
		w := watching(t, f, "/v1/watch", "Last-Event-ID: 1")
		f.awaitReads(3) // the second one only looks at the state of expiry
		f.store.mu.Lock()
		f.store.readErr = verdict
		f.store.mu.Unlock()
		if _, name, data := w.next(); !strings.Contains(data, want) {
			t.Errorf("the event is %s %s, want %s", name, data, want)
		}
		f.store.mu.Lock()
		if f.store.demands[2].After != 1 {
			t.Errorf("the position was not checked again: %+v", f.store.demands)
		}
		f.store.mu.Unlock()
	}
}

// Clients follow a restored cluster only after an answer that needed its quorum.
func TestABackupStatesItsConsistency(t *testing.T) {
	f := newFixture(t)
	for _, level := range []string{"linearizable", "local"} {
		if got := f.get("/v1/cluster/backup?consistency=" + level).Header().Get(v1.HeaderConsistency); got != level {
			t.Errorf("a %s backup states %q", level, got)
		}
	}
}

// The request has no API key that this node knows, as one of another database's client would not.
func TestRequestsForAnotherDatabaseAreRefusedBeforeTheirKeyIsChecked(t *testing.T) {
	f := newFixture(t, func(c *httpapi.Config) { c.Auth.Enabled = true })
	f.store.readErr = cluster.ErrNoLeader

	synctest.Test(t, func(t *testing.T) {
		for route := range access.Expected() {
			method, path, _ := strings.Cut(strings.NewReplacer("{", "", "}", "").Replace(route), " ")
			if !strings.HasPrefix(path, "/v1/") {
				continue
			}

			request, answer := httptest.NewRequest(method, path, nil), httptest.NewRecorder()
			request.Header.Set(v1.HeaderDatabase, "other")
			began := time.Now()
			f.server.ServeHTTP(answer, request)

			problem := refused(t, answer, http.StatusServiceUnavailable, v1.CodeOtherDatabase)
			if !strings.Contains(problem.Fix, "restart the program") || answer.Header().Get(v1.HeaderDatabase) != "d" {
				t.Errorf("%s is answered with %v and %s", route, answer.Header(), answer.Body)
			}
			if time.Since(began) == 0 {
				t.Errorf("%s is refused at once, so a load balancer would prefer this node", route)
			}
		}
	})

	if answer := f.do(http.MethodGet, "/livez", "", v1.HeaderDatabase+": other"); answer.Code != http.StatusOK {
		t.Errorf("/livez is answered with %s", answer.Body)
	}
	if answer := f.do(http.MethodGet, "/v1/watch", "", v1.HeaderDatabase+": other", "Accept: "+v1.MediaEvents); !strings.HasPrefix(answer.Body.String(), "event: problem") {
		t.Errorf("a refused watch gets %s", answer.Body)
	}
}

func TestARestoredClusterTakesRequestsForItsDatabaseButNoOldPositions(t *testing.T) {
	f := newFixture(t)
	own := v1.HeaderDatabase + ": d"
	read[v1.AssertResponse](t, f.do(http.MethodPost, "/v1/assert", text(t, signed(claim(), "fda")), jsonType, own), http.StatusCreated)
	refused(t, f.do(http.MethodGet, "/v1/feed?after=1&cluster_id=d", "", own), http.StatusConflict, v1.CodeHistoryMismatch)
}

// joining is the store of a node that has no state yet, but would store a write once it has.
type joining struct{ *store }

func (joining) DatabaseID() string { return "" }

func TestANodeThatDoesNotKnowItsDatabaseTakesNoRequestForOne(t *testing.T) {
	f := newFixture(t)
	f.server.Attach("n1", joining{f.store})
	own := v1.HeaderDatabase + ": d"
	refused(t, f.do(http.MethodPost, "/v1/assert", text(t, signed(claim(), "fda")), jsonType, own), http.StatusServiceUnavailable, v1.CodeRecovering)

	answer := f.do(http.MethodGet, "/v1/health", "", own)
	if answer.Code != http.StatusOK || answer.Header()[v1.HeaderDatabase] != nil {
		t.Errorf("/v1/health is answered with %v and %s", answer.Header(), answer.Body)
	}
}
