package balancerbench

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/stemedb/stemedb/internal/cli"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

// goal is the least share of the direct answers that HAProxy must get.
const goal = 0.9

type bench struct {
	harness.Setup
	clients, rounds, writers int
	processors               float64
	warmUp, duration         time.Duration
}

// Command declares the flags of `bench balancer`.
func Command(flags *flag.FlagSet) harness.Run {
	var b bench
	b.AddFlags(flags)
	flags.IntVar(&b.clients, "clients", 400, "clients at once")
	flags.IntVar(&b.writers, "writers", 80, "how many of the clients write; the others read")
	flags.Float64Var(&b.processors, "cpus", 0.1, "processors that each node may use")
	flags.IntVar(&b.rounds, "rounds", 2, "how often both ways are measured")
	flags.DurationVar(&b.duration, "duration", 30*time.Second, "length of each round")
	flags.DurationVar(&b.warmUp, "warm-up", 10*time.Second, "time before each round in which the clients connect, and answers do not count")
	return b.run
}

func (b *bench) run(ctx context.Context) error {
	if b.clients < 1 || b.rounds < 1 || b.processors < 0.01 || b.duration < time.Second {
		return cli.UsageError("-clients and -rounds must be at least 1, -cpus at least 0.01 and -duration at least 1s")
	}
	if b.writers < 0 || b.writers > b.clients {
		return cli.UsageError("-writers must be between 0 and -clients")
	}
	fmt.Printf("%s\n%d clients of which %d write, three nodes with %g processors each, %v for each round\n", harness.Machine(), b.clients, b.writers, b.processors, b.duration)
	var direct, balanced result
	var rows [][]string
	for range b.rounds {
		without, with, err := b.round(ctx)
		if err != nil {
			return err
		}
		direct.answered += without.answered
		balanced.answered += with.answered
		balanced.outages += with.outages
		rows = append(rows, without.row("direct"), with.row("HAProxy"))
	}
	harness.PrintTable(os.Stdout, []string{"way", "answered", "failed", "elections", "first failure"}, rows)
	fmt.Printf("\nHAProxy got %.0f %% of the direct answers, and had no server left %d times.\n", 100*share(direct, balanced), balanced.outages)
	return judge(direct, balanced)
}

// round overloads two new clusters at the same time, so that whatever else the machine does slows both alike.
func (b *bench) round(ctx context.Context) (direct, balanced result, err error) {
	var plain, behind cluster
	defer func() { err = errors.Join(err, plain.close(), behind.close()) }()
	for _, c := range []*cluster{&plain, &behind} {
		if err := c.start(ctx, b.Setup); err != nil {
			return direct, balanced, err
		}
	}
	proxy, err := behind.startHAProxy(ctx)
	if err != nil {
		return direct, balanced, err
	}
	defer proxy.stop()
	var both sync.WaitGroup
	var errs [3]error
	both.Go(func() { direct, errs[0] = b.overload(ctx, &plain, plain.nodes.URLs()) })
	both.Go(func() { balanced, errs[1] = b.overload(ctx, &behind, []string{proxy.url}) })
	both.Wait()
	balanced.outages, errs[2] = proxy.outages(ctx)
	return direct, balanced, errors.Join(errs[:]...)
}

func share(direct, balanced result) float64 {
	return float64(balanced.answered) / float64(direct.answered)
}

func judge(direct, balanced result) error {
	switch {
	case direct.answered == 0:
		return errors.New("the nodes answered nothing directly, so there is nothing to compare: raise -cpus or -duration")
	case balanced.outages > 0:
		return errors.New("HAProxy had no server left")
	case share(direct, balanced) < goal:
		return fmt.Errorf("HAProxy got less than %.0f %% of the direct answers", 100*goal)
	}
	return nil
}
