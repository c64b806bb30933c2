package importbench

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/stemedb/stemedb/internal/localcluster"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

// Command declares the flags of `bench import`.
func Command(flags *flag.FlagSet) harness.Run {
	var setup harness.Setup
	setup.AddFlags(flags)
	rows := flags.Int("rows", 1_000_000, "rows of the table, each with one claim")
	sources := flags.Int("sources", 100, "different sources among them")
	nodes := flags.Int("nodes", 1, "nodes of the cluster")
	return func(ctx context.Context) error { return run(ctx, setup, *rows, max(*sources, 1), *nodes) }
}

func run(ctx context.Context, setup harness.Setup, rows, sources, nodes int) error {
	stemectl, err := setup.Program(ctx, "stemectl")
	if err != nil {
		return err
	}
	cluster, err := setup.Start(ctx, nodes, nil)
	if err != nil {
		return err
	}
	defer cluster.Close()
	path := filepath.Join(cluster.Dir(), "table.csv")
	if err := writeTable(path, rows, sources); err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, stemectl, "import", path, "-o", "json",
		"--url", strings.Join(cluster.URLs(), ","), "--keyring", filepath.Join(cluster.Dir(), "keys"),
		"--subject-column", "well", "--value-columns", "depth", "--object-type", "auto",
		"--source-column", "source", "--timestamp-column", "date", "--confidence", "0.8")
	cmd.Env, cmd.Stderr = append(localcluster.CleanEnv(), "GOGC=100"), os.Stderr
	began := time.Now()
	output, err := cmd.Output()
	if err != nil {
		return fmt.Errorf("stemectl import: %w", err)
	}
	seconds := time.Since(began).Seconds()
	var summary struct{ Created int }
	if err := json.Unmarshal(output, &summary); err != nil || summary.Created != rows {
		return fmt.Errorf("not all %d claims were created: %s", rows, output)
	}
	usage, ok := cmd.ProcessState.SysUsage().(*syscall.Rusage)
	if !ok {
		return errors.New("this system does not report peak memory")
	}
	fmt.Printf("%d rows from %d sources in %.1f s: %.0f rows a second, peak memory of stemectl %.0f MB\n",
		rows, sources, seconds, float64(rows)/seconds, float64(usage.Maxrss)*1024/1e6)
	return nil
}

func writeTable(path string, rows, sources int) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	out := bufio.NewWriter(file)
	fmt.Fprintln(out, "well,depth,source,date")
	for i := range rows {
		fmt.Fprintf(out, "well %d,%d.%02d,survey %d,2024-03-%02d\n", i, i/100, i%100, i%sources, 1+i%28)
	}
	return errors.Join(out.Flush(), file.Close())
}
