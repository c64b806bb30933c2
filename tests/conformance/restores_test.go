package conformance

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

type clientCall struct {
	Call, After, Error string
	ClusterID          string `json:"cluster_id"`
	Positions          []string
}

func (c clientCall) make(ctx context.Context, db *client.Client) (positions []string, err error) {
	want := client.Consistency{ClusterID: c.ClusterID}
	switch c.Call {
	case "write":
		_, err = db.SetAlias(ctx, &assertion.Alias{Name: "a", Canonical: "b"})
	case "read":
		want.Level = "local"
		_, err = db.Query(ctx, client.Query{Consistency: want})
	case "health":
		_, err = db.Health(ctx, 0)
	case "feed":
		_, err = db.Feed(ctx, c.After, 0, want)
	case "watch":
		for change, err := range db.Watch(ctx, c.After, client.Query{Consistency: want}) {
			if err != nil {
				return positions, err
			}
			positions = append(positions, change.Position)
		}
	}
	return positions, err
}

func (c clientCall) check(t *testing.T, db *client.Client) {
	t.Helper()
	positions, err := c.make(t.Context(), db)
	if (err != nil || c.Error != "") && !errors.Is(err, client.Code(c.Error)) || !slices.Equal(positions, c.Positions) {
		t.Errorf("%+v gave %v and %v", c, positions, err)
	}
}

func TestRestores(t *testing.T) { playExchanges(t, "client/restores.json") }

func TestOtherDatabases(t *testing.T) { playExchanges(t, "client/databases.json") }

func playExchanges(t *testing.T, file string) {
	t.Helper()
	for _, tc := range load[struct {
		Name      string
		Attempts  int
		Calls     []clientCall
		Exchanges []struct {
			Request, Cluster, Database, Body string
			Status                           int
			Headers                          map[string]string
			Meanwhile                        *clientCall
		}
	}](t, file) {
		t.Run(tc.Name, func(t *testing.T) {
			var db *client.Client
			var asked atomic.Int64
			node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				n := int(asked.Add(1))
				if n > len(tc.Exchanges) {
					w.WriteHeader(http.StatusBadRequest)
					return
				}
				e := tc.Exchanges[n-1]
				request := strings.TrimSuffix(r.Method+" "+r.URL.Path+"?"+r.URL.Query().Encode(), "?")
				if meant := r.Header.Get(v1.HeaderCluster); request != e.Request || meant != e.Cluster {
					t.Errorf("request %d is %s for %q, want %s for %q", n, request, meant, e.Request, e.Cluster)
				}
				if meant := r.Header.Get(v1.HeaderDatabase); meant != e.Database {
					t.Errorf("request %d is for the database %q, want %q", n, meant, e.Database)
				}
				if e.Meanwhile != nil {
					e.Meanwhile.check(t, db)
				}
				for name, value := range e.Headers {
					w.Header().Set(name, value)
				}
				w.WriteHeader(e.Status)
				_, _ = io.WriteString(w, e.Body)
			}))
			defer node.Close()
			options := []client.Option{client.ReadYourWrites()}
			if tc.Attempts > 0 {
				options = append(options, client.WithAttempts(tc.Attempts))
			}
			db, err := client.New([]string{node.URL}, options...)
			if err != nil {
				t.Fatal(err)
			}
			defer db.Close()
			for _, call := range tc.Calls {
				call.check(t, db)
			}
			if int(asked.Load()) != len(tc.Exchanges) {
				t.Errorf("%d requests, want %d", asked.Load(), len(tc.Exchanges))
			}
		})
	}
}
