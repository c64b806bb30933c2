package scalebench

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

type config struct {
	harness.Setup
	claims, smallClaims int
	keep                string // the folder of the data, if that is to stay
	steps               []string
	duration            time.Duration // of the writes
	rate                float64
	idleFor             time.Duration
	rounds, questions   int
	settings            map[string]string
}

// Command declares the flags of `bench scale`. It fails if a goal is missed.
func Command(flags *flag.FlagSet) harness.Run {
	c := config{settings: map[string]string{"access-log": "false"}}
	flags.IntVar(&c.claims, "claims", 20_000_000, "claims of the large node")
	flags.IntVar(&c.smallClaims, "small", 200_000, "claims of the node that its reads are compared with")
	flags.StringVar(&c.keep, "keep", "", "folder that keeps the nodes' data and logs, so that another run can continue from them; default: a temporary one")
	only := flags.String("only", strings.Join(stepNames(), ","), "the steps after the load, separated by commas")
	flags.DurationVar(&c.duration, "duration", time.Minute, "length of the step writes")
	flags.Float64Var(&c.rate, "rate", 1000, "single writes a second in the steps writes and join")
	flags.DurationVar(&c.idleFor, "idle", 21*time.Second, "how long a node must be idle for its background work to count as finished")
	flags.IntVar(&c.rounds, "rounds", 5, "rounds of reads; the table has medians")
	flags.IntVar(&c.questions, "questions", 2000, "questions in a round of reads, which also has a tenth as many pages of each kind")
	c.AddFlags(flags)
	harness.AddSettingsFlag(flags, c.settings)
	return func(ctx context.Context) error {
		c.steps = strings.Split(*only, ",")
		if err := c.check(); err != nil {
			return cli.UsageError(err.Error())
		}
		return run(ctx, &c, os.Stdout, os.Stderr)
	}
}

func (c *config) check() error {
	for _, claims := range []int{c.claims, c.smallClaims} {
		if claims < batchSize || claims%batchSize != 0 {
			return fmt.Errorf("-claims and -small must be positive multiples of %d", batchSize)
		}
	}
	if c.rounds < 1 || c.questions < questionsPerPage || c.duration <= 0 || c.rate*c.duration.Seconds() < 1 || c.idleFor <= 0 {
		return fmt.Errorf("-rounds and -idle must be positive, -rate and -duration enough for one write, and -questions at least %d", questionsPerPage)
	}
	for _, name := range c.steps {
		if !slices.Contains(stepNames(), name) {
			return fmt.Errorf("-only %s: the steps are %s", name, strings.Join(stepNames(), ", "))
		}
	}
	return nil
}

// benchmark is a run that is under way.
type benchmark struct {
	*config
	report
	server, dir string
	corpus      *corpus
	large       *node
}

var steps = []struct {
	name string
	run  func(*benchmark, context.Context) error
}{
	{"writes", (*benchmark).measureWrites},
	{"join", (*benchmark).measureJoin},
	{"restart", (*benchmark).measureRestarts},
	{"reads", (*benchmark).measureReads},
}

func stepNames() (names []string) {
	for _, s := range steps {
		names = append(names, s.name)
	}
	return names
}

// run prints what was measured even if a step fails or is interrupted.
func run(ctx context.Context, c *config, out, progress io.Writer) (err error) {
	b := &benchmark{config: c, dir: c.keep, corpus: newCorpus("item"), report: report{progress: progress, began: time.Now()}}
	b.server, err = c.Program(ctx, "stemedb")
	if err != nil {
		return err
	}
	if c.keep == "" {
		b.dir, err = os.MkdirTemp(c.Dir, "scalebench-")
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, os.RemoveAll(b.dir)) }()
	}
	err = b.measure(ctx)
	fmt.Fprintf(out, "%s. One node with %d claims.\n", harness.Machine(), c.claims)
	b.print(out)
	return errors.Join(err, b.missed())
}

func (b *benchmark) measure(ctx context.Context) (err error) {
	b.large, err = b.startNode(ctx, "large", nil)
	if err != nil {
		return err
	}
	defer func() {
		b.notePeak("peak memory of the node in this run", b.large)
		err = errors.Join(err, b.large.close())
	}()
	if err := b.measureLoad(ctx); err != nil {
		return fmt.Errorf("load: %w", err)
	}
	for _, step := range steps {
		if !slices.Contains(b.steps, step.name) {
			continue
		}
		b.say("step %s", step.name)
		if err := step.run(b, ctx); err != nil {
			return fmt.Errorf("%s: %w", step.name, err)
		}
		b.say("memory after %s: %v", step.name, b.large.memory())
	}
	return nil
}
