package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/signal"
	"regexp"
	"runtime"
	"slices"
	"syscall"
	"text/tabwriter"

	"golang.org/x/sync/errgroup"
)

type options struct {
	checkout string
	packages []string
	only     string
	count    int
	seed     uint64
	jobs     int
}

func main() {
	var o options
	flag.StringVar(&o.checkout, "checkout", ".", "the folder of the module")
	flag.StringVar(&o.only, "only", "", "draw only from the files whose names match this regular expression")
	flag.IntVar(&o.count, "count", 100, "how many mutants to draw")
	flag.Uint64Var(&o.seed, "seed", 0, "the seed of the sample; 0 draws a new one")
	flag.IntVar(&o.jobs, "jobs", runtime.GOMAXPROCS(0), "how many tests run at once")
	flag.Parse()
	o.packages = flag.Args()
	if o.seed == 0 {
		o.seed = 1 + rand.Uint64N(1e9)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := measure(ctx, o, os.Stdout, os.Stderr)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "mutants:", err)
		os.Exit(1)
	}
}

// measure draws the sample, tries it and writes the report. Several goroutines write to progress.
func measure(ctx context.Context, o options, out, progress io.Writer) error {
	if o.count < 1 || o.jobs < 1 {
		return errors.New("-count and -jobs must be at least 1")
	}
	fmt.Fprintf(progress, "seed %d\n", o.seed)
	packages, sample, err := draw(ctx, o)
	if err != nil {
		return err
	}
	scratch, err := os.MkdirTemp("", "mutants")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	err = forEach(ctx, o.jobs, packages, func(ctx context.Context, p *pkg) error {
		if len(p.sample) == 0 {
			return nil
		}
		if err := p.build(ctx, scratch); err != nil {
			return err
		}
		return p.survey(ctx, progress)
	})
	if err != nil {
		return err
	}
	err = forEach(ctx, o.jobs, sample, func(ctx context.Context, m *mutant) (err error) {
		if m.outcome, err = m.try(ctx); err == nil {
			fmt.Fprintf(progress, "%d of %d, %s: %s\n", m.id, len(sample), m.outcome, m)
		}
		return err
	})
	if err != nil {
		return err
	}
	return report(out, o.seed, packages)
}

func forEach[T any](ctx context.Context, jobs int, items []T, do func(context.Context, T) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(jobs)
	for _, item := range items {
		group.Go(func() error { return do(ctx, item) })
	}
	return group.Wait()
}

// draw loads the packages and picks the sample, in which every mutant is equally likely to be.
func draw(ctx context.Context, o options) (packages []*pkg, sample []*mutant, err error) {
	only, err := regexp.Compile(o.only)
	if err != nil {
		return nil, nil, fmt.Errorf("-only: %w", err)
	}
	for _, name := range o.packages {
		p, err := load(ctx, o.checkout, name)
		if err != nil {
			return nil, nil, err
		}
		packages = append(packages, p)
		for _, f := range p.files {
			if only.MatchString(f.name) {
				valid := slices.DeleteFunc(mutantsOf(f), func(m *mutant) bool { return !m.compiles() })
				sample, p.population = append(sample, valid...), p.population+len(valid)
			}
		}
	}
	if len(sample) == 0 {
		return nil, nil, errors.New("there are no mutants: name the folders of packages, and check -only")
	}
	rand.New(rand.NewPCG(o.seed, 0)).Shuffle(len(sample), func(i, j int) { sample[i], sample[j] = sample[j], sample[i] })
	sample = sample[:min(o.count, len(sample))]
	for i, m := range sample {
		m.id, m.file.pkg.sample = i+1, append(m.file.pkg.sample, m)
	}
	return packages, sample, nil
}

// report lists the survivors, and then the share of killed mutants in each package.
func report(out io.Writer, seed uint64, packages []*pkg) error {
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0) // it holds its rows back until the end
	fmt.Fprintf(table, "seed %d\tmutants\tdrawn\tnot reached\tkilled\tshare\n", seed)
	row := func(name string, population int, sample []*mutant) {
		killed, unreached, share := 0, 0, "-"
		for _, m := range sample {
			if m.outcome.killer != "" {
				killed++
			} else if !m.outcome.reached {
				unreached++
			}
		}
		if len(sample) > 0 {
			share = fmt.Sprintf("%d %%", 100*killed/len(sample))
		}
		fmt.Fprintf(table, "%s\t%d\t%d\t%d\t%d\t%s\n", name, population, len(sample), unreached, killed, share)
	}
	population, all := 0, []*mutant(nil)
	for _, p := range packages {
		slices.SortFunc(p.sample, func(a, b *mutant) int { return cmp.Or(cmp.Compare(a.start, b.start), cmp.Compare(a.change, b.change)) })
		for _, m := range p.sample {
			if m.outcome.killer == "" {
				fmt.Fprintf(out, "%s: %s\n", m.outcome, m)
			}
		}
		row(p.name, p.population, p.sample)
		population, all = population+p.population, append(all, p.sample...)
	}
	row("all", population, all)
	return table.Flush()
}
