package client

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/http"
	"strconv"
	"sync"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// logPosition is a log index with the cluster whose log it is in.
type logPosition struct {
	cluster string
	index   uint64
}

func logPositionOf(answer http.Header) logPosition {
	index, _ := strconv.ParseUint(answer.Get(v1.HeaderIndex), 10, 64) // 0 if there is none
	return logPosition{answer.Get(v1.HeaderCluster), index}
}

// seen is how far a client has seen the log. A restore starts a new cluster,
// and answers of the old one may still arrive, so each cluster has an index of its own.
type seen struct {
	mu      sync.Mutex
	current string // the cluster that reads are meant for
	indexes map[string]uint64
}

// in returns the highest index seen in a cluster, or in the current one for "".
func (s *seen) in(cluster string) logPosition {
	s.mu.Lock()
	defer s.mu.Unlock()
	cluster = cmp.Or(cluster, s.current)
	return logPosition{cluster, s.indexes[cluster]}
}

// note records the answer to a request that was sent while a cluster was current. Another
// cluster takes over only by an answer that needs a quorum: a node that is left over from
// before a restore must not win the client back, and neither must a late answer.
func (s *seen) note(wasCurrent, method string, answer http.Header) {
	got := logPositionOf(answer)
	if got.index == 0 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	level := answer.Get(v1.HeaderConsistency)
	neededQuorum := level == "linearizable" || level == "" && method != http.MethodGet
	if s.current == "" || s.current == wasCurrent && neededQuorum {
		s.current = got.cluster
	}
	s.indexes[got.cluster] = max(s.indexes[got.cluster], got.index)
}

// lower replaces an index that turned out to lie beyond the end of the log. That happens
// when a data directory is replaced by an older copy, which has the same cluster id.
func (s *seen) lower(doubted uint64, end logPosition) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.indexes[end.cluster] == doubted {
		s.indexes[end.cluster] = end.index
	}
}

// afterSeen makes a read wait for all that the client has seen. It returns the index that
// it has added, or 0.
func (c *Client) afterSeen(k call) (call, uint64) {
	if !c.readYourWrites || !k.query.Has("min_index") {
		return k, 0
	}
	last := c.seen.in(cmp.Or(k.cluster, k.query.Get("cluster_id")))
	if asked, _ := strconv.ParseUint(k.query.Get("min_index"), 10, 64); asked >= last.index {
		return k, 0
	}
	k.cluster, k.query = last.cluster, maps.Clone(k.query)
	k.query.Set("min_index", strconv.FormatUint(last.index, 10))
	return k, last.index
}

// attempt sends a request to one node. If the node doubts the index that the client has
// added, a linearizable read shows where the cluster really stands, since it sees every
// acknowledged write. The request is then repeated from there.
func (c *Client) attempt(ctx context.Context, endpoint string, k call, out any) error {
	fresh, added := c.afterSeen(k)
	err := c.try(ctx, endpoint, c.patience(ctx, k), fresh, out)
	if added == 0 || !errors.Is(err, Code(v1.CodeHistoryMismatch)) && !errors.Is(err, Code(v1.CodeMinIndexNotReached)) {
		return err
	}
	var answer opened
	if err := c.try(ctx, endpoint, c.patience(ctx, k), probeFor(k), &answer); err != nil {
		return err
	}
	_ = answer.Body.Close() // only its headers matter
	c.seen.lower(added, logPositionOf(answer.Header))
	fresh, _ = c.afterSeen(k)
	return c.try(ctx, endpoint, c.patience(ctx, k), fresh, out)
}

// probeFor returns a linearizable read that the key of a request is allowed to make.
func probeFor(k call) call {
	if k.path == backupPath { // too costly to start for its headers alone
		return call{method: http.MethodGet, path: "/v1/cluster/keys", anyNode: true}
	}
	k.query = maps.Clone(k.query)
	for _, name := range []string{"consistency", "max_stale", "min_index"} {
		k.query.Del(name)
	}
	return k
}
