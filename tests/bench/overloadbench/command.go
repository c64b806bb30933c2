package overloadbench

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

const (
	// recoveryTime is how long after an overload the latency must be normal again.
	recoveryTime = 10 * time.Second
	// Normal latency is that at lightLoad times the capacity, over lightDuration.
	lightLoad     = 0.25
	lightDuration = 4 * time.Second
	// settleTime lets the leader learn its models from the histories, which would otherwise lower the capacity. It
	// may take two of its checks, ten seconds apart, to see that the writes have ended.
	settleTime = 21 * time.Second
	// warmUpTime fills the caches before the CPUs are limited, which would otherwise take much of a measurement.
	warmUpTime = time.Second
	// stepPause separates two steps, so that each begins without a line.
	stepPause = 2 * time.Second
)

type bench struct {
	harness.Setup
	nodes, maxconn        int
	processors, writes    float64
	settings              map[string]string
	multiples             string
	duration, pause       time.Duration
	tls, haproxy, retries bool
	sdk                   string
	clients               int
	patience              time.Duration
	results               string
}

// Command declares the flags of `bench overload`.
func Command(flags *flag.FlagSet) harness.Run {
	b := bench{settings: map[string]string{}}
	b.AddFlags(flags)
	harness.AddSettingsFlag(flags, b.settings)
	flags.IntVar(&b.nodes, "nodes", 3, "number of nodes")
	flags.Float64Var(&b.processors, "cpus", 0.2, "CPU limit of each node; 0 sets GOMAXPROCS=1 instead, which needs no root")
	flags.StringVar(&b.multiples, "times", "2,3,5", "the multiples of the capacity to offer, in turn")
	flags.Float64Var(&b.writes, "writes", 0.2, "the share of the requests that write; with 0, every answer is cached")
	flags.DurationVar(&b.duration, "duration", 20*time.Second, "length of each step")
	flags.DurationVar(&b.pause, "pause", 0, "stop the nodes for so long in the second quarter of each step; clients then wait longer")
	flags.BoolVar(&b.tls, "tls", false, "connect with TLS")
	flags.BoolVar(&b.haproxy, "haproxy", false, "connect through HAProxy, with TLS on both of its sides")
	flags.IntVar(&b.maxconn, "maxconn", shippedMaxconn, "with -haproxy, how many requests each backend gives a node at once")
	flags.BoolVar(&b.retries, "retries", false, "offer each multiple without and then with the SDK's retries, and compare the two")
	flags.StringVar(&b.sdk, "sdk", goSDK, "the SDK: go, none for plain HTTP, go,none for both in turn, or with -retries python or typescript")
	flags.IntVar(&b.clients, "clients", 12, "with -retries, the number of clients that share the load")
	flags.DurationVar(&b.patience, "patience", 2*time.Second, "time after which a client gives up on a request")
	flags.StringVar(&b.results, "results", "", "folder for a report in the JSON of load-test")
	return b.run
}

func (b *bench) run(ctx context.Context) (err error) {
	multiples, err := parseMultiples(b.multiples)
	if err != nil {
		return err
	}
	if b.nodes < 1 || b.duration < time.Second || b.processors != 0 && b.processors < 0.01 {
		return cli.UsageError("-nodes must be at least 1, -duration at least 1s, and -cpus 0 or at least 0.01")
	}
	suitsRetries := b.retries && driverCommands[b.sdk] != nil || !b.retries && (b.sdk == noSDK || b.sdk == goSDK+","+noSDK)
	if b.sdk != goSDK && !suitsRetries {
		return cli.UsageError("-sdk must be go, without -retries none or go,none, or with -retries python or typescript")
	}
	if b.clients < 1 || b.patience <= 0 || b.writes < 0 || b.writes >= 1 {
		return cli.UsageError("-clients and -patience must be positive, and -writes at least 0 and below 1")
	}

	c := &cluster{size: b.nodes, tls: b.tls || b.haproxy, inCgroups: b.processors > 0, settings: b.settings}
	defer func() { err = errors.Join(err, c.close()) }()
	if err := c.start(ctx, b.Setup); err != nil {
		return err
	}

	urls := c.nodes.URLs()
	var proxy *haproxy
	if b.haproxy {
		if proxy, err = c.startHAProxy(ctx, b.maxconn); err != nil {
			return err
		}
		defer proxy.stop()
		urls = []string{proxy.url}
	}

	app, err := newApplication(ctx, c, urls, b.writes, b.patience+3*b.pause)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, app.close()) }()

	m, err := b.measure(ctx, c, app, multiples)
	if err != nil {
		return err
	}
	if proxy != nil {
		if m.outages, err = proxy.outages(ctx); err != nil {
			return err
		}
	}

	m.print(os.Stdout)
	return b.conclude(m)
}

