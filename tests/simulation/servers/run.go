package servers

import (
	"bytes"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"golang.org/x/sync/errgroup"

	"github.com/stemedb/stemedb/tests/testkit/sim"
)

const (
	// longestComputation is the CPU time after which a clock that stands still means a busy loop.
	longestComputation = 15 * time.Second
	// enoughSeeds is the size of a run in which every action must have succeeded.
	enoughSeeds = 15
	// shownFailures is how many lines of a seed's journal are printed.
	shownFailures = 4
)

// Options say which seeds to run.
type Options struct {
	first    uint64
	seeds    uint64
	repeat   int
	jobs     int
	journals string
	direct   bool
}

// Flags declares the options. Their defaults are what `make test` runs.
func Flags(flags *flag.FlagSet) *Options {
	o := new(Options)
	flags.Uint64Var(&o.first, "servers.seed", 1, "the first seed, from which the others count up; 0 draws a new one")
	flags.Uint64Var(&o.seeds, "servers.seeds", 1, "how many seeds to run")
	flags.IntVar(&o.repeat, "servers.repeat", 1, "how often to run each seed")
	flags.IntVar(&o.jobs, "servers.jobs", 1, "how many seeds to run at once")
	flags.StringVar(&o.journals, "servers.journals", os.TempDir(), "the folder for the journals of seeds that fail")
	flags.BoolVar(&o.direct, "servers.direct", false, "run the first seed in this process and print its journal, as for a profile")
	return o
}

// Run runs each seed by starting the test t again in a new process.
func Run(t *testing.T, o *Options, serve Serve) {
	if o.direct {
		isolate(t)
		sim.RunWithLimit(t, longestComputation, func(t *testing.T) { simulate(t, drawPlan(o.first), serve) })
		return
	}
	if o.seeds < 1 || o.repeat < 1 || o.jobs < 1 {
		t.Fatalf("SEEDS is %d, REPEAT is %d and JOBS is %d: each must be at least 1", o.seeds, o.repeat, o.jobs)
	}

	first := o.first
	if first == 0 {
		first = 1 + uint64(rand.Uint32())
	}
	fmt.Printf("Simulating servers with SEED=%d SEEDS=%d\n", first, o.seeds)

	r := &runner{t: t, journals: o.journals, counts: map[string]int{}}
	var running errgroup.Group
	running.SetLimit(o.jobs)
	for i := range o.seeds {
		for range o.repeat {
			running.Go(func() error { return r.run(first + i) })
		}
	}
	if err := running.Wait(); err != nil {
		t.Fatal(err)
	}

	r.summarize()
	if o.seeds >= enoughSeeds {
		r.checkEveryActionSucceeded()
	}
}

// isolate gives the test an empty working directory and home, and hides the developer's settings.
func isolate(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	t.Setenv("HOME", dir)
	t.Setenv("XDG_CONFIG_HOME", dir)

	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "STEME") {
			t.Setenv(name, "") // so that it is restored
			must(os.Unsetenv(name))
		}
	}
}

// runner starts the processes of the seeds, and adds up their journals.
type runner struct {
	t        *testing.T
	journals string

	mu           sync.Mutex
	runs, passed int
	cpu          time.Duration
	counts       map[string]int
}

// run returns an error only if the seed could not be run or reported.
func (r *runner) run(seed uint64) error {
	program, err := os.Executable()
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp(scratchFolder(), "stemedb-simulation-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	cmd := exec.CommandContext(r.t.Context(), program, "-test.run=^"+r.t.Name()+"$", "-servers.direct", fmt.Sprint("-servers.seed=", seed))
	cmd.Env = append(os.Environ(), "TMPDIR="+dir, "GOMAXPROCS=1", "GOGC=200")
	output, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		return fmt.Errorf("start seed %d: %w", seed, err)
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	r.runs++
	r.cpu += cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	failures := readJournal(output, r.counts)
	if cmd.ProcessState.Success() {
		r.passed++
		return nil
	}
	return r.report(seed, failures, output)
}

// scratchFolder prefers a file system in memory, because a seed otherwise spends most of its time in syncs.
func scratchFolder() string {
	const inMemory = "/dev/shm"
	usage, err := vfs.Default.GetDiskUsage(inMemory)
	if err != nil {
		return os.TempDir()
	}
	if usage.AvailBytes < 1<<30 {
		return os.TempDir()
	}
	return inMemory
}

// report fails the test, and keeps the journal.
func (r *runner) report(seed uint64, failures []string, journal []byte) error {
	r.t.Fail()
	path := filepath.Join(r.journals, fmt.Sprintf("seed-%d-run-%d.log", seed, r.runs))

	var text bytes.Buffer
	fmt.Fprintf(&text, "\nSeed %d:\n", seed)
	for _, failure := range failures[:min(len(failures), shownFailures)] {
		fmt.Fprintf(&text, "    %.600s\n", failure)
	}
	fmt.Printf("%s  Its journal: %s\n  To repeat it: make simulate-servers SEED=%d SEEDS=1 REPEAT=10\n", &text, path, seed)

	if err := os.MkdirAll(r.journals, 0o700); err != nil {
		return err
	}
	return os.WriteFile(path, journal, 0o600)
}

func (r *runner) summarize() {
	fmt.Println()
	for _, what := range slices.Sorted(maps.Keys(r.counts)) {
		fmt.Printf("%8d  %s\n", r.counts[what], what)
	}
	fmt.Printf("\n%d of %d runs passed. A run took %.1f CPU seconds on average.\n", r.passed, r.runs, r.cpu.Seconds()/float64(r.runs))
}

// checkEveryActionSucceeded notices an action that is always refused, and so tests nothing.
func (r *runner) checkEveryActionSucceeded() {
	if r.counts[conditionalWrites] == 0 || r.counts[conditionalConflicts] == 0 {
		r.t.Error("conditional writes were never stored, or never in conflict")
	}
	for _, a := range slices.Concat(basicActions, slices.Concat(optionalActions...)) {
		if r.counts["action: "+a.name] == 0 {
			r.t.Errorf("the action %q has never succeeded: ARGS=-servers.direct prints the journal of a seed", a.name)
		}
	}
}
