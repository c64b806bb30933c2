package updatebench

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/tests/bench/harness"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

const (
	questions = 1000
	writers   = 10
	parts     = 5
	// keptSeconds is the duration of expiry in all workloads but steady.
	keptSeconds = expiry.MinSeconds
)

// workloads give the row of update number i.
var workloads = map[string]func(i int) client.Row{
	"new":      func(i int) client.Row { return row(i, i) },
	"changed":  func(i int) client.Row { return row(i%questions, i) },
	"restated": func(i int) client.Row { return row(i%questions, i%questions) },
}

func row(device, value int) client.Row {
	return client.Row{Subject: fmt.Sprint("device/", device), Predicate: "level", Value: value}
}

type benchmark struct {
	harness.Setup
	nodes, updates, batch int
	settings              map[string]string

	// values and duration are those of the workload steady.
	values   int
	duration time.Duration
}

// Command declares the flags of the benchmark.
func Command(flags *flag.FlagSet) harness.Run {
	b := &benchmark{settings: map[string]string{}}
	b.AddFlags(flags)
	harness.AddSettingsFlag(flags, b.settings)
	flags.IntVar(&b.nodes, "nodes", 3, "nodes of the cluster; steady always has one")
	flags.IntVar(&b.updates, "updates", 1_000_000, "updates of each run, a multiple of 5,000")
	flags.IntVar(&b.batch, "batch", 100, "updates in a request, a divisor of 100")
	flags.IntVar(&b.values, "values", 5000, "values that each question of steady gets within -duration")
	flags.DurationVar(&b.duration, "duration", time.Minute, "for how long steady keeps replaced claims; each of its runs takes 2.4 times as long")
	only := flags.String("only", "changed,steady", "the workloads, separated by commas: new, changed, restated or steady")
	expires := flags.String("expiry", "off,on", "whether the runs have expiry: off, on or both")

	return func(ctx context.Context) error {
		names, modes := strings.Split(*only, ","), strings.Split(*expires, ",")
		steady := slices.Contains(names, steadyWorkload)
		names = slices.DeleteFunc(names, func(name string) bool { return name == steadyWorkload })

		switch {
		case b.updates <= 0 || b.updates%(parts*questions) != 0:
			return cli.UsageError("-updates must be a multiple of 5000")
		case b.batch <= 0 || questions/writers%b.batch != 0:
			return cli.UsageError("-batch must be a divisor of 100")
		case slices.ContainsFunc(names, func(name string) bool { return workloads[name] == nil }):
			return cli.UsageError("-only takes new, changed, restated and steady")
		case b.values < 1 || b.duration < expiry.MinSeconds*time.Second || b.duration%time.Second != 0:
			return cli.UsageError("-values must be positive, and -duration whole seconds and at least 10s")
		case slices.ContainsFunc(modes, func(mode string) bool { return mode != "off" && mode != "on" }):
			return cli.UsageError("-expiry takes off and on")
		}

		if len(names) > 0 {
			if err := b.runAll(ctx, names, modes); err != nil {
				return err
			}
		}
		if steady {
			return b.runSteady(ctx, os.Stdout, modes)
		}
		return nil
	}
}

func (b *benchmark) runAll(ctx context.Context, names, modes []string) error {
	fmt.Printf("%d updates in requests of %d, nodes: %d; %s\n", b.updates, b.batch, b.nodes, harness.Machine())

	var rows [][]string
	for _, name := range names {
		for _, mode := range modes {
			fmt.Printf("%s values, expiry %s\n", name, mode)
			cells, err := b.run(ctx, workloads[name], mode == "on")
			if err != nil {
				return err
			}
			rows = append(rows, append([]string{name, mode}, cells...))
		}
	}

	harness.PrintTable(os.Stdout, []string{"values", "expiry", "updates a second", "bytes an update, without the Raft log",
		"bytes written an update and node", "CPU µs an update and node", "claims left"}, rows)
	return nil
}

// run measures one workload on a new cluster, and returns the cells of its row.
func (b *benchmark) run(ctx context.Context, workload func(int) client.Row, expires bool) (_ []string, err error) {
	c, err := b.start(ctx, b.nodes, expires, keptSeconds)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, c.close()) }()

	var disks [parts][]float64
	began, part := time.Now(), b.updates/parts
	for i := range parts {
		if err := b.write(ctx, c.db, workload, i*part, (i+1)*part); err != nil {
			return nil, err
		}
		if disks[i], err = c.readNodes(ctx, (i+1)*part); err != nil {
			return nil, err
		}
	}
	rate := float64(b.updates) / time.Since(began).Seconds()

	used, left, err := c.settle(ctx, expires)
	if err != nil {
		return nil, err
	}

	growth := make([]float64, b.nodes)
	for i := range growth {
		growth[i] = (disks[parts-1][i] - disks[0][i]) / float64(b.updates-part)
	}

	applied := float64(b.updates * b.nodes)
	return []string{fmt.Sprintf("%.0f", rate), harness.Range(growth, 0), fmt.Sprintf("%.0f", used.bytesWritten/applied),
		fmt.Sprintf("%.0f", 1e6*used.cpuSeconds/applied), fmt.Sprint(left)}, nil
}

// write makes some updates. Each writer has questions of its own, so that their updates stay in order.
func (b *benchmark) write(ctx context.Context, db *client.Client, workload func(int) client.Row, from, to int) error {
	source, err := db.Writer("monitor", assertion.Observational, claimtest.Key("monitor"))
	if err != nil {
		return err
	}

	const share = questions / writers
	all, ctx := errgroup.WithContext(ctx)
	for writer := range writers {
		all.Go(func() error {
			for round := from + writer*share; round < to; round += questions {
				rows := make([]client.Row, share)
				for i := range rows {
					rows[i] = workload(round + i)
				}

				for batch := range slices.Chunk(rows, b.batch) {
					if _, err := source.SetMany(ctx, batch); err != nil {
						return err
					}
				}
			}
			return nil
		})
	}
	return all.Wait()
}

// readNodes prints the state of the nodes, and returns the bytes that each has on its disk apart from the Raft log.
func (c *cluster) readNodes(ctx context.Context, updates int) (disks []float64, _ error) {
	claims, err := c.claims(ctx)
	if err != nil {
		return nil, err
	}
	fmt.Printf("  after %d updates: %d claims", updates, claims)

	for _, n := range c.Nodes {
		_, disk, err := harness.DiskOf(n)
		if err != nil {
			return nil, err
		}
		memory, err := harness.ResidentOf(n.PID())
		if err != nil {
			return nil, err
		}

		disks = append(disks, float64(disk))
		fmt.Printf("; %s has %d MiB on disk and %d MiB of anonymous memory", n.Name, disk>>20, memory.Anonymous>>20)
	}
	fmt.Println()
	return disks, nil
}

// settle waits until the last updates have been dealt with. It returns what all nodes have used, and the claims that are left.
func (c *cluster) settle(ctx context.Context, expires bool) (used usage, claims uint64, err error) {
	if expires {
		if err := timing.Sleep(ctx, 2*keptSeconds*time.Second); err != nil {
			return used, 0, err
		}
	}
	if err := harness.AwaitBackgroundWork(ctx, 3*time.Second, c.Nodes...); err != nil {
		return used, 0, err
	}

	claims, err = c.claims(ctx)
	if err != nil {
		return used, 0, err
	}

	used, err = usageOf(c.Nodes)
	return used, claims, err
}
