package peerbench

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/internal/cli"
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
	nameDuckDB   = "duckdb"
)

type config struct {
	harness.Setup
	systems    []string
	workloads  []workload
	airports   bool
	skipped    []string // what the report says was left out, and why
	nodes      int
	rounds     int
	duration   time.Duration
	valueBytes int
	settings   map[string]string // of StemeDB, not of the baseline

	etcd, rqlite, baseline string // paths of the servers
	python, data           string // for the airports
}

// Command declares the flags of `bench peers`.
func Command(flags *flag.FlagSet) harness.Run {
	read := declare(flags)
	return func(ctx context.Context) error {
		c, err := read()
		if err != nil {
			return cli.UsageError(err.Error())
		}
		return run(ctx, c, os.Stdout, os.Stderr)
	}
}

// declare declares the flags, and returns a function that reads them once they are parsed.
func declare(flags *flag.FlagSet) func() (*config, error) {
	c := &config{settings: map[string]string{}}
	systems := flags.String("systems", "", "some of etcd,rqlite,baseline,stemedb,duckdb; default: all that are available")
	only := flags.String("only", "", "some of "+workloadNames()+"; writes and batches stand for all of their sizes; default: all that can run")
	flags.IntVar(&c.nodes, "nodes", 3, "nodes of each cluster, 1 or 3; the airports always have one")
	flags.IntVar(&c.rounds, "rounds", 5, "number of rounds; the tables show medians")
	flags.DurationVar(&c.duration, "duration", 2*time.Second, "length of each load")
	flags.IntVar(&c.valueBytes, "value", 256, "bytes of each value")
	c.AddFlags(flags)
	flags.StringVar(&c.etcd, nameEtcd, "", "path of etcd")
	flags.StringVar(&c.rqlite, nameRqlite, "", "path of rqlited")
	flags.StringVar(&c.baseline, nameBaseline, "", "path of the stemedb to compare with, which has its stemectl beside it; default: build version "+versions.Previous.Name)
	flags.StringVar(&c.data, "data", "", "folder with the lists of airports and duckdb.sql")
	flags.StringVar(&c.python, "python", "", "absolute path of a Python that has the package duckdb")
	flags.Func("set", "a setting of the measured stemedb as `name=value`; may be repeated", func(pair string) error {
		name, value, ok := strings.Cut(pair, "=")
		if !ok {
			return errors.New("write it as name=value")
		}
		c.settings[name] = value
		return nil
	})
	return func() (*config, error) { return c, c.complete(*only, *systems) }
}

// complete checks the flags, and selects the workloads and the systems that two lists name.
func (c *config) complete(only, systems string) error {
	if c.rounds < 1 || c.duration < minDuration || c.valueBytes < 1 {
		return fmt.Errorf("-rounds and -value must be positive, and -duration at least %v", minDuration)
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
func (c *config) selectWork(list string) (err error) {
	names := strings.Split(cmp.Or(list, workloadNames()), ",")
	leaveOut := func(name string, reason error) {
		if reason != nil && slices.Contains(names, name) {
			names = slices.DeleteFunc(names, func(other string) bool { return other == name })
			c.skipped = append(c.skipped, fmt.Sprintf("%s: %v", name, reason))
		}
	}
	leaveOut(airportsJob, airports.Check(c.data))
	if c.nodes == 1 {
		leaveOut(failoverWorkload, errors.New("it needs three nodes"))
	}
	if list != "" && len(c.skipped) > 0 {
		return fmt.Errorf("-only %s", c.skipped[0])
	}
	c.airports = slices.Contains(names, airportsJob)
	c.workloads, err = selectWorkloads(names)
	return err
}

func (c *config) selectSystems(list string) error {
	if c.etcd != "" {
		c.systems = append(c.systems, nameEtcd)
	}
	if c.rqlite != "" {
		c.systems = append(c.systems, nameRqlite)
	}
	c.systems = append(c.systems, nameBaseline, nameStemeDB)
	if c.python != "" {
		c.systems = append(c.systems, nameDuckDB)
	}
	wanted := c.systems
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
		return !slices.Contains(wanted, name) || !c.takesLoads(name) && !c.takesAirports(name)
	})
	if len(c.systems) == 0 {
		return errors.New("none of -systems can run any of the workloads")
	}
	return nil
}

func (c *config) takesLoads(system string) bool { return len(c.workloads) > 0 && system != nameDuckDB }

func (c *config) takesAirports(system string) bool {
	return c.airports && system != nameEtcd && system != nameRqlite
}

// system describes the system of that name, and builds its programs if necessary.
func (c *config) system(ctx context.Context, name string) (s system, err error) {
	switch name {
	case nameEtcd:
		s = system{protocol: etcd{}, binary: c.etcd, arguments: etcdArguments}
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
	default:
		s, err = c.version(ctx, c.Program)
		s.title, s.settings = "StemeDB", c.settings
	}
	s.name = name
	return s, err
}

// version is the version of StemeDB whose programs a function finds or builds.
func (c *config) version(ctx context.Context, program func(context.Context, string) (string, error)) (s system, err error) {
	s.protocol = stemedb{}
	if s.binary, err = program(ctx, "stemedb"); err == nil && c.airports {
		s.stemectl, err = program(ctx, "stemectl")
	}
	return s, err
}

// takeTurns runs a system's part of one round.
func (c *config) takeTurns(ctx context.Context, s system, data *dataset, note func(metric, float64)) error {
	if s.name == nameDuckDB {
		return duckDBTurn(ctx, c, note)
	}
	t := &turn{config: c, data: data, note: note}
	if c.takesLoads(s.name) {
		if err := t.run(ctx, s, c.nodes, runWorkloads); err != nil {
			return err
		}
	}
	if c.takesAirports(s.name) {
		return t.run(ctx, s, 1, loadAirports)
	}
	return nil
}

func run(ctx context.Context, c *config, out, progress io.Writer) error {
	var results report
	for _, name := range c.systems {
		s, err := c.system(ctx, name)
		if err != nil {
			return err
		}
		results.systems = append(results.systems, s)
	}
	claim, err := loadtest.SignedClaims(c.valueBytes)
	if err != nil {
		return err
	}
	data, began := &dataset{claim: claim}, time.Now()
	for round := range c.rounds {
		for i := range results.systems {
			s := results.systems[(round+i)%len(results.systems)]
			err := c.takeTurns(ctx, s, data, func(m metric, value float64) {
				results.add(s.name, m, value)
				if m.table == tableSpeed || m.table == tableAirports {
					fmt.Fprintf(progress, "%4.0f s, round %d, %s, %s: %s\n", time.Since(began).Seconds(), round+1, s.title, m.label, number(value))
				}
			})
			if err != nil {
				return fmt.Errorf("round %d, %s: %w", round+1, s.title, err)
			}
		}
	}
	fmt.Fprintf(out, "%s. Medians of %d rounds.\n", harness.Machine(), c.rounds)
	if len(c.workloads) > 0 {
		fmt.Fprintf(out, "Loads of %v on clusters of %d, with values of %d bytes.\n", c.duration, c.nodes, c.valueBytes)
	}
	if len(c.settings) > 0 {
		fmt.Fprintln(out, "Settings of StemeDB:", c.settings)
	}
	for _, skipped := range c.skipped {
		fmt.Fprintln(out, "Skipped", skipped)
	}
	results.print(out)
	return results.checkAirports()
}
