package peerbench

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/tests/bench/airports"
	"github.com/stemedb/stemedb/tests/bench/harness"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// The names of the systems.
const (
	nameEtcd     = "etcd"
	nameRqlite   = "rqlite"
	nameBaseline = "baseline"
	nameStemeDB  = "stemedb"
	// nameTLS is StemeDB on bare nodes with TLS, which shows what production adds.
	nameTLS = "stemedb-tls"
	// nameWAL is StemeDB with its other log store. It takes part only if it is named.
	nameWAL    = "stemedb-wal"
	nameDuckDB = "duckdb"
)

type config struct {
	harness.Setup
	systems    []string
	workloads  []workload
	jobs       []job
	skipped    []string // what the report says was left out, and why
	bare       bool
	nodes      int
	rounds     int
	duration   time.Duration
	valueBytes int
	history    int
	updates    int
	dialEtcd   DialEtcd
	settings   map[string]string // of StemeDB, not of the baseline

	etcd, rqlite, baseline string // paths of the servers
	python, data           string // for the airports
}

// Command declares the flags of `bench peers`, which has no client for etcd.
func Command(flags *flag.FlagSet) harness.Run { return CommandWithEtcd(flags, nil) }

// CommandWithEtcd is Command for a program that has one.
func CommandWithEtcd(flags *flag.FlagSet, dial DialEtcd) harness.Run {
	read := declare(flags)
	return func(ctx context.Context) error {
		c, err := read()
		if err != nil {
			return cli.UsageError(err.Error())
		}
		if dial == nil && slices.Contains(c.systems, nameEtcd) {
			return cli.UsageError("-etcd: this program has no client for etcd; run make bench-peers")
		}

		c.dialEtcd = dial
		return run(ctx, c, os.Stdout, os.Stderr)
	}
}

// declare declares the flags, and returns a function that reads them once they are parsed.
func declare(flags *flag.FlagSet) func() (*config, error) {
	c := &config{settings: map[string]string{}}
	systems := flags.String("systems", "", "some of etcd,rqlite,baseline,stemedb-tls,stemedb-wal,stemedb,duckdb; default: all that are available, except stemedb-wal")
	only := flags.String("only", "", "some of "+strings.Join(workloadNames(), ",")+
		"; the part before a hyphen stands for all that begin so; default: all that can run, except concurrent, searchable and tenfold")
	flags.BoolVar(&c.bare, "bare", false, "run without TLS, authentication, watches and a full audit log, as rqlite, concurrent and the airports always do")
	flags.IntVar(&c.nodes, "nodes", 3, "nodes of each cluster, 1 or 3; concurrent and the airports always have one")
	flags.IntVar(&c.rounds, "rounds", 5, "number of rounds; the tables show medians and ranges")
	flags.DurationVar(&c.duration, "duration", 10*time.Second, "length of each load, without the time in which the nodes then catch up")
	flags.IntVar(&c.valueBytes, "value", 256, "bytes of each value")
	flags.IntVar(&c.history, "history", 40, "values that each question of the application has had before it is measured")
	flags.IntVar(&c.updates, "updates", 10_000, "updates in each of the application's loads of writes, which ignore -duration; also the most reads of questions-once")
	c.AddFlags(flags)
	flags.StringVar(&c.etcd, nameEtcd, "", "path of etcd")
	flags.StringVar(&c.rqlite, nameRqlite, "", "path of rqlited")
	flags.StringVar(&c.baseline, nameBaseline, "", "path of the stemedb to compare with, which has its stemectl beside it; default: build version "+versions.Previous.Name)
	flags.StringVar(&c.data, "data", "", "folder with the lists of airports")
	flags.StringVar(&c.python, "python", "", "absolute path of a Python that has the package duckdb")
	harness.AddSettingsFlag(flags, c.settings)
	return func() (*config, error) { return c, c.complete(*only, *systems) }
}

// complete checks the flags, and selects the workloads and the systems that two lists name.
func (c *config) complete(only, systems string) error {
	if c.rounds < 1 || c.duration < minDuration || c.valueBytes < 1 || c.history < 1 || c.updates < 1 {
		return fmt.Errorf("-rounds, -value, -history and -updates must be positive, and -duration at least %v", minDuration)
	}
	if c.nodes != 1 && c.nodes != 3 {
		return errors.New("-nodes must be 1 or 3")
	}
	if err := c.selectWork(only); err != nil {
		return err
	}
	return c.selectSystems(systems)
}

