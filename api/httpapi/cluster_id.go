package httpapi

import (
	"fmt"
	"net/http"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

func clusterIDParam() paramDoc {
	return paramDoc{in: inQuery, name: "cluster_id", schema: `{"type":"string","minLength":1}`,
		description: "The cluster that `min_index` or a position is from. Any other cluster, such as a restored one, refuses the read. The header `X-Stemedb-Cluster` does the same."}
}

// nameCluster tells in an answer which cluster it comes from, once the node is in one.
func (s *Server) nameCluster(header http.Header) {
	a := s.attached.Load()
	value := a.cluster.Load()
	if value == nil {
		if a.store == nil || a.store.ClusterID() == "" {
			return
		}
		value = &[]string{a.store.ClusterID()}
		a.cluster.Store(value)
	}
	header[v1.HeaderCluster] = *value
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
