// Command cmd runs the production-readiness checklist and writes its report, or
// tests the checklist itself. scripts/verify-production-readiness.sh describes it.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/stemedb/stemedb/tests/readiness"
)

const (
	page         = "uat/production-readiness/README.md"
	usualResults = "uat/production-readiness/results"

	// What a self-test breaks shows at once.
	selfTestLoad = 10 * time.Second

	exitRed   = 1
	exitUsage = 2
)

// errRed is not printed, since the lines of the rows already were.
var errRed = errors.New("rows are red")

// names are a flag that may be repeated.
type names []string

func (n *names) String() string { return strings.Join(*n, ",") }

func (n *names) Set(value string) error {
	*n = append(*n, strings.Split(value, ",")...)
	return nil
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx)
	stop()
	switch {
	case errors.Is(err, errRed):
		os.Exit(exitRed)
	case err != nil:
		fmt.Fprintln(os.Stderr, "verify-production-readiness:", err)
		os.Exit(exitUsage)
	}
}

func run(ctx context.Context) error {
	var chosen names
	flag.Var(&chosen, "row", "run this row only; may be repeated, or hold several separated by commas")
	hour := flag.Bool("hour", false, "instead of the checklist, run 1,000 writes a second on three nodes for an hour")
	list := flag.Bool("list", false, "list the rows with their commands, and run none")
	selfTest := flag.Bool("self-test", false, "break the tree for each row, in a copy, and see the row red")
	length := flag.Duration("load-duration", 0, "how long the scenario sustained runs; the others no longer than 20s a phase (default 30s, with --self-test 10s)")
	results := flag.String("results", usualResults, "folder of the reports; only in the default folder are older reports removed and the page updated")
	pageOnly := flag.Bool("page", false, "regenerate the page from the rows and the reports, and run nothing")
	verbose := flag.Bool("verbose", false, "show what the commands write while they run")
	flag.Parse()
	if flag.NArg() > 0 {
		return fmt.Errorf("unknown argument %q: rows are named by --row", flag.Arg(0))
	}
	if *length < 0 {
		return fmt.Errorf("--load-duration %v is not positive", *length)
	}
	rows, err := readiness.Choose(chosen)
	if err != nil {
		return err
	}
	o := readiness.Options{Rows: rows, Load: readiness.UsualLoad, Log: io.Discard, Out: os.Stdout}
	if *selfTest {
		o.Load = selfTestLoad
	}
	if *length > 0 {
		o.Load = *length
	}
	if *hour {
		if len(chosen) > 0 || *length > 0 || *selfTest {
			return errors.New("--hour runs by itself and for an hour: leave out --row, --load-duration and --self-test")
		}
		o.Rows, o.Load = []readiness.Row{readiness.Hour()}, time.Hour
	}
	if *verbose {
		o.Log = os.Stderr
	}
	if o.Root, err = os.Getwd(); err != nil {
		return err
	}
	folder, err := filepath.Abs(*results)
	if err != nil {
		return err
	}
	switch {
	case *list:
		return readiness.List(os.Stdout, o)
	case *pageOnly:
		return readiness.RewritePage(filepath.Join(o.Root, page), filepath.Join(o.Root, usualResults), readiness.UsualLoad)
	case *selfTest:
		return testItself(ctx, o)
	}
	return verify(ctx, o, folder)
}

func testItself(ctx context.Context, o readiness.Options) error {
	began := time.Now()
	blind, err := readiness.SelfTest(ctx, o)
	if err != nil {
		return err
	}
	took := time.Since(began).Round(time.Second)
	if len(blind) > 0 {
		fmt.Printf("\n%d of %d rows do not notice their fault: %s (%v)\n", len(blind), len(o.Rows), strings.Join(blind, ", "), took)
		return errRed
	}
	fmt.Printf("\nall %d rows were red as they should be (%v)\n", len(o.Rows), took)
	return nil
}

func verify(ctx context.Context, o readiness.Options, results string) error {
	report, err := readiness.Run(ctx, o)
	if err != nil {
		return err
	}
	path, err := report.Write(results)
	if err != nil {
		return err
	}
	if results == filepath.Join(o.Root, usualResults) {
		if err := readiness.Prune(results); err != nil {
			return err
		}
		if err := readiness.RewritePage(filepath.Join(o.Root, page), results, readiness.UsualLoad); err != nil {
			return err
		}
	}
	fmt.Printf("\nreport: %s\n%s\n", path, report.Summary())
	if len(report.Red()) > 0 {
		return errRed
	}
	return nil
}
