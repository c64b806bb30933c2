package loadtest

import (
	"encoding/json"
	"io"
	"net/http"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
)

// requestsOf returns what a node sees of one write and three reads. It turns the first requests away.
func requestsOf(t *testing.T, c *corpus, lean bool, turnedAway int) (seen []string) {
	var mu sync.Mutex
	n := serveNode(t, func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		turnedAway--
		if turnedAway >= 0 {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		body, _ := io.ReadAll(r.Body)
		seen = append(seen, r.Method+" "+r.URL.Path+"?"+r.URL.Query().Encode()+" "+string(body))
		answer := map[string]any{"index": 7}
		if claim, err := assertion.DecodeJSON(body); err == nil {
			answer["hash"] = claim.ContentHash()
		}
		json.NewEncoder(w).Encode(answer)
	})
	o := Defaults()
	o.Consistency, o.MaxStale = "bounded", 1500*time.Microsecond
	s := &scenario{options: &o, corpus: c, supply: newSupply(t.Context(), c, 1, 0, 1)}
	defer s.supply.close()
	workers, err := n.workers(t.Context(), 1, lean, &o)
	if err != nil {
		t.Fatal(err)
	}
	defer workers[0].close()
	if err := s.write(t.Context(), workers[0]); err != nil || s.ledger.acknowledged() != 1 {
		t.Fatalf("%d claims were acknowledged: %v", s.ledger.acknowledged(), err)
	}
	for k := range uint64(3) {
		if err := s.read(t.Context(), workers[0], k); err != nil {
			t.Fatal(err)
		}
	}
	mu.Lock()
	defer mu.Unlock()
	return seen
}

func TestLeanRequestsAreThoseOfTheSDK(t *testing.T) {
	c, err := newCorpus(2, 64, false)
	if err != nil {
		t.Fatal(err)
	}
	want := requestsOf(t, c, false, 0)
	for turnedAway := range 2 {
		if got := requestsOf(t, c, true, turnedAway); len(want) != 4 || !slices.Equal(got, want) {
			t.Errorf("after %d were turned away, the requests are\n%q, want\n%q", turnedAway, got, want)
		}
	}
}

func TestEveryAcknowledgedClaimMayBeRead(t *testing.T) {
	const claims = 130
	var l ledger
	for i := range uint64(claims) {
		l.acknowledge(i)
	}
	read := map[uint64]bool{}
	for range 100 * claims {
		i, _ := l.any()
		read[i] = true
	}
	if len(read) != claims {
		t.Errorf("%d of %d claims were chosen", len(read), claims)
	}
}
