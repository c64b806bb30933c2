package clusterbench

import (
	"context"
	"flag"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/stemedb/stemedb/internal/cli"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

type config struct {
	harness.Setup
	sections    []string
	rounds      int
	nodes       int
	duration    time.Duration
	concurrency []int
	stores      []string
	valueBytes  int
	claims      int
	hot         int
	steady      time.Duration
}

// clients is how many there are where a section has only one number of them.
const clients = 16

// Command declares the flags of `bench cluster`.
func Command(flags *flag.FlagSet) harness.Run {
	var c config
	var sections, levels, stores string
	flags.StringVar(&sections, "only", "writes", "what to measure, separated by commas: writes, batches, reads, replicas, gaps, stored, keys, editions")
	flags.IntVar(&c.rounds, "rounds", 1, "how often; the table has medians")
	flags.IntVar(&c.nodes, "nodes", 3, "nodes of the cluster; editions can also be measured on 1")
	flags.DurationVar(&c.duration, "duration", 5*time.Second, "length of each measurement")
	flags.StringVar(&levels, "concurrency", "1,16,100", "clients of writes")
	flags.StringVar(&stores, "log-store", "", "log stores, separated by commas: boltdb, wal; default: of writes both, else wal")
	flags.IntVar(&c.valueBytes, "value", 256, "bytes of each claim's value")
	flags.IntVar(&c.claims, "claims", 5_000_000, "claims of stored, keys and editions")
	flags.IntVar(&c.hot, "hot", 1_000_000, "of them, those on one question")
	flags.DurationVar(&c.steady, "steady", 0, "for how long stored begins at 1,000 claims a second, and notes the memory")
	c.AddFlags(flags)
	return func(ctx context.Context) error {
		c.sections = strings.Split(sections, ",")
		if stores != "" {
			c.stores = strings.Split(stores, ",")
		}
		for _, level := range strings.Split(levels, ",") {
			n, err := strconv.Atoi(level)
			if err != nil {
				n = 0
			}
			c.concurrency = append(c.concurrency, n)
		}
		if err := c.check(); err != nil {
			return cli.UsageError(err.Error())
		}
		return run(ctx, &c)
	}
}

func (c *config) check() error {
	for _, s := range c.sections {
		if measures[s] == nil {
			return fmt.Errorf("-only %s: writes, batches, reads, replicas, gaps, stored, keys and editions are possible", s)
		}
	}
	for _, s := range c.stores {
		if s != raftlog.Bolt && s != raftlog.WAL {
			return fmt.Errorf("-log-store %s: %s and %s are possible", s, raftlog.Bolt, raftlog.WAL)
		}
	}
	if c.rounds < 1 || c.duration <= 0 || slices.Min(c.concurrency) < 1 {
		return fmt.Errorf("-rounds, -duration and each -concurrency must be positive")
	}
	if c.nodes != 3 && (c.nodes != 1 || !slices.Equal(c.sections, []string{"editions"})) {
		return fmt.Errorf("-nodes is %d: it must be 3, or 1 with -only editions", c.nodes)
	}
	if slices.Contains(c.sections, "keys") && c.claims < fewestKeyClaims {
		return fmt.Errorf("-claims is %d: keys needs at least %d", c.claims, fewestKeyClaims)
	}
	if !slices.Contains(c.sections, "stored") {
		return nil
	}
	if c.hot < 1 || c.claims <= c.hot+few {
		return fmt.Errorf("-claims is %d: more than -hot and %d are needed, and -hot must be positive", c.claims, few)
	}
	if c.steady < 0 || steadyParts*c.steadyClaims() >= c.claims {
		return fmt.Errorf("-steady %v must not be negative, and store fewer than -claims at %d a second", c.steady, steadyRate)
	}
	return nil
}

// logStores are those to be measured, of which some sections take fewer.
func (c *config) logStores(unlessNamed ...string) []string {
	if len(c.stores) > 0 {
		return c.stores
	}
	return unlessNamed
}

var measures = map[string]func(context.Context, *config, *table) error{
	"writes": measureWrites, "batches": measureBatches, "reads": measureReads, "gaps": measureGaps, "stored": measureStored,
	"replicas": measureReplicas, "keys": measureKeys, "editions": measureEditions,
}

func run(ctx context.Context, c *config) error {
	fmt.Println("machine:", harness.Machine())
	if !slices.Equal(c.sections, []string{"keys"}) && !slices.Equal(c.sections, []string{"editions"}) { // which have none of these settings
		fmt.Printf("closed loop, medians of %d rounds of %v, %d-byte values, fsync on\n", c.rounds, c.duration, c.valueBytes)
	}
	for _, section := range c.sections {
		t := newTable(section)
		err := measures[section](ctx, c, t)
		t.print(os.Stdout)
		if err != nil {
			return fmt.Errorf("%s: %w", section, err)
		}
	}
	return nil
}
