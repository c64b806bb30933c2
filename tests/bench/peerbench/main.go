package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/internal/localcluster"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// The names of the systems.
const (
	nameEtcd     = "etcd"
	nameRqlite   = "rqlite"
	nameBaseline = "baseline"
	nameStemeDB  = "stemedb"
)

type config struct {
	systems    []string
	workloads  []workload
	rounds     int
	duration   time.Duration
	valueBytes int
	dir        string
	settings   map[string]string // of StemeDB, not of the baseline

	etcd, rqlite, baseline, stemedb string // paths of the servers
}

func main() {
	c, err := parseFlags(os.Args[1:])
	if err != nil {
		fmt.Fprintln(os.Stderr, "peerbench:", err)
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err = run(ctx, c, os.Stdout, os.Stderr)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "peerbench:", err)
		os.Exit(1)
	}
}

func parseFlags(args []string) (*config, error) {
	c := &config{settings: map[string]string{}}
	flags := flag.NewFlagSet("peerbench", flag.ExitOnError)
	systems := flags.String("systems", "", "some of etcd,rqlite,baseline,stemedb; default: all that are available")
	only := flags.String("only", workloadNames(), "workloads; writes and batches stand for all of their sizes")
	flags.IntVar(&c.rounds, "rounds", 5, "number of rounds; the tables show medians")
	flags.DurationVar(&c.duration, "duration", 2*time.Second, "length of each load")
	flags.IntVar(&c.valueBytes, "value", 256, "bytes of each value")
	flags.StringVar(&c.dir, "dir", "", "folder on the disk to measure; default: the one for temporary files")
	flags.StringVar(&c.etcd, nameEtcd, "", "path of etcd")
	flags.StringVar(&c.rqlite, nameRqlite, "", "path of rqlited")
	flags.StringVar(&c.baseline, nameBaseline, "", "path of the stemedb to compare with; default: build version "+versions.V01.Name)
	flags.StringVar(&c.stemedb, nameStemeDB, "", "path of the stemedb to measure; default: build this checkout")
	flags.Func("set", "a setting of the measured stemedb as `name=value`; may be repeated", func(pair string) error {
		name, value, ok := strings.Cut(pair, "=")
		if !ok {
			return errors.New("write it as name=value")
		}
		c.settings[name] = value
		return nil
	})
	err := flags.Parse(args)
	if err != nil {
		return nil, err
	}
	if flags.NArg() > 0 {
		return nil, fmt.Errorf("unexpected argument %q: separate the items of a list with commas", flags.Arg(0))
	}
	if c.rounds < 1 || c.duration < minDuration || c.valueBytes < 1 {
		return nil, fmt.Errorf("-rounds and -value must be positive, and -duration at least %v", minDuration)
	}
	if c.workloads, err = selectWorkloads(strings.Split(*only, ",")); err != nil {
		return nil, err
	}
	return c, c.selectSystems(*systems)
}

func (c *config) selectSystems(list string) error {
	if c.etcd != "" {
		c.systems = append(c.systems, nameEtcd)
	}
	if c.rqlite != "" {
		c.systems = append(c.systems, nameRqlite)
	}
	c.systems = append(c.systems, nameBaseline, nameStemeDB)
	if list == "" {
		return nil
	}
	wanted := strings.Split(list, ",")
	for _, name := range wanted {
		if !slices.Contains(c.systems, name) {
			return fmt.Errorf("-systems: %q is not one of %s; etcd and rqlite need their paths in -etcd and -rqlite",
				name, strings.Join(c.systems, ", "))
		}
	}
	c.systems = slices.DeleteFunc(c.systems, func(name string) bool { return !slices.Contains(wanted, name) })
	return nil
}

// system describes the system of that name, and builds its server if necessary.
func (c *config) system(ctx context.Context, name string) (s system, err error) {
	switch name {
	case nameEtcd:
		s = system{protocol: etcd{}, binary: c.etcd, arguments: etcdArguments}
		s.title, err = titleWithVersion(ctx, name, s.binary)
	case nameRqlite:
		s = system{protocol: rqlite{}, binary: c.rqlite, arguments: rqliteArguments}
		s.title, err = titleWithVersion(ctx, name, s.binary)
	case nameBaseline:
		s = system{protocol: stemedb{}, binary: c.baseline, title: name}
		if s.binary == "" {
			s.title = "version " + versions.V01.Name
			s.binary, err = versions.V01.Build(ctx, "stemedb")
		}
	default:
		s = system{protocol: stemedb{}, binary: c.stemedb, title: "StemeDB", settings: c.settings}
		if s.binary == "" {
			s.binary, err = localcluster.Build(ctx, "cmd/stemedb")
		}
	}
	s.name = name
	return s, err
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
	data := &dataset{claim: claim}
	for round := range c.rounds {
		for i := range results.systems {
			s := results.systems[(round+i)%len(results.systems)]
			t := &turn{config: c, data: data, note: func(m metric, value float64) {
				results.add(s.name, m, value)
				if m.table == tableSpeed {
					fmt.Fprintf(progress, "round %d, %s, %s: %s\n", round+1, s.title, m.label, number(value))
				}
			}}
			if err := t.run(ctx, s); err != nil {
				return fmt.Errorf("round %d, %s: %w", round+1, s.title, err)
			}
		}
	}
	fmt.Fprintf(out, "%v, %s. Medians of %d rounds of %v, values of %d bytes.\n",
		loadtest.ThisMachine(), runtime.Version(), c.rounds, c.duration, c.valueBytes)
	if len(c.settings) > 0 {
		fmt.Fprintln(out, "Settings of StemeDB:", c.settings)
	}
	results.print(out)
	return nil
}
