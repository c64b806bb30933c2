package tablebench

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/localcluster"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

// pages are those of the console, with the seconds that each may take.
var pages = []struct {
	path   string
	target float64
}{
	{"/", 0.3}, {"/console/table", 0.3}, {"/console/table?page=500", 0.3}, {"/console/table?show=name&show=iata", 0.3}, {"/console/sources", 0.3},
	{"/console/table?sort=-elevation", 2}, {"/console/table?column=country&op=%3D&value=DE", 2}, {"/console/table?verdict=tied&verdict_on=name", 2},
}

// timePages times the pages at rest, then each as the first request after a write, and then each as
// the first after a restart. Without a cluster of its own, it neither writes nor restarts.
func (b *bench) timePages(ctx context.Context, cluster *localcluster.TemporaryCluster) error {
	type state struct {
		name    string
		prepare func() error
	}
	states, writes := []state{{"at rest", func() error { return nil }}}, 0
	if cluster != nil {
		keys, err := client.OpenKeyring(b.stemectl.Keyring())
		if err == nil {
			_, err = keys.Key("tablebench")
		}
		if err != nil {
			return err
		}
		key := keys.Path("tablebench")
		states = append(states, state{"after a write", func() error {
			writes++
			_, err := b.stemectl.Run(ctx, "assert", "--key", key, "--subject", fmt.Sprint("ZZ", writes), "--predicate", "elevation", "--number", "10", "--source", "tablebench")
			return err
		}}, state{"after a restart", func() error {
			if err := cluster.Stop(time.Minute); err != nil {
				return err
			}
			if err := cluster.Start(); err != nil {
				return err
			}
			return cluster.WaitReady(ctx)
		}})
	}
	for _, s := range states {
		var rows [][]string
		for _, page := range pages {
			times := make([]float64, b.rounds)
			for i := range times {
				err := s.prepare()
				if err == nil {
					times[i], err = b.get(ctx, page.path)
				}
				if err != nil {
					return fmt.Errorf("%s %s: %w", page.path, s.name, err)
				}
			}
			rows = append(rows, []string{page.path, harness.Median(times, 3), harness.Range(times, 3), fmt.Sprint(page.target)})
		}
		harness.PrintTable(os.Stdout, []string{"a page " + s.name, "seconds", "least to most", "target"}, rows)
	}
	return nil
}