func parseMultiples(list string) (multiples []float64, err error) {
	for text := range strings.SplitSeq(list, ",") {
		multiple, err := strconv.ParseFloat(text, 64)
		if err != nil || multiple <= 0 {
			return nil, cli.UsageError(fmt.Sprintf("-times has %q: give numbers above 0, as in 2,3,5", text))
		}
		multiples = append(multiples, multiple)
	}
	return multiples, nil
}

func (b *bench) measure(ctx context.Context, c *cluster, app *application, multiples []float64) (*measurement, error) {
	m := &measurement{started: time.Now(), nodes: b.nodes, processors: b.processors, writeShare: b.writes}
	if err := app.storeHistories(ctx); err != nil {
		return nil, err
	}

	offer := b.offerMultiples
	if b.retries {
		offer = b.compareRetries
	}
	if err := offer(ctx, c, app, m, multiples); err != nil {
		return nil, err
	}

	if err := c.limit(float64(runtime.NumCPU())); err != nil {
		return nil, err
	}

	var err error
	m.writes, err = app.verify(ctx)
	return m, err
}

// measureCapacity first lets the nodes finish the work that earlier requests have left, which would lower the result.
// It uses new plain clients, since an SDK may hold requests back.
func (b *bench) measureCapacity(ctx context.Context, c *cluster, app *application, m *measurement) (err error) {
	if err := app.connect(ctx, clientSetup{sdk: noSDK, count: len(app.urls), patience: app.setup.patience}); err != nil {
		return err
	}
	if err := c.limit(float64(runtime.NumCPU())); err != nil {
		return err
	}
	if err := timing.Sleep(ctx, settleTime); err != nil {
		return err
	}
	if _, err := app.capacity(ctx, warmUpTime); err != nil {
		return err
	}
	if err := c.limitWhenIdle(ctx, b.processors); err != nil {
		return err
	}

	m.capacity, err = app.capacity(ctx, b.duration/2)
	return err
}

// offerMultiples runs a step for each SDK and each multiple of the capacity, and a light load before and after them.
// It measures the capacity for each step, because a shared machine's speed can halve within a minute.
func (b *bench) offerMultiples(ctx context.Context, c *cluster, app *application, m *measurement, multiples []float64) (err error) {
	neighbour, err := app.quietNeighbour(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, neighbour.close()) }()

	for sdk := range strings.SplitSeq(b.sdk, ",") {
		for i, multiple := range multiples {
			if err := b.measureCapacity(ctx, c, app, m); err != nil {
				return err
			}
			if sdk != app.setup.sdk {
				if err := app.connect(ctx, clientSetup{sdk: sdk, count: len(app.urls), patience: app.setup.patience}); err != nil {
					return err
				}
			}

			light := app.offer(ctx, lightLoad*m.capacity, lightDuration)
			if i == 0 { // a later one could hide what the steps have done to the nodes
				m.before = light
			}

			s, err := b.runStepBeside(ctx, c, app, neighbour, multiple, m.capacity)
			if err != nil {
				return err
			}
			m.steps = append(m.steps, s)
		}
	}

	// The light load goes on meanwhile, as an application's would.
	app.offer(ctx, lightLoad*m.capacity, recoveryTime-lightDuration/4)
	m.after = app.offer(ctx, lightLoad*m.capacity, lightDuration)
	return nil
}

// runStepBeside runs a step beside a quiet application, which has begun during the pause before it.
func (b *bench) runStepBeside(ctx context.Context, c *cluster, app, neighbour *application, multiple, capacity float64) (step, error) {
	neighbour.offer(ctx, quietLoad*capacity, stepPause)

	quiet := make(chan *tally)
	go func() { quiet <- neighbour.offer(ctx, quietLoad*capacity, b.duration) }()

	s, err := b.runStep(ctx, c, app, multiple, capacity)
	s.quiet = <-quiet
	return s, err
}

func (b *bench) runStep(ctx context.Context, c *cluster, app *application, multiple, capacity float64) (step, error) {
	s := step{sdk: app.setup.sdk, multiple: multiple, capacity: capacity}
	term, err := c.term(ctx)
	if err != nil {
		return s, err
	}

	paused := make(chan error, 1)
	go func() { paused <- b.pauseNodes(ctx, c) }()
	stopProbing := c.probe(ctx)
	s.tally = app.offer(ctx, multiple*capacity, b.duration)
	s.slowestProbe = stopProbing()
	if err := <-paused; err != nil {
		return s, err
	}

	lastTerm, err := c.term(ctx)
	s.elections = lastTerm - term
	return s, err
}

// pauseNodes stops all nodes for the time of the flag -pause, once the step counts.
func (b *bench) pauseNodes(ctx context.Context, c *cluster) error {
	if b.pause == 0 {
		return nil
	}
	if err := timing.Sleep(ctx, b.duration/4); err != nil {
		return err
	}

	stopped := c.signal(syscall.SIGSTOP)
	slept := timing.Sleep(ctx, b.pause)
	return errors.Join(stopped, slept, c.signal(syscall.SIGCONT))
}