// selectWork leaves out what cannot run. That is an error if the list names it.
func (c *config) selectWork(list string) error {
	words := strings.Split(cmp.Or(list, "writes,reads,latency,batches,failover,application,questions,"+airportsJobs), ",")
	for _, word := range words {
		if !slices.ContainsFunc(workloadNames(), func(name string) bool { return selects(word, name) }) {
			return fmt.Errorf("-only: %q is not one of %s", word, strings.Join(workloadNames(), ","))
		}
	}
	unwanted := func(w workload) bool {
		return !slices.ContainsFunc(words, func(word string) bool { return selects(word, w.name) })
	}
	c.workloads = slices.DeleteFunc(slices.Clone(workloads), unwanted)
	c.jobs = slices.DeleteFunc(slices.Clone(jobs), func(j job) bool { return unwanted(j.workload) })
	if err := airports.Check(c.data); err != nil && slices.ContainsFunc(c.jobs, job.needsAirports) {
		c.jobs = slices.DeleteFunc(c.jobs, job.needsAirports)
		c.skipped = append(c.skipped, fmt.Sprintf("%s: %v", airportsJobs, err))
	}
	if at := slices.IndexFunc(c.workloads, func(w workload) bool { return w.name == failoverWorkload }); at >= 0 && c.nodes == 1 {
		c.workloads, c.skipped = slices.Delete(c.workloads, at, at+1), append(c.skipped, failoverWorkload+": it needs three nodes")
	}
	if list != "" && len(c.skipped) > 0 {
		return fmt.Errorf("-only %s", c.skipped[0])
	}
	return nil
}

func (c *config) selectSystems(list string) error {
	if c.etcd != "" {
		c.systems = append(c.systems, nameEtcd)
	}
	if c.rqlite != "" {
		c.systems = append(c.systems, nameRqlite)
	}
	c.systems = append(c.systems, nameBaseline)
	if !c.bare {
		c.systems = append(c.systems, nameTLS)
	}
	c.systems = append(c.systems, nameWAL, nameStemeDB)
	if c.python != "" {
		c.systems = append(c.systems, nameDuckDB)
	}
	wanted := slices.DeleteFunc(slices.Clone(c.systems), func(name string) bool { return name == nameWAL })
	if list != "" {
		wanted = strings.Split(list, ",")
	}
	for _, name := range wanted {
		if !slices.Contains(c.systems, name) {
			return fmt.Errorf("-systems: %q is not one of %s; etcd, rqlite and duckdb need the paths in -etcd, -rqlite and -python",
				name, strings.Join(c.systems, ", "))
		}
	}
	c.systems = slices.DeleteFunc(slices.Clone(c.systems), func(name string) bool {
		return !slices.Contains(wanted, name) || !c.takesLoads(name) && len(c.jobsOf(name)) == 0
	})
	if len(c.systems) == 0 {
		return errors.New("none of -systems can run any of the workloads")
	}
	return nil
}

func (c *config) takesLoads(system string) bool {
	return len(c.workloads) > 0 && system != nameDuckDB && system != nameTLS
}

func (c *config) jobsOf(system string) []job {
	return slices.DeleteFunc(slices.Clone(c.jobs), func(j job) bool { return !slices.Contains(j.systems, system) })
}

// system describes the system of that name, and builds its programs if necessary.
func (c *config) system(ctx context.Context, name string) (s system, err error) {
	switch name {
	case nameEtcd:
		s = system{protocol: etcd{}, binary: c.etcd, arguments: etcdArguments, dial: c.dialEtcd}
		s.title, err = titleWithVersion(ctx, name, s.binary)
	case nameRqlite:
		s = system{protocol: rqlite{}, binary: c.rqlite, arguments: rqliteArguments}
		s.title, err = titleWithVersion(ctx, name, s.binary)
	case nameDuckDB:
		s.title, err = duckDBTitle(ctx, c.python)
	case nameBaseline:
		if c.baseline != "" {
			s, err = c.version(ctx, harness.Setup{Binary: c.baseline}.Program)
			s.title = name
		} else {
			s, err = c.version(ctx, versions.Previous.Build)
			s.title = "version " + versions.Previous.Name
		}
		s.settings = map[string]string{"log-store": cmp.Or(c.settings["log-store"], "boltdb")} // its default may be another
	case nameTLS:
		s, err = c.version(ctx, c.Program)
		s.title, s.settings = "bare StemeDB with TLS", c.settings
	case nameWAL:
		s, err = c.version(ctx, c.Program)
		s.title, s.settings = "StemeDB with wal", maps.Clone(c.settings)
		s.settings["log-store"] = "wal"
	default:
		s, err = c.version(ctx, c.Program)
		s.title, s.settings = "StemeDB", c.settings
	}
	s.name, s.deployment = name, c.deploymentOf(name)
	return s, err
}

