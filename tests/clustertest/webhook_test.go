package clustertest

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/webhook"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// receiver answers posts with the statuses given, then with 200, and notes those it takes.
type receiver struct {
	mu       sync.Mutex
	statuses []int
	taken    []string
}

func (r *receiver) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	r.mu.Lock()
	defer r.mu.Unlock()
	status := http.StatusOK
	if len(r.statuses) > 0 {
		status, r.statuses = r.statuses[0], r.statuses[1:]
	}
	var change webhook.Change
	if status == http.StatusOK && json.NewDecoder(request.Body).Decode(&change) == nil {
		r.taken = append(r.taken, change.Text)
	}
	w.WriteHeader(status)
}

func (r *receiver) texts() []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.taken)
}

func TestAWebhookResumesWhereItStopped(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Nodes: 1})
	db := c.Client()
	state := func(subject string, value float64) {
		t.Helper()
		claim, err := client.NewClaim(subject, "pressure", assertion.Number(value)).Source("gauge", assertion.Expert).Confidence(0.7).Sign(claimtest.Key(0))
		if err == nil {
			_, err = db.Assert(t.Context(), claim)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	hook := &receiver{statuses: []int{http.StatusServiceUnavailable, http.StatusOK, http.StatusNotFound}}
	server := httptest.NewServer(hook)
	defer server.Close()
	file := filepath.Join(t.TempDir(), "state")
	run := func(ctx context.Context, after string) error {
		relay := webhook.Relay{Cluster: db, Query: client.Query{Subject: "pump*"}, URL: server.URL, StateFile: file, Out: io.Discard, Log: io.Discard}
		return relay.Run(ctx, after)
	}

	state("pump 1", 4)
	state("valve", 9)
	state("pump <2>", 5)
	if err := run(t.Context(), "0"); err == nil || !strings.Contains(err.Error(), "404") {
		t.Fatalf("a receiver that refuses: %v", err)
	}
	state("pump 1", 6) // while nobody watches

	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- run(ctx, "") }()
	want := []string{
		"pump 1 / pressure: no answer → 4 (single_source)",
		"pump &lt;2&gt; / pressure: no answer → 5 (single_source)",
		"pump 1 / pressure: 4 (single_source) → 6 (single_source)",
	}
	c.WaitFor("the posts", func() bool { return len(hook.texts()) >= len(want) })
	stop()
	if err := <-ended; err != nil || !slices.Equal(hook.texts(), want) {
		t.Errorf("posted %q (%v), want %q", hook.texts(), err, want)
	}
}
