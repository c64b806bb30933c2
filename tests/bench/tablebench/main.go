// Command tablebench loads the airports of docs/examples/jobs into a node of its own, and times
// their table beside DuckDB doing the same job. The folder of the data must also hold that job, as
// duckdb.sql. The two take turns, and the medians are printed. Then it times the pages of the console.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"time"

	"github.com/stemedb/stemedb/internal/localcluster"
	"github.com/stemedb/stemedb/tests/bench/airports"
)

type bench struct {
	data, bin, python string
	stemectl          airports.Stemectl
	rounds            int
	onlyPages         bool
}

func main() {
	var b bench
	flag.StringVar(&b.data, "data", "", "folder with the lists of airports and duckdb.sql")
	flag.StringVar(&b.bin, "bin", "bin", "folder with stemedb and stemectl, as make build leaves them")
	flag.StringVar(&b.python, "python", "python3", "a Python that has the package duckdb")
	flag.StringVar(&b.stemectl.URL, "url", "", "a node that has the airports already, instead of a new one")
	flag.IntVar(&b.rounds, "rounds", 5, "how often each thing is timed")
	flag.BoolVar(&b.onlyPages, "pages", false, "time only the pages of the console")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := b.run(ctx)
	if stop(); err != nil {
		fmt.Fprintln(os.Stderr, "tablebench:", err)
		os.Exit(1)
	}
}

func (b *bench) run(ctx context.Context) (err error) {
	if err := airports.Check(b.data); err != nil {
		return fmt.Errorf("-data: %w", err)
	}
	if b.rounds < 1 {
		return errors.New("-rounds must be at least 1")
	}
	if b.bin, err = filepath.Abs(b.bin); err != nil {
		return err
	}
	b.stemectl.Program = filepath.Join(b.bin, "stemectl")
	var cluster *localcluster.TemporaryCluster
	if b.stemectl.URL == "" {
		// The search index would be built while the table is timed.
		cluster, err = localcluster.TemporaryOf(ctx, filepath.Join(b.bin, "stemedb"), "", 1, map[string]string{"search-enabled": "false", "meter-enabled": "false"})
		if err != nil {
			return err
		}
		defer cluster.Close()
		b.stemectl.URL, b.stemectl.Dir = cluster.URLs()[0], cluster.Dir()
		took, err := b.stemectl.Load(ctx, b.data)
		if err != nil {
			return err
		}
		fmt.Printf("stemectl load took %.1f s\n", took)
	}
	if !b.onlyPages {
		if err := b.compare(ctx); err != nil {
			return err
		}
	}
	return b.timePages(ctx, cluster)
}

func (b *bench) compare(ctx context.Context) error {
	type task struct {
		name  string
		run   func() (float64, error)
		times []float64
	}
	tasks := []task{
		{name: "DuckDB", run: func() (float64, error) { return airports.DuckDB(ctx, b.python, b.data) }},
		{name: "stemectl table", run: func() (float64, error) { return b.stemectl.Run(ctx, "table") }},
	}
	for _, path := range []string{
		"table?format=csv", "table?format=parquet", "table?format=xlsx", "table?limit=50", "table?limit=50&sort=-elevation", "table?limit=50&where=country=DE", "verdicts",
	} {
		tasks = append(tasks, task{name: "GET /v1/" + path, run: func() (float64, error) { return b.get(ctx, "/v1/"+path) }})
	}
	for range b.rounds {
		for i := range tasks {
			took, err := tasks[i].run()
			if err != nil {
				return fmt.Errorf("%s: %w", tasks[i].name, err)
			}
			tasks[i].times = append(tasks[i].times, took)
		}
	}
	median := func(t task) float64 { return slices.Sorted(slices.Values(t.times))[len(t.times)/2] }
	for _, t := range tasks {
		fmt.Printf("%-42s %6.3f s %5.1f times DuckDB  (%.3f to %.3f s)\n", t.name, median(t), median(t)/median(tasks[0]), slices.Min(t.times), slices.Max(t.times))
	}
	return nil
}

func (b *bench) get(ctx context.Context, path string) (float64, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, b.stemectl.URL+path, nil)
	if err != nil {
		return 0, err
	}
	began := time.Now()
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return 0, errors.New(response.Status)
	}
	_, err = io.Copy(io.Discard, response.Body)
	return time.Since(began).Seconds(), err
}
