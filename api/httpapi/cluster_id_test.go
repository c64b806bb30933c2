package httpapi_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/cluster"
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
