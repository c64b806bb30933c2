package searchbench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/localcluster"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

// node is the server that is measured.
type node struct {
	cluster *localcluster.TemporaryCluster
	process *localcluster.Node
	db      *client.Client
	written atomic.Uint64
}

// startNode starts with search off. The content defence would take the made-up words for noise.
func startNode(ctx context.Context, setup harness.Setup) (*node, error) {
	cluster, err := setup.Start(ctx, 1, map[string]string{"search-enabled": "false", "defense": "off"})
	if err != nil {
		return nil, err
	}
	db, err := client.New(cluster.URLs(), client.WithAttempts(1))
	if err != nil {
		return nil, errors.Join(err, cluster.Close())
	}
	return &node{cluster: cluster, process: cluster.Nodes[0], db: db}, nil
}

func (n *node) storeBatch(ctx context.Context, first uint64) error {
	var claims []*assertion.Assertion
	for q := first; q < first+loadBatch; q++ {
		claims = append(claims, claim(q, q))
	}
	answer, err := n.db.AssertBatch(ctx, claims)
	if err != nil {
		return err
	}
	return harness.CheckBatch(answer, len(claims))
}

// restart switches search on or off, and says how long the node took to be ready and its
// search index to catch up.
func (n *node) restart(ctx context.Context, search bool) (ready, searchable time.Duration, err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Hour)
	defer cancel()
	if err := n.process.Stop(time.Minute); err != nil {
		return 0, 0, err
	}
	n.process.Settings["search-enabled"] = strconv.FormatBool(search)
	began := time.Now()
	if err := errors.Join(n.process.Start(), n.cluster.WaitReady(ctx)); err != nil {
		return 0, 0, err
	}
	ready = time.Since(began)
	for behind := search; behind; { // each search waits for a while
		got, err := n.db.Search(ctx, client.Search{Text: subject(0)})
		if refusal, ok := errors.AsType[*client.Error](err); ok && refusal.Code == v1.CodeSearchUnavailable {
			continue
		}
		if err != nil {
			return 0, 0, err
		}
		behind = got.SearchIndex < got.Index
	}
	return ready, time.Since(began), nil
}

func (n *node) printMemory(when string) error {
	now, err := harness.ResidentOf(n.process.PID())
	if err != nil {
		return err
	}
	fmt.Printf("memory %s: %v, and at most %d MiB so far\n", when, now, now.Most>>20)
	return nil
}

func (n *node) printDisk() error {
	files, err := os.ReadDir(filepath.Join(n.process.DataDir, datadir.SearchFolder))
	if err != nil {
		return err
	}
	var size int64
	for _, file := range files {
		if info, err := file.Info(); err == nil { // a merge may have removed it
			size += info.Size()
		}
	}
	fmt.Printf("search index on disk: %d MiB in %d files\n", size>>20, len(files))
	return nil
}