func (c *config) deploymentOf(system string) deployment {
	switch {
	case c.bare || system == nameRqlite:
		return bare
	case system == nameTLS:
		return bareWithTLS
	}
	return production
}

// version is the version of StemeDB whose programs a function finds or builds.
func (c *config) version(ctx context.Context, program func(context.Context, string) (string, error)) (s system, err error) {
	s.protocol = stemedb{}
	s.binary, err = program(ctx, "stemedb")
	if err == nil && slices.ContainsFunc(c.jobs, job.needsAirports) {
		s.stemectl, err = program(ctx, "stemectl")
	}
	return s, err
}

// runTrial runs a system's part of one round.
func (t *trial) runTrial(ctx context.Context, s system) error {
	if t.config.takesLoads(s.name) {
		if err := t.run(ctx, s, t.config.nodes, runWorkloads); err != nil {
			return err
		}
	}
	for _, j := range t.config.jobsOf(s.name) {
		s := s
		if j.nodes == nodesByFlag {
			j.nodes = t.config.nodes
		} else {
			s.deployment = bare
		}
		if err := t.run(ctx, s, j.nodes, j.run); err != nil {
			return fmt.Errorf("%s: %w", j.name, err)
		}
	}
	return nil
}

// measure runs the rounds, and tells each figure as it comes.
func (r *report) measure(ctx context.Context, c *config, progress io.Writer) error {
	claim, err := loadtest.SignedClaims(c.valueBytes)
	if err != nil {
		return err
	}
	data, same, began := &dataset{claim: claim}, &sameWork{}, time.Now()
	updates := newUpdates(c.valueBytes)
	for round := range c.rounds {
		for i := range r.systems {
			s := r.systems[(round+i)%len(r.systems)]
			t := trial{config: c, data: data, updates: updates, same: same, note: func(m metric, value float64) {
				r.add(s.name, m, value)
				if m.table != tableBurst {
					fmt.Fprintf(progress, "%4.0f s, round %d, %s, %s: %s\n", time.Since(began).Seconds(), round+1, s.title, m.label, number(value))
				}
			}}
			if err := t.runTrial(ctx, s); err != nil {
				return fmt.Errorf("round %d, %s: %w", round+1, s.title, err)
			}
		}
	}
	return nil
}

// run prints what was measured even if a round fails or is interrupted.
func run(ctx context.Context, c *config, out, progress io.Writer) error {
	var results report
	for _, name := range c.systems {
		s, err := c.system(ctx, name)
		if err != nil {
			return err
		}
		results.systems = append(results.systems, s)
	}
	err := results.measure(ctx, c, progress)
	if err == nil {
		fmt.Fprintf(out, "%s. Medians of %d rounds, with the least and the most.\n", harness.Machine(), c.rounds)
	} else {
		fmt.Fprintf(out, "%s. The run is incomplete, so these are medians of fewer than %d rounds.\n", harness.Machine(), c.rounds)
	}
	if len(c.workloads) > 0 {
		fmt.Fprintf(out, "Loads of %v on clusters of %d, with values of %d bytes.\n", c.duration, c.nodes, c.valueBytes)
	}
	if c.bare {
		fmt.Fprintln(out, "All nodes are bare: they have no TLS, authentication or watches.")
	} else {
		fmt.Fprintf(out, "Nodes run as in production, with TLS, authentication and %d watches, and StemeDB's with %d API keys and a full audit log.\n", otherWatches, otherKeys)
		fmt.Fprintln(out, "Those of rqlite, concurrent and the airports are bare.")
	}
	if slices.Contains(results.metrics, rateOf(applicationUpdates)) {
		fmt.Fprintf(out, "The application begins with %d values for each of its %d questions, and each load writes %d updates.\n",
			c.history, applicationQuestions, c.updates)
	}
	if len(c.settings) > 0 {
		fmt.Fprintln(out, "Settings of StemeDB:", c.settings)
	}
	for _, skipped := range c.skipped {
		fmt.Fprintln(out, "Skipped", skipped)
	}
	results.print(out)
	return err
}
