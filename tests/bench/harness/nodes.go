package harness

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"github.com/prometheus/procfs"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/internal/process/localcluster"
)

const (
	// A node is idle while it uses less than idleShare of one processor.
	idleShare = 0.06
	// retryPause is the pause before a node that was not ready is asked again.
	retryPause = 50 * time.Millisecond
)

// ProcessorSeconds is the user and system time that the nodes have taken. It fails if one of them has ended.
func ProcessorSeconds(nodes ...*localcluster.Node) (total float64, err error) {
	for _, n := range nodes {
		process, err := procfs.NewProc(n.PID())
		if err != nil {
			return 0, fmt.Errorf("find the process of %s: %w", n.Name, err)
		}
		stat, err := process.Stat()
		if err != nil {
			return 0, fmt.Errorf("read the processor time of %s: %w", n.Name, err)
		}
		total += stat.CPUTime()
	}
	return total, nil
}

// Retry repeats a request for as long as the node is starting or catching up, and returns any other error.
func Retry(ctx context.Context, n *localcluster.Node, request func(*client.Client) error, options ...client.Option) error {
	db, err := client.New([]string{n.URL}, append([]client.Option{client.WithAttempts(1)}, options...)...)
	if err != nil {
		return err
	}
	defer db.Close()
	for {
		err := request(db)
		if err == nil || !mayPass(err) {
			return err
		}
		if !n.Running() {
			return fmt.Errorf("%s has ended: %w", n.Name, err)
		}
		if timing.Sleep(ctx, retryPause) != nil {
			return errors.Join(err, context.Cause(ctx))
		}
	}
}

var errSearchBehind = errors.New("search has not caught up")

// mayPass reports whether an error is one that a node gives while it starts or catches up.
func mayPass(err error) bool {
	for _, code := range []string{v1.CodeRecovering, v1.CodeTimeout, v1.CodeNotReady, v1.CodeNoLeader, v1.CodeTooStale, v1.CodeBuilding, v1.CodeSearchUnavailable, v1.CodeOverloaded} {
		if errors.Is(err, client.Code(code)) {
			return true
		}
	}
	return errors.Is(err, client.ErrUnreachable) || errors.Is(err, errSearchBehind)
}

// AwaitDisputes waits for the first page of a node's disputes, and returns how many there are in all.
func AwaitDisputes(ctx context.Context, n *localcluster.Node, options ...client.Option) (total int, err error) {
	err = Retry(ctx, n, func(db *client.Client) error {
		page, err := db.Conflicts(ctx, client.Query{})
		if err == nil {
			total = page.Total
		}
		return err
	}, options...)
	return total, err
}

// awaitSearch searches until the node has indexed all that it has applied. As for a user who
// waits, indexing then makes no pauses.
func awaitSearch(ctx context.Context, n *localcluster.Node) error {
	return Retry(ctx, n, func(db *client.Client) error {
		page, err := db.Document(ctx, 0, "/metrics")
		if err != nil {
			return err
		}
		applied, err := loadtest.MetricIn(page, "stemedb_applied_index")
		if err != nil {
			return err
		}
		indexed, searchOff := loadtest.MetricIn(page, "stemedb_search_applied_index")
		if searchOff == nil && indexed < applied {
			_, err = db.Search(ctx, client.Search{Text: "0x0"}) // which matches nothing
			return errors.Join(errSearchBehind, err)
		}
		return nil
	})
}

// AwaitBackgroundWork waits until the nodes have listed their disputes and can search everything, and
// have then been idle for the given time, which covers merges and compactions. Nobody may write meanwhile.
func AwaitBackgroundWork(ctx context.Context, idleFor time.Duration, nodes ...*localcluster.Node) error {
	errs := make([]error, 2*len(nodes))
	var waits sync.WaitGroup
	for i, n := range nodes {
		waits.Go(func() { _, errs[2*i] = AwaitDisputes(ctx, n) })
		waits.Go(func() { errs[2*i+1] = awaitSearch(ctx, n) })
	}
	waits.Wait()
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("wait for search and the list of disputes: %w", err)
	}
	return AwaitIdle(ctx, idleFor, nodes...)
}

// AwaitIdle waits until the nodes have been idle for the given time.
func AwaitIdle(ctx context.Context, idleFor time.Duration, nodes ...*localcluster.Node) error {
	for {
		before, err := ProcessorSeconds(nodes...)
		if err != nil {
			return err
		}
		if err := timing.Sleep(ctx, idleFor); err != nil {
			return fmt.Errorf("wait until the nodes are idle: %w", err)
		}
		after, err := ProcessorSeconds(nodes...)
		if err != nil || after-before < idleShare*idleFor.Seconds()*float64(len(nodes)) {
			return err
		}
	}
}

// DiskOf is what the log of a node takes and what the rest of its data directory
// does, in bytes. Files with several names count once.
func DiskOf(n *localcluster.Node) (log, rest int64, err error) {
	seen := map[uint64]bool{}
	err = filepath.WalkDir(n.DataDir, func(path string, entry fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil // it was compacted meanwhile
		}
		if err != nil || entry.IsDir() {
			return err
		}
		info, err := entry.Info()
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil {
			return err
		}
		size := info.Size()
		if stat, ok := info.Sys().(*syscall.Stat_t); ok {
			if seen[stat.Ino] {
				return nil
			}
			seen[stat.Ino] = true
			size = stat.Blocks * 512
		}
		name, err := filepath.Rel(n.DataDir, path)
		if err != nil {
			return err
		}
		if name == "raft.db" || filepath.Dir(name) == "raft-wal" {
			log += size
		} else {
			rest += size
		}
		return nil
	})
	return log, rest, err
}
