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

// CompareDatabases makes the client ask all endpoints before its first write. Writes fail with ErrSeveralDatabases
// while ready nodes name different databases. It suits a short program, which cannot know its database from earlier answers.
func CompareDatabases() Option { return func(c *Client) { c.mustCompare.Store(len(c.endpoints) > 1) } }

// readyNode is what a ready node has said of itself.
type readyNode struct {
	endpoint string
	answer   *http.Response
}

func (n readyNode) cluster() string  { return n.answer.Header.Get(v1.HeaderCluster) }
func (n readyNode) database() string { return n.answer.Header.Get(v1.HeaderDatabase) }

// sameDatabase goes by the cluster if a node names no database, as those of version 0.10 do not.
func (n readyNode) sameDatabase(other readyNode) bool {
	return n.cluster() == other.cluster() || n.database() != "" && n.database() == other.database()
}

func (n readyNode) String() string {
	return fmt.Sprintf("%s belongs to %s", n.endpoint, cmp.Or(n.database(), n.cluster()))
}

// compareDatabases comes before each call. Once the ready nodes agree, the client stays with their database, and need not ask again.
func (c *Client) compareDatabases(ctx context.Context, k call) error {
	if !c.mustCompare.Load() || k.method == http.MethodGet || k.onlyReads {
		return nil
	}

	ready := c.readyNodes(ctx)
	for _, node := range ready {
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

// readyNodes asks all endpoints at once, and returns those that are ready, in their order.
func (c *Client) readyNodes(ctx context.Context) []readyNode {
	ctx, cancel := context.WithTimeout(ctx, min(comparePatience, c.patience(ctx, call{})/2))
	defer cancel()

	nodes := make([]readyNode, len(c.endpoints))
	var all sync.WaitGroup
	for i, endpoint := range c.endpoints {
		all.Go(func() {
			var answer opened
			if err := c.try(ctx, endpoint, comparePatience, call{method: http.MethodGet, path: "/readyz"}, &answer); err != nil {
				return
			}

			_ = answer.Body.Close() // only its headers matter
			nodes[i] = readyNode{endpoint, answer.Response}
		})
	}
	all.Wait()

	return slices.DeleteFunc(nodes, func(n readyNode) bool { return n.answer == nil || n.cluster() == "" })
}
