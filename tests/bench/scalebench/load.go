package scalebench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"sync"
	"time"

	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

const (
	loadClients = 4
	// savedEvery is after how many claims the progress of a load is saved and printed.
	savedEvery = 250_000
	// progressEvery is how often a long wait prints a line.
	progressEvery = 30 * time.Second
)

// loadState says how far the load of a node has come, in all runs together. It is kept beside the node's data.
type loadState struct {
	Claims    int     `json:"claims"`
	Seconds   float64 `json:"seconds"`
	PeakBytes uint64  `json:"peak_bytes"`
}

func readLoadState(path string) (state loadState, err error) {
	raw, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return state, nil
	}
	if err != nil {
		return state, err
	}
	if err := json.Unmarshal(raw, &state); err != nil {
		return state, fmt.Errorf("%s: %w; remove it to send all claims again", path, err)
	}
	return state, nil
}

func (s loadState) write(path string) error {
	raw, err := json.Marshal(s)
	if err != nil {
		return err
	}
	if err := os.WriteFile(path+".new", raw, 0o600); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}

// load brings a node up to so many claims. After an interruption it sends some again, which are stored once.
func (b *benchmark) load(ctx context.Context, n *node, claims int) (loadState, error) {
	path := n.DataDir + ".json"
	state, err := readLoadState(path)
	if err != nil {
		return state, err
	}
	if state.Claims > claims {
		return state, fmt.Errorf("%s has %d claims, which is more than %d: ask for at least as many, or give -keep another folder", n.DataDir, state.Claims, claims)
	}
	for state.Claims < claims {
		count := min(savedEvery, claims-state.Claims)
		firstBatch := state.Claims / batchSize
		load := loadtest.Load{Workers: loadClients, Count: uint64(count / batchSize), Do: func(ctx context.Context, _ int, k uint64) error {
			return b.storeBatch(ctx, n, firstBatch+int(k))
		}}
		m, err := harness.Measure(ctx, load, batchSize)
		if err != nil {
			return state, err
		}
		memory := n.memory()
		state = loadState{state.Claims + count, state.Seconds + m.Seconds, max(state.PeakBytes, n.peak)}
		if err := state.write(path); err != nil {
			return state, err
		}
		left := float64(claims-state.Claims) / m.PerSecond
		b.say("%s: %d of %d claims, %.0f a second, %.0f s left at that rate, memory %v", n.Name, state.Claims, claims, m.PerSecond, left, memory)
	}
	return state, nil
}

func (b *benchmark) storeBatch(ctx context.Context, n *node, number int) error {
	claims, err := b.corpus.batch(number)
	if err != nil {
		return err
	}
	answer, err := n.db.AssertBatch(ctx, claims)
	if err != nil {
		return err
	}
	return harness.CheckBatch(answer, len(claims))
}

// measureLoad fills the large node, and lets it finish its background work.
func (b *benchmark) measureLoad(ctx context.Context) error {
	state, err := b.load(ctx, b.large, b.claims)
	if err != nil {
		return err
	}
	b.note("the load", "%.0f s, %.0f claims a second", state.Seconds, float64(state.Claims)/state.Seconds)
	b.judge("peak memory of the node during the load", mebibytes(state.PeakBytes), memoryGoal)
	began := time.Now()
	stop := b.showProgress(ctx, b.large)
	err = b.large.finishBackgroundWork(ctx, b.idleFor)
	stop()
	if err != nil {
		return err
	}
	b.note("background work that was left", "%.0f s", (time.Since(began) - b.idleFor).Seconds())
	b.note("memory when idle", "%v", b.large.memory())
	health, err := b.large.db.Health(ctx, 0)
	if err != nil {
		return err
	}
	disputes, err := harness.AwaitDisputes(ctx, b.large.Node)
	if err != nil {
		return err
	}
	// The writes of earlier runs have added some of both.
	if health.AssertionsCount < uint64(b.claims) || disputes < disputesAmong(b.claims) {
		return fmt.Errorf("the node has %d claims and %d disputes, but %d and %d were stored", health.AssertionsCount, disputes, b.claims, disputesAmong(b.claims))
	}
	b.note("disputes", "%d", disputes)
	log, rest, err := harness.DiskOf(b.large.Node)
	if err != nil {
		return err
	}
	b.note("disk without the log", "%d MiB, %d bytes a claim", rest>>20, uint64(rest)/health.AssertionsCount)
	b.note("disk of the log", "%d MiB", log>>20)
	return nil
}

// showProgress says from time to time how far a node's background work is, until stop is called.
func (b *benchmark) showProgress(ctx context.Context, n *node) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var shown sync.WaitGroup
	shown.Go(func() {
		for timing.Sleep(ctx, progressEvery) == nil {
			page, err := n.db.Document(ctx, 0, "/metrics")
			if err != nil {
				continue
			}
			metric := func(name string) float64 {
				value, _ := loadtest.MetricIn(page, name) // one that is absent shows as 0
				return value
			}
			b.say("%s: search is at log index %.0f of %.0f, %.0f MiB to compact, %.0f s of processor time, memory %.0f MiB", n.Name,
				metric("stemedb_search_applied_index"), metric("stemedb_applied_index"), metric("stemedb_index_compaction_debt_bytes")/(1<<20),
				metric("process_cpu_seconds_total"), metric("process_resident_memory_bytes")/(1<<20))
		}
	})
	return func() {
		cancel()
		shown.Wait()
	}
}
