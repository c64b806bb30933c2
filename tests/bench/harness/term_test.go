package harness

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/client"
)

func TestTheHighestTermIsReadFromOverloadedNodes(t *testing.T) {
	var urls []string
	for _, page := range []string{"stemedb_raft_term 3", "stemedb_raft_term 7", "stemedb_raft_term 5", ""} {
		var asked atomic.Bool
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if !asked.Swap(true) {
				w.WriteHeader(http.StatusServiceUnavailable)
				return
			}
			fmt.Fprintln(w, page)
		}))
		t.Cleanup(node.Close)
		urls = append(urls, node.URL)
	}
	db, err := client.New(urls, client.WithAttempts(1))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if got, err := HighestTerm(t.Context(), db, 0, 1, 2); got != 7 || err != nil {
		t.Errorf("the term is %d (%v), want 7", got, err)
	}
	if _, err := HighestTerm(t.Context(), db, 0, 3); err == nil {
		t.Error("a node without a term was passed over")
	}
}
