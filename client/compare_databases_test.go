package client_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// namedNode answers with its names. It counts the writes that it takes, even if it is not ready.
type namedNode struct {
	cluster, database string
	unready           bool
	writes            *atomic.Int32
}

func (n namedNode) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set(v1.HeaderCluster, n.cluster)
	w.Header().Set(v1.HeaderDatabase, n.database)

	meant := r.Header.Get(v1.HeaderDatabase)
	switch {
	case n.unready && r.URL.Path == "/readyz":
		http.Error(w, `{"code":"not_ready"}`, http.StatusServiceUnavailable)
		return
	case meant != "" && n.database != "" && meant != n.database:
		http.Error(w, `{"code":"other_database"}`, http.StatusServiceUnavailable)
		return
	case r.URL.Path == "/v1/concepts/aliases":
		n.writes.Add(1)
	}
	fmt.Fprint(w, "{}")
}

func TestAStrayNodeGetsNoWriteOrBackupWhileTheOthersHaveNoLeader(t *testing.T) {
	var writes atomic.Int32
	var urls []string
	for _, node := range []namedNode{{cluster: "a", database: "a", unready: true}, {cluster: "a", database: "a", unready: true}, {cluster: "b", database: "b"}} {
		node.writes = &writes
		server := httptest.NewServer(node)
		defer server.Close()
		urls = append(urls, server.URL)
	}

	db, err := client.New(urls, client.CompareDatabases())
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	_, wrote := db.SetAlias(t.Context(), &assertion.Alias{Name: "a", Canonical: "b"})
	_, backedUp := db.Backup(t.Context(), client.BackupOptions{})
	if !errors.Is(wrote, client.ErrSeveralDatabases) || !errors.Is(backedUp, client.ErrSeveralDatabases) || writes.Load() > 0 {
		t.Errorf("%d writes; the write: %v; the backup: %v", writes.Load(), wrote, backedUp)
	}
}

func TestDatabasesAreComparedBeforeAWrite(t *testing.T) {
	for name, tc := range map[string]struct {
		nodes  [2]namedNode
		writes [2]int32
	}{
		"one database":                 {[2]namedNode{{cluster: "a", database: "a"}, {cluster: "a", database: "a"}}, [2]int32{1, 0}},
		"two databases":                {[2]namedNode{{cluster: "a", database: "a"}, {cluster: "b", database: "b"}}, [2]int32{}},
		"another that is not ready":    {[2]namedNode{{cluster: "b", database: "b", unready: true}, {cluster: "a", database: "a"}}, [2]int32{0, 1}},
		"a restored copy":              {[2]namedNode{{cluster: "a", database: "a"}, {cluster: "b", database: "a"}}, [2]int32{1, 0}},
		"an upgrade after a restore":   {[2]namedNode{{cluster: "b"}, {cluster: "b", database: "a"}}, [2]int32{1, 0}},
		"two clusters of version 0.10": {[2]namedNode{{cluster: "a"}, {cluster: "b"}}, [2]int32{}},
	} {
		t.Run(name, func(t *testing.T) {
			var writes [2]atomic.Int32
			var urls []string
			for i, node := range tc.nodes {
				node.writes = &writes[i]
				server := httptest.NewServer(node)
				defer server.Close()
				urls = append(urls, server.URL)
			}

			db, err := client.New(urls, client.CompareDatabases(), client.StartAt(0))
			if err != nil {
				t.Fatal(err)
			}
			defer db.Close()

			for range 2 { // a refused write is refused again
				_, err = db.SetAlias(t.Context(), &assertion.Alias{Name: "a", Canonical: "b"})
				if !errors.Is(err, client.ErrSeveralDatabases) {
					break
				}
			}
			got := [2]int32{writes[0].Load(), writes[1].Load()}
			if got != tc.writes || errors.Is(err, client.ErrSeveralDatabases) != (got == [2]int32{}) {
				t.Errorf("the nodes got %v writes, want %v; the error is %v", got, tc.writes, err)
			}

			if _, err := db.PrepareText(t.Context(), v1.TextRequest{}); err != nil {
				t.Errorf("a read: %v", err)
			}
			for endpoint := range urls {
				if _, err := db.Health(t.Context(), endpoint); err != nil {
					t.Errorf("the health of node %d: %v", endpoint, err)
				}
			}
		})
	}
}
