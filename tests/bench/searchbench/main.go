// Searchbench measures the search index of one real node over HTTP: the time to rebuild
// it, its size, the latency of searches during a stream of writes, and its cost for writes.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
)

const (
	loadBatch    = 500
	steadyWrites = 200 // a second
	searchRate   = 20  // a second, of all kinds together
	writers      = 16
)

type bench struct {
	*node
	questions uint64
	duration  time.Duration
	rounds    int
	data      string
}

func main() {
	var b bench
	flag.Uint64Var(&b.questions, "questions", 1_000_000, "questions to store")
	flag.DurationVar(&b.duration, "duration", 90*time.Second, "how long to search; each measurement of writes takes a tenth of it")
	flag.StringVar(&b.data, "data", "", "keep the node's data in this folder, and use what an earlier run left there")
	flag.IntVar(&b.rounds, "rounds", 3, "rounds of writes with search off and on; 0 leaves them out")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := b.run(ctx)
	if stop(); err != nil {
		fmt.Fprintln(os.Stderr, "searchbench:", err)
		os.Exit(1)
	}
}

func (b *bench) run(ctx context.Context) (err error) {
	if b.questions == 0 || b.questions%loadBatch != 0 || b.duration < time.Second {
		return fmt.Errorf("-questions must be a multiple of %d, and -duration at least a second", loadBatch)
	}
	fmt.Printf("machine: %v, %s\n", loadtest.ThisMachine(), runtime.Version())
	if b.node, err = startNode(ctx); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, b.cluster.Close()) }()
	if err := b.load(ctx); err != nil {
		return err
	}
	if err := b.rebuild(ctx); err != nil {
		return err
	}
	// A machine that cannot keep up with the searches can still compare the writes.
	return errors.Join(b.search(ctx), b.compareWrites(ctx))
}

func measure(ctx context.Context, load loadtest.Load) (*loadtest.Measurement, error) {
	recorder := loadtest.NewRecorder(time.Minute)
	load.Run(ctx, recorder)
	m := recorder.Measured(loadtest.KindWrite, load, 1)
	return m, errors.Join(ctx.Err(), failures(m))
}

func failures(m *loadtest.Measurement) error {
	if m.Failed+m.Unsent > 0 {
		return fmt.Errorf("%d operations failed and %d were never sent: %s", m.Failed, m.Unsent, m.FirstFailure)
	}
	return nil
}

func (b *bench) load(ctx context.Context) error {
	if b.data != "" {
		b.process.DataDir = b.data
		if _, _, err := b.restart(ctx, false); err != nil {
			return err
		}
		health, err := b.db.Health(ctx, 0)
		if err != nil {
			return err
		}
		if health.AssertionsCount >= b.questions {
			b.written.Store(health.AssertionsCount - b.questions)
			return nil
		}
	}
	m, err := measure(ctx, loadtest.Load{Workers: 4, Count: b.questions / loadBatch, Do: func(ctx context.Context, _ int, k uint64) error {
		return b.storeBatch(ctx, k*loadBatch)
	}})
	if err != nil {
		return err
	}
	fmt.Printf("stored %d questions in %.0f s with search off\n", b.questions, m.Seconds)
	return b.printMemory("with search off")
}

func (b *bench) rebuild(ctx context.Context) error {
	ready, searchable, err := b.restart(ctx, true)
	if err != nil {
		return err
	}
	all, err := b.db.Search(ctx, client.Search{})
	if err != nil {
		return err
	}
	if uint64(all.Total) < b.questions {
		return fmt.Errorf("the index holds %d questions of %d", all.Total, b.questions)
	}
	fmt.Printf("rebuild: node ready after %.1f s, searchable after %.1f s\n", ready.Seconds(), searchable.Seconds())
	return b.printMemory("after the rebuild")
}

// search sends all kinds of queries in turn, on a fixed schedule and at the default
// consistency, so that each waits for the index to catch up with the writes.
func (b *bench) search(ctx context.Context) error {
	kindOf := func(k uint64) int { return int(k % uint64(len(queries))) }
	searches := loadtest.Load{Workers: 4, Rate: searchRate, Duration: b.duration, Of: kindOf}
	searches.Do = func(ctx context.Context, _ int, k uint64) error {
		text := queries[kindOf(k)].text(scatter(k) % b.questions)
		got, err := b.db.Search(ctx, client.Search{Text: text})
		if err == nil && (len(got.Hits) == 0 || len(got.Warnings) > 0) {
			err = fmt.Errorf("%q: %d hits, warnings %q", text, len(got.Hits), got.Warnings)
		}
		return err
	}
	recorders := make([]*loadtest.Recorder, len(queries))
	for i := range recorders {
		recorders[i] = loadtest.NewRecorder(time.Minute)
	}
	var searching sync.WaitGroup
	searching.Go(func() { searches.Run(ctx, recorders...) })
	writes, err := measure(ctx, loadtest.Load{Workers: writers, Rate: steadyWrites, Duration: b.duration, Do: b.write})
	searching.Wait()

	fmt.Printf("\n| %d searches and %.0f writes a second | count | p50 | p99 |\n|---|---|---|---|\n", searchRate, writes.PerSecond)
	const row = "| %s | %d | %.1f ms | %.1f ms |\n"
	for i, recorder := range recorders {
		m := recorder.Measured(loadtest.KindRead, searches, 1)
		fmt.Printf(row, queries[i].name, m.Operations, m.P50, m.P99)
		err = errors.Join(err, failures(m))
	}
	fmt.Printf(row+"\n", "the writes", writes.Operations, writes.P50, writes.P99)
	return errors.Join(err, b.printMemory("after the searches"), b.printDisk())
}

// write alternates between a new question and another value for a stored one.
func (b *bench) write(ctx context.Context, _ int, _ uint64) error {
	n := b.questions + b.written.Add(1)
	question := n
	if n%2 == 0 {
		question = scatter(n) % b.questions
	}
	_, err := b.db.Assert(ctx, claim(question, n))
	return err
}

// compareWrites writes as fast as it can, with search off and on in turn.
func (b *bench) compareWrites(ctx context.Context) error {
	if b.rounds < 1 {
		return nil
	}
	rates, tails := map[bool][]float64{}, map[bool][]float64{}
	for round := range 2 * b.rounds {
		on := round%2 == 1
		if _, _, err := b.restart(ctx, on); err != nil {
			return err
		}
		m, err := measure(ctx, loadtest.Load{Workers: writers, Duration: b.duration / 10, Do: b.write})
		if err != nil {
			return err
		}
		rates[on], tails[on] = append(rates[on], m.PerSecond), append(tails[on], m.P99)
	}
	median := func(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }
	fmt.Printf("\n| writes of %d clients, medians of %d rounds | a second | p99 |\n|---|---|---|\n", writers, b.rounds)
	for _, on := range []bool{false, true} {
		fmt.Printf("| search-enabled=%t | %.0f | %.1f ms |\n", on, median(rates[on]), median(tails[on]))
	}
	return nil
}
