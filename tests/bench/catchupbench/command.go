package catchupbench

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/stemedb/stemedb/internal/cli"
	"github.com/stemedb/stemedb/tests/bench/harness"
	"github.com/stemedb/stemedb/tests/testkit/relay"
)

// The ways to catch up.
const (
	byLog      = "log"
	bySnapshot = "snapshot"
)

const megabyte = 1e6

// Command declares the flags of `bench catch-up`.
func Command(flags *flag.FlagSet) harness.Run {
	var setup harness.Setup
	setup.AddFlags(flags)
	by := flags.String("by", byLog+","+bySnapshot, "the ways to catch up, which run side by side")
	size := flags.Float64("mb", 20, "megabytes that the follower lacks")
	rate := flags.Float64("mbit", 2, "megabits a second that its link carries")
	roundTrip := flags.Duration("round-trip", 100*time.Millisecond, "round trip of its link")
	return func(ctx context.Context) error {
		ways := strings.Split(*by, ",")
		for _, way := range ways {
			if way != byLog && way != bySnapshot {
				return cli.UsageError(fmt.Sprintf("-by %s: give %s, %s or both", *by, byLog, bySnapshot))
			}
		}
		if *size < 1 || *rate < 0.1 || *roundTrip < 0 {
			return cli.UsageError("-mb must be at least 1, -mbit at least 0.1, and -round-trip must not be negative")
		}
		if err := relay.Available(); err != nil {
			return err
		}
		server, err := setup.Program(ctx, "stemedb")
		if err != nil {
			return err
		}
		fmt.Printf("%s\nA follower lacks %g MB, and its link carries %g Mbit/s with a round trip of %v.\n", harness.Machine(), *size, *rate, *roundTrip)
		link := relay.Link{Rate: int(*rate * relay.Mbit), RoundTrip: *roundTrip}
		return measureAll(ctx, plan{server: server, dir: setup.Dir, lacks: int64(*size * megabyte), link: link}, ways)
	}
}

// measureAll measures some ways side by side, and prints and judges those that have ended.
func measureAll(ctx context.Context, p plan, ways []string) error {
	results, errs := make([]result, len(ways)), make([]error, len(ways))
	var all sync.WaitGroup
	for i, way := range ways {
		all.Go(func() { results[i], errs[i] = p.measure(ctx, way) })
	}
	all.Wait()
	var rows [][]string
	for i, r := range results {
		if errs[i] == nil {
			rows = append(rows, r.row(ways[i]))
			errs[i] = r.check()
		}
		if errs[i] != nil {
			errs[i] = fmt.Errorf("by %s: %w", ways[i], errs[i])
		}
	}
	harness.PrintTable(os.Stdout, heading, rows)
	return errors.Join(errs...)
}
