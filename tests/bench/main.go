// Command bench runs the benchmarks of StemeDB. Each is a subcommand, with a package of its own in
// this folder. Run it from the root of the checkout, as in `go run ./tests/bench peers -h`.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"syscall"

	"github.com/stemedb/stemedb/tests/bench/backupdrill"
	"github.com/stemedb/stemedb/tests/bench/datasets"
	"github.com/stemedb/stemedb/tests/bench/harness"
	"github.com/stemedb/stemedb/tests/bench/lensbench"
	"github.com/stemedb/stemedb/tests/bench/matchbench"
	"github.com/stemedb/stemedb/tests/bench/overloadbench"
	"github.com/stemedb/stemedb/tests/bench/peerbench"
	"github.com/stemedb/stemedb/tests/bench/recallbench"
	"github.com/stemedb/stemedb/tests/bench/scalebench"
	"github.com/stemedb/stemedb/tests/bench/updatebench"
	"github.com/stemedb/stemedb/tests/bench/writegap"
)

type benchmark struct {
	name      string
	arguments string // empty if it takes only flags
	summary   string
	declare   func(*flag.FlagSet) harness.Run
}

var benchmarks = []benchmark{
	{"peers", "", "a comparison with rqlite, DuckDB, the newest release and the other log store; make bench-peers adds etcd", peerbench.Command},
	{"scale", "", "one node with 20 million claims: writes, a new node, restarts, reads and memory", scalebench.Command},
	{"keys", "", "a rotation and a revocation of a key with most of a million claims", scalebench.KeysCommand},
	{"editions", "", "an edition that withdraws a million claims, and its undo", scalebench.EditionsCommand},
	{"updates", "", "the disk, memory and CPU time of updates, with and without expiry", updatebench.Command},
	{"recall", "FOLDER", "how often search finds the evidence of LoCoMo, beside SQLite's FTS5", recallbench.Command},
	{"match", "", "how well records without a shared key are matched, and how the cost grows", matchbench.Command},
	{"lens", "[FOLDER…]", "how often each lens finds the known answer", lensbench.Command},
	{"backup-drill", "", "backups under load, and a restore as a new cluster", backupdrill.Command},
	{"overload", "", "nodes that are offered more than they can serve", overloadbench.Command},
	{"write-gap", "", "the longest time without an acknowledged write, on a cluster that is running", writegap.Command},
	{"data", "[SET…]", "no benchmark: it fetches the public data that some of them need", datasets.Command},
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code := run(ctx, os.Args[1:], os.Stderr)
	stop()
	os.Exit(code)
}

// run returns the exit code: 1 if the benchmark fails, and 2 if the command line is wrong.
func run(ctx context.Context, args []string, stderr io.Writer) int {
	at := slices.IndexFunc(benchmarks, func(b benchmark) bool { return len(args) > 0 && b.name == args[0] })
	if at < 0 {
		fmt.Fprintln(stderr, "Usage: bench NAME [flags]. NAME is one of these, and -h after it lists its flags.")
		for _, b := range benchmarks {
			fmt.Fprintf(stderr, "  %-17s %s\n", b.name+" "+b.arguments, b.summary)
		}
		return 2
	}
	b := benchmarks[at]
	flags := flag.NewFlagSet("bench "+b.name, flag.ContinueOnError)
	flags.SetOutput(stderr)
	return harness.Execute(ctx, flags, b.declare(flags), args[1:], b.arguments != "")
}
