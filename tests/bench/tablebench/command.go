package tablebench

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/internal/cli"
	"github.com/stemedb/stemedb/internal/localcluster"
	"github.com/stemedb/stemedb/tests/bench/airports"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

type bench struct {
	harness.Setup
	data, python string
	stemectl     airports.Stemectl
	rounds       int
	onlyPages    bool
}

// Command declares the flags of `bench table`.
func Command(flags *flag.FlagSet) harness.Run {
	var b bench
	b.AddFlags(flags)
	flags.StringVar(&b.data, "data", "", "folder with the lists of airports")
	flags.StringVar(&b.python, "python", "python3", "a Python that has the package duckdb")
	flags.StringVar(&b.stemectl.URL, "url", "", "a node that has the airports already, instead of a new one")
	flags.IntVar(&b.rounds, "rounds", 5, "how often each thing is timed")
	flags.BoolVar(&b.onlyPages, "pages", false, "time only the pages of the console")
	return b.run
}

func (b *bench) run(ctx context.Context) (err error) {
	if err := airports.Check(b.data); err != nil {
		return cli.UsageError("-data: " + err.Error())
	}
	if b.rounds < 1 {
		return cli.UsageError("-rounds must be at least 1")
	}
	if b.stemectl.Program, err = b.Program(ctx, "stemectl"); err != nil {
		return err
	}
	var cluster *localcluster.TemporaryCluster
	if b.stemectl.URL == "" {
		// The search index would be built while the table is timed.
		cluster, err = b.Start(ctx, 1, map[string]string{"search-enabled": "false", "meter-enabled": "false"})
		if err != nil {
			return err
		}
		defer cluster.Close()
		b.stemectl.URL, b.stemectl.Dir = cluster.URLs()[0], cluster.Dir()
		took, err := b.stemectl.Load(ctx, b.data)
		if err != nil {
			return err
		}
		fmt.Printf("stemectl load took %.1f s\n", took.Seconds)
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
	dir, err := os.MkdirTemp(b.Dir, "tablebench-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	tasks := []task{
		{name: "DuckDB", run: func() (float64, error) {
			return airports.DuckDB(ctx, b.python, b.data, filepath.Join(dir, "airports.csv"))
		}},
		{name: "stemectl table", run: func() (float64, error) {
			took, err := b.stemectl.Run(ctx, "table")
			return took.Seconds, err
		}},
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
	var rows [][]string
	for _, t := range tasks {
		ratio := loadtest.Median(t.times) / loadtest.Median(tasks[0].times)
		rows = append(rows, []string{t.name, harness.Median(t.times, 3), harness.Range(t.times, 3), fmt.Sprintf("%.1f", ratio)})
	}
	harness.PrintTable(os.Stdout, []string{"the table", "seconds", "least to most", "times DuckDB"}, rows)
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
