package main

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"

	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/internal/process/localnode"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

func TestALastingUserMakesARunningNodeKeepSearchCurrent(t *testing.T) {
	t.Parallel()
	for name, attach := range map[string]func(t *testing.T, dir string, command *localnode.User){
		"a memory":    func(t *testing.T, dir string, _ *localnode.User) { startLocal(t, dir).ready() },
		"the console": func(_ *testing.T, _ string, command *localnode.User) { get(command.URL+"/console/none", "") },
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			command, err := localnode.Join(t.Context(), clustertest.Binary(t, "stemedb"), dir)
			if err != nil {
				t.Fatal(err)
			}
			defer command.Leave(t.Context())
			indexes := func() bool {
				_, err := os.Stat(filepath.Join(dir, datadir.SearchFolder))
				return err == nil
			}
			(&localUser{User: *command, t: t}).stateDepth()
			if !knowsDepth(command.URL, command.APIKey) || indexes() {
				t.Fatalf("want an answer without a search index; there is one: %t", indexes())
			}
			attach(t, dir, command)
			wait.For(t, "the search index", indexes)
		})
	}
}

func TestALoadDoesNotBuildSearchForUnknownNames(t *testing.T) {
	p := &process{demand: demand.New()}
	defer p.demand.Stop()
	p.demand.Offer(demand.Search, demand.Work{})
	for path, want := range map[string]bool{"/v1/query": false, "/v1/concepts/list:7": false, "/v1/table": true} {
		request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, path, http.NoBody)
		request.Header.Set(localnode.HeaderNoSuggestions, "true")
		p.onDemand(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			if got := demand.Gates(r.Context(), demand.Search); got != want {
				t.Errorf("%s waits for search: %t", path, got)
			}
		})).ServeHTTP(httptest.NewRecorder(), request)
	}
}
