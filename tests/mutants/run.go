package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// maxMemoryKiB stops a mutant that allocates without end.
const maxMemoryKiB = 3 << 20

var reachedLine = regexp.MustCompile(`reached mutant (\d+)`)

// test is one run of a test, an example or the known inputs of a fuzz target.
type test struct {
	name      string
	passed    bool
	processor time.Duration
	elapsed   time.Duration
	reached   []string // the ids of mutants
}

// run runs one test in a process of its own, with a mutant or, if that is empty, without any.
// Endless loops are limited by processor time, which a busy machine does not use up. The limit on
// elapsed time is only there for deadlocks, and can be generous.
func (p *pkg) run(ctx context.Context, name, mutant string, processor, elapsed time.Duration) (test, error) {
	temporary, err := os.MkdirTemp(filepath.Dir(p.binary), "")
	if err != nil {
		return test{}, err
	}
	defer os.RemoveAll(temporary)
	limited := fmt.Sprintf(`ulimit -c 0; ulimit -t %d; ulimit -d %d; exec "$@"`, processor/time.Second, maxMemoryKiB)
	cmd := exec.CommandContext(ctx, "sh", "-c", limited, "sh", p.binary, "-test.run=^"+name+"$", "-test.failfast", "-test.timeout="+elapsed.String())
	cmd.Dir, cmd.WaitDelay = p.dir, time.Minute
	cmd.Env = append(os.Environ(), "MUTANT="+mutant, "TMPDIR="+temporary, "GOGC=300", "RAPID_NOFAILFILE=true", "RAPID_SHRINKTIME=1ns")
	var printed strings.Builder
	if mutant == "" {
		cmd.Stderr = &printed
	}
	start := time.Now()
	err = cmd.Run()
	if cmd.ProcessState == nil || ctx.Err() != nil {
		return test{}, fmt.Errorf("run %s of %s: %w", name, p.name, errors.Join(ctx.Err(), err))
	}
	result := test{name: name, passed: cmd.ProcessState.Success(), elapsed: time.Since(start)}
	result.processor = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	for _, match := range reachedLine.FindAllStringSubmatch(printed.String(), -1) {
		result.reached = append(result.reached, match[1])
	}
	return result, nil
}

// survey runs every test without a mutant, to learn what it reaches and how long it takes. Tests of
// costs are left out, because the switches between mutants change what a function allocates.
func (p *pkg) survey(ctx context.Context, progress io.Writer) error {
	if _, err := os.Stat(p.binary); errors.Is(err, fs.ErrNotExist) {
		fmt.Fprintf(progress, "%s has no tests\n", p.name)
		return nil
	}
	names, err := output(ctx, p.dir, p.binary, "-test.list=^(Test|Example|Fuzz)")
	if err != nil {
		return err
	}
	var total time.Duration
	for name := range strings.FieldsSeq(string(names)) {
		if strings.HasPrefix(name, "TestCost") {
			continue
		}
		result, err := p.run(ctx, name, "", time.Hour, time.Hour)
		if err != nil {
			return err
		}
		if !result.passed {
			fmt.Fprintf(progress, "%s: %s fails without a mutant, so it is left out\n", p.name, name)
			continue
		}
		p.tests, total = append(p.tests, result), total+result.processor
	}
	slices.SortStableFunc(p.tests, func(a, b test) int { return cmp.Compare(a.processor, b.processor) })
	fmt.Fprintf(progress, "%s: %d tests pass in %.1f s of processor time\n", p.name, len(p.tests), total.Seconds())
	return nil
}

// outcome is what the tests made of a mutant.
type outcome struct {
	reached bool
	killer  string // the first test that failed
}

func (o outcome) String() string {
	switch {
	case o.killer != "":
		return "killed by " + o.killer
	case o.reached:
		return "survived"
	}
	return "not reached"
}

// try runs the tests that reach the mutant until one of them fails.
func (m *mutant) try(ctx context.Context) (o outcome, err error) {
	id := strconv.Itoa(m.id)
	for _, usual := range m.file.pkg.tests {
		if !slices.Contains(usual.reached, id) {
			continue
		}
		o.reached = true
		result, err := m.file.pkg.run(ctx, usual.name, id, 3*usual.processor+2*time.Second, 10*usual.elapsed+time.Minute)
		if err != nil {
			return o, err
		}
		if !result.passed {
			o.killer = usual.name
			break
		}
	}
	return o, nil
}
