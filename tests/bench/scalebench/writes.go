package scalebench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

const (
	// writers are enough to keep the rate through a stall.
	writers = 256
	// newcomerPrefix begins the name of a node that joins.
	newcomerPrefix = "newcomer-"
	// snapshotRestored is what a node logs for each snapshot that it has received.
	snapshotRestored = "restored a snapshot"
)

// write sends new claims one by one at a steady rate, for the given time or until ctx ends.
func (b *benchmark) write(ctx context.Context, duration time.Duration) (*loadtest.Measurement, error) {
	claims := newCorpus(fmt.Sprint("new-", time.Now().UnixMilli()))
	var clients []*client.Client
	for range writers {
		db, err := client.New([]string{b.large.URL})
		if err != nil {
			return nil, err
		}
		defer db.Close()
		clients = append(clients, db)
	}
	load := loadtest.Load{Workers: writers, Rate: b.rate, Duration: duration, Do: func(ctx context.Context, worker int, k uint64) error {
		claim, err := claims.claim(int(k))
		if err != nil {
			return err
		}
		_, err = clients[worker].Assert(ctx, claim)
		return err
	}}
	return harness.Measure(ctx, load, 1)
}

func (b *benchmark) measureWrites(ctx context.Context) error {
	m, err := b.write(ctx, b.duration)
	if err != nil {
		return err
	}
	b.note("single writes", "%.0f a second for %.0f s, median %.1f ms", m.PerSecond, m.Seconds, m.P50)
	b.judge("p99 of those writes", m.P99, writeP99Goal)
	b.judge("longest gap between them", m.LongestGapMS, writeGapGoal)
	return nil
}

var errJoined = errors.New("the new node has joined")

// measureJoin lets a new node join while the writes go on.
func (b *benchmark) measureJoin(ctx context.Context) (err error) {
	if err := b.removeNewcomers(ctx); err != nil { // of a run that was interrupted
		return err
	}
	writing, stopWriting := context.WithCancelCause(ctx)
	var (
		writer   sync.WaitGroup
		written  *loadtest.Measurement
		writeErr error
	)
	writer.Go(func() { written, writeErr = b.write(writing, patience) })
	err = b.join(ctx)
	stopWriting(errJoined)
	writer.Wait()
	if err != nil {
		return err
	}
	if !errors.Is(writeErr, errJoined) {
		return errors.Join(errors.New("the writes did not last until the new node was ready"), writeErr)
	}
	b.note("writes meanwhile", "%.0f a second, p99 %.1f ms, longest gap %.0f ms", written.PerSecond, written.P99, written.LongestGapMS)
	return b.removeNewcomers(ctx)
}

// join starts a new node, and stops it when it is ready and has the claims.
func (b *benchmark) join(ctx context.Context) (err error) {
	began := time.Now()
	// A node that was removed cannot come back under its name.
	name := fmt.Sprint(newcomerPrefix, began.UnixMilli())
	stop := b.showProgress(ctx, b.large)
	n, err := b.startNode(ctx, name, map[string]string{"join": b.large.ClusterAddr, "bootstrap-expect": "0", "non-voter": "true"})
	stop()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, n.close()) }()
	health, err := n.db.Health(ctx, 0)
	if err != nil {
		return err
	}
	if health.AssertionsCount < uint64(b.claims) {
		return fmt.Errorf("the new node is ready with %d of %d claims", health.AssertionsCount, b.claims)
	}
	b.note("a new node is ready after", "%.1f s", time.Since(began).Seconds())
	log, err := os.ReadFile(n.logFile())
	if err != nil {
		return err
	}
	b.judge("snapshots that it has restored", float64(bytes.Count(log, []byte(snapshotRestored))), snapshotGoal)
	b.notePeak("its peak memory until then", n)
	return nil
}

// removeNewcomers leaves the large node alone in its cluster, and removes the data of the others.
func (b *benchmark) removeNewcomers(ctx context.Context) error {
	cluster, err := b.large.db.Cluster(ctx, 0)
	if err != nil {
		return err
	}
	for _, member := range cluster.Members {
		if !strings.HasPrefix(member.Node, newcomerPrefix) {
			continue
		}
		if _, err := b.large.db.ChangeCluster(ctx, "remove", v1.ClusterChange{Node: member.Node}); err != nil {
			return fmt.Errorf("remove %s: %w", member.Node, err)
		}
		if err := os.RemoveAll(filepath.Join(b.dir, member.Node)); err != nil {
			return err
		}
	}
	return nil
}
