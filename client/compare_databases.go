package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// ErrSeveralDatabases means that CompareDatabases has stopped a write.
var ErrSeveralDatabases = errors.New("the addresses lead to different databases")

// comparePatience is how long a node that hangs delays the first write.
const comparePatience = 2 * time.Second

// CompareDatabases makes the client ask all endpoints before its first write or backup. Those fail with
// ErrSeveralDatabases while ready nodes name different databases. If fewer than half are ready, the other running
// nodes count too. It suits a short program, which cannot know its database from earlier answers.
func CompareDatabases() Option { return func(c *Client) { c.mustCompare.Store(len(c.endpoints) > 1) } }

// probedNode is what a node has said of itself.
type probedNode struct {
	endpoint string
	answer   *http.Response
}

func (n probedNode) cluster() string  { return n.answer.Header.Get(v1.HeaderCluster) }
func (n probedNode) database() string { return n.answer.Header.Get(v1.HeaderDatabase) }

// sameDatabase goes by the cluster if a node names no database, as those of version 0.10 do not.
func (n probedNode) sameDatabase(other probedNode) bool {
	return n.cluster() == other.cluster() || n.database() != "" && n.database() == other.database()
}

func (n probedNode) String() string {
	return fmt.Sprintf("%s belongs to the database %s", n.endpoint, cmp.Or(n.database(), n.cluster()))
}

// compareDatabases comes before each call. Once the ready nodes agree, the client stays with their database, and need not ask again.
func (c *Client) compareDatabases(ctx context.Context, k call) error {
	reads := k.method == http.MethodGet || k.onlyReads
	if !c.mustCompare.Load() || reads && k.path != backupPath {
		return nil
	}

	// A stray node is ready on its own, also while the right ones have no leader.
	ready := c.nodesThatPass(ctx, "/readyz")
	compared := ready
	if len(ready) > 0 && 2*len(ready) < len(c.endpoints) {
		compared = c.nodesThatPass(ctx, "/livez")
	}

	for _, node := range compared {
		if !node.sameDatabase(ready[0]) {
			return fmt.Errorf("%w, so nothing was written: %s, and %s; give only the addresses of one, and check that each node was started with `join`",
				ErrSeveralDatabases, ready[0], node)
		}
	}

	for _, node := range ready {
		c.database.adopt(node.answer)
		c.mustCompare.Store(false)
	}
	return nil
}

// nodesThatPass sends a probe to all endpoints at once, and returns those that pass it, in their order.
func (c *Client) nodesThatPass(ctx context.Context, probe string) []probedNode {
	ctx, cancel := context.WithTimeout(ctx, min(comparePatience, c.patience(ctx, call{})/2))
	defer cancel()

	nodes := make([]probedNode, len(c.endpoints))
	var all sync.WaitGroup
	for i, endpoint := range c.endpoints {
		all.Go(func() {
			var answer opened
			if err := c.try(ctx, endpoint, comparePatience, call{method: http.MethodGet, path: probe}, &answer); err != nil {
				return
			}

			_ = answer.Body.Close() // only its headers matter
			nodes[i] = probedNode{endpoint, answer.Response}
		})
	}
	all.Wait()

	return slices.DeleteFunc(nodes, func(n probedNode) bool { return n.answer == nil || n.cluster() == "" })
}
