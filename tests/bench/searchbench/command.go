package searchbench

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/internal/cli"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

const (
	loadBatch    = 500
	steadyWrites = 200 // a second
	searchRate   = 20  // a second, of all kinds together
	writers      = 16
)

type bench struct {
	*node
	setup     harness.Setup
	questions uint64
	duration  time.Duration
	rounds    int
	data      string
}

// Command declares the flags of `bench search`.
func Command(flags *flag.FlagSet) harness.Run {
	var b bench
	b.setup.AddFlags(flags)
	flags.Uint64Var(&b.questions, "questions", 1_000_000, "questions to store")
	flags.DurationVar(&b.duration, "duration", 90*time.Second, "how long to search; each measurement of writes takes a tenth of it")
	flags.StringVar(&b.data, "data", "", "keep the node's data in this folder, and use what an earlier run left there")
	flags.IntVar(&b.rounds, "rounds", 3, "rounds of writes with search off and on; 0 leaves them out")
	return b.run
}

func (b *bench) run(ctx context.Context) (err error) {
	if b.questions == 0 || b.questions%loadBatch != 0 || b.duration < time.Second {
		return cli.UsageError(fmt.Sprintf("-questions must be a multiple of %d, and -duration at least a second", loadBatch))
	}
	fmt.Println("machine:", harness.Machine())
	if b.node, err = startNode(ctx, b.setup); err != nil {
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
	m, err := harness.Measure(ctx, loadtest.Load{Workers: 4, Count: b.questions / loadBatch, Do: func(ctx context.Context, _ int, k uint64) error {
		return b.storeBatch(ctx, k*loadBatch)
	}}, 1)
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
	var searching sync.WaitGroup
	var searched []*loadtest.Measurement
	var searchErr error
	searching.Go(func() { searched, searchErr = harness.MeasureKinds(ctx, searches, len(queries), 1) })
	writes, err := harness.Measure(ctx, loadtest.Load{Workers: writers, Rate: steadyWrites, Duration: b.duration, Do: b.write}, 1)
	searching.Wait()
	err = errors.Join(err, searchErr)

	var rows [][]string
	add := func(name string, m *loadtest.Measurement) {
		rows = append(rows, []string{name, fmt.Sprint(m.Operations), fmt.Sprintf("%.1f ms", m.P50), fmt.Sprintf("%.1f ms", m.P99)})
		if m.Unsent > 0 {
			err = errors.Join(err, fmt.Errorf("%s: %d operations were never sent", name, m.Unsent))
		}
	}
	for i, m := range searched {
		add(queries[i].name, m)
	}
	add("the writes", writes)
	harness.PrintTable(os.Stdout, []string{fmt.Sprintf("%d searches and %.0f writes a second", searchRate, writes.PerSecond), "count", "p50", "p99"}, rows)
	fmt.Println()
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
		m, err := harness.Measure(ctx, loadtest.Load{Workers: writers, Duration: b.duration / 10, Do: b.write}, 1)
		if err != nil {
			return err
		}
		rates[on], tails[on] = append(rates[on], m.PerSecond), append(tails[on], m.P99)
	}
	var rows [][]string
	for _, on := range []bool{false, true} {
		rows = append(rows, []string{fmt.Sprint("search-enabled=", on), harness.Median(rates[on], 0), harness.Median(tails[on], 1) + " ms"})
	}
	harness.PrintTable(os.Stdout, []string{fmt.Sprintf("writes of %d clients, medians of %d rounds", writers, b.rounds), "a second", "p99"}, rows)
	return nil
}
