package httpapi

import (
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/timing"
)

func clusterIDParam() paramDoc {
	return paramDoc{in: inQuery, name: "cluster_id", schema: `{"type":"string","minLength":1}`,
		description: "The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same."}
}

// lastingHeader is a value that never changes once it is known, and that all answers then share.
type lastingHeader struct{ value atomic.Pointer[[]string] }

// get returns nil while the value is not known.
func (h *lastingHeader) get(store Store, read func(Store) string) []string {
	if value := h.value.Load(); value != nil {
		return *value
	}
	if store == nil {
		return nil
	}

	value := []string{read(store)}
	if value[0] == "" {
		return nil
	}
	h.value.Store(&value)
	return value
}

// nameCluster tells in an answer which cluster and database it comes from, as far as the node knows.
func (s *Server) nameCluster(header http.Header) {
	a := s.attached.Load()
	if value := a.cluster.get(a.store, Store.ClusterID); value != nil {
		header[v1.HeaderCluster] = value
	}
	if value := a.database.get(a.store, Store.DatabaseID); value != nil {
		header[v1.HeaderDatabase] = value
	}
}

// otherDatabasePause delays the refusal of a request for another database. A load balancer prefers the node with the fewest
// requests under way, so one that refused at once would draw most of them, and their retries too.
const otherDatabasePause = 250 * time.Millisecond

// checkDatabase refuses a request that is meant for another database. It must come before the API key is checked: another
// database has other keys, and a client gives up after a 401. It needs no leader, since a node never changes its database.
func (s *Server) checkDatabase(c *call, r *route) error {
	given := c.Request().Header[v1.HeaderDatabase]
	if len(given) == 0 || given[0] == "" || !r.versioned() {
		return nil
	}

	own := c.Response().Header()[v1.HeaderDatabase]
	switch {
	case own == nil && r.access == auth.Probe:
		return nil
	case own == nil: // it may start a new database while the request waits for a leader
		return &fault.Error{Code: v1.CodeRecovering, Detail: "this node does not know yet which database it belongs to",
			Fix: "ask another node, or this one again in a moment; /readyz tells when it is ready"}
	case own[0] != given[0]:
		_ = timing.Sleep(c.Request().Context(), otherDatabasePause) // it ends early if the client has left
		return &fault.Error{Code: v1.CodeOtherDatabase,
			Detail: fmt.Sprintf("the client has worked with the database %.80q, but the node %s belongs to %q", given[0], s.node(), own[0]),
			Fix:    "if the database was replaced on purpose, restart the program; otherwise check that its nodes run, and that this one was started with `join`"}
	}
	return nil
}

// checkCluster refuses a read that is meant for another cluster. Only a cluster with a
// quorum says so. A node that is left over from the time before a restore answers that it
// has no leader instead, so that clients of the restored cluster pass it by.
func (s *Server) checkCluster(c *call) error {
	if c.store == nil {
		return nil // the route refuses the request, after it has checked the parameters
	}
	if c.query.Has("cluster_id") && c.query.Get("cluster_id") == "" {
		return fault.Invalid("cluster_id", "empty", "give the cluster_id of an earlier answer, or leave it out")
	}
	for _, meant := range [...]string{c.query.Get("cluster_id"), c.Request().Header.Get(v1.HeaderCluster)} {
		if meant == "" || meant == c.store.ClusterID() {
			continue
		}
		if err := s.withView(c.waitContext(), cluster.Consistency{}, func(View) error { return nil }); err != nil {
			return err
		}
		if own := c.store.ClusterID(); own != meant {
			return &fault.Error{Code: v1.CodeHistoryMismatch, Field: "cluster_id", Fix: fault.StartAnew,
				Detail: fmt.Sprintf("the request is for the cluster %.80q, but this is %q: it was restored or recovered since, or it is another cluster", meant, own)}
		}
	}
	return nil
}
