package console

import (
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func TestImportersAreLookedUpOnlyWithALeader(t *testing.T) {
	for leaderless, want := range map[bool]int32{false: 1, true: 0} {
		var lookups atomic.Int32
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/v1/imports" {
				lookups.Add(1)
			}
			w.Header().Set("Content-Type", "application/json")
			_, _ = io.WriteString(w, "{}")
		}))
		t.Cleanup(node.Close)

		api, err := client.New([]string{node.URL}, client.WithAttempts(1))
		if err != nil {
			t.Fatal(err)
		}

		v := &visit{ctx: t.Context(), api: api, Leaderless: leaderless, agents: map[assertion.AgentID]*agent{}}
		v.author(assertion.AgentID{1}, assertion.Hash{2})
		v.nameAgents()

		if got := lookups.Load(); got != want {
			t.Errorf("without a leader: %t; %d lookups, want %d", leaderless, got, want)
		}
	}
}
