package importer

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/delivery"
	"github.com/stemedb/stemedb/importer/mapping"
)

// distantNode stores claims after a delay and, like a real one, drops a request
// that takes over 30 s and ignores claims that it has.
type distantNode struct {
	delay func(bytes int) time.Duration

	mu      sync.Mutex
	known   map[assertion.Hash]bool
	newest  map[string]string // value by subject
	largest int
	dropped int
}

func newDistantNode(delay func(bytes int) time.Duration) *distantNode {
	return &distantNode{delay: delay, known: map[assertion.Hash]bool{}, newest: map[string]string{}}
}

func (n *distantNode) AssertBatchWithSources(_ context.Context, claims []*assertion.Assertion, _ map[assertion.Hash]string) (*v1.BatchResponse, error) {
	const readTimeout = 30 * time.Second
	n.mu.Lock()
	delay := n.delay(len(claims) * delivery.WireSize(claims[0]))
	n.mu.Unlock()
	time.Sleep(min(delay, readTimeout)) // on the clock of synctest
	n.mu.Lock()
	defer n.mu.Unlock()
	if delay > readTimeout {
		n.dropped++
		return nil, client.Code(v1.CodeBodyUnreadable)
	}
	n.largest = max(n.largest, len(claims))
	for _, a := range claims {
		if hash := a.ContentHash(); !n.known[hash] {
			n.known[hash], n.newest[a.Subject] = true, a.Object.String()
		}
	}
	return &v1.BatchResponse{Results: make([]v1.BatchResult, len(claims))}, nil
}

func twoColumns() mapping.Mapping {
	return mapping.Mapping{SubjectColumn: "s", ValueColumns: []string{"v"}, Source: "me", Timestamp: "1", KeepLast: true}
}

func TestTheLastRowCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for seed := range uint64(20) {
			random := rand.New(rand.NewPCG(seed, 0))
			input, last, distinct := "s,v\n", map[string]string{}, map[string]bool{}
			for range 60 {
				subject, value := fmt.Sprint(random.IntN(6)), fmt.Sprint(random.IntN(5))
				input += subject + "," + value + "\n"
				last[subject], distinct[subject+value] = value, true
			}
			node := newDistantNode(func(int) time.Duration { return time.Duration(random.IntN(1000)) })
			s, err := run1(t, twoColumns(), input, node, Options{BatchSize: 1 + int(seed%3), Workers: 4})
			if err != nil || !maps.Equal(node.newest, last) || len(node.known) != len(distinct) || s.Claims != 60 {
				t.Fatalf("seed %d: %+v, %v; newest %v, want %v", seed, s, err, node.newest, last)
			}
		}
	})
}

func TestBatchesAdaptToTheLine(t *testing.T) {
	const rows, batchSize, slow, fast = 1500, 200, 1000, 1 << 30
	var input strings.Builder
	input.WriteString("s,v\n")
	for i := range rows {
		fmt.Fprintf(&input, "%d,x\n", i)
	}
	for _, tc := range []struct {
		first, later        int // bytes a second
		fullBatches, losses bool
	}{{fast, fast, true, false}, {slow, slow, false, false}, {fast, slow, true, true}} {
		synctest.Test(t, func(t *testing.T) {
			node := newDistantNode(nil)
			node.delay = func(bytes int) time.Duration {
				rate := tc.first
				if len(node.known) > rows/2 {
					rate = tc.later
				}
				return time.Duration(bytes) * time.Second / time.Duration(rate)
			}
			_, err := run1(t, twoColumns(), input.String(), node, Options{BatchSize: batchSize, Workers: 1})
			if err != nil || len(node.known) != rows || (node.largest == batchSize) != tc.fullBatches || (node.dropped > 0) != tc.losses {
				t.Errorf("%+v: %d stored, largest batch %d, %d dropped, %v", tc, len(node.known), node.largest, node.dropped, err)
			}
		})
	}
}
