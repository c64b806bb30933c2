package airports

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

// jobFile is relative to the root of the checkout, where the benchmarks run.
const jobFile = "docs/examples/jobs/airports.yaml"

// Stemectl is a stemectl program and the node that it talks to.
type Stemectl struct {
	Program, URL string
	// Dir is a folder for its job, its signing keys and its table.
	Dir string
}

// Usage is what a command took.
type Usage struct {
	Seconds, ProcessorSeconds float64
	// Peak is the most resident memory in bytes. It is 0 except on Linux.
	Peak uint64
}

// Keyring is the folder of the signing keys.
func (s Stemectl) Keyring() string { return filepath.Join(s.Dir, "keys") }

// TableFile is where the table is written, with its verdicts.
func (s Stemectl) TableFile() string { return filepath.Join(s.Dir, "airports.csv") }

// Run runs a command and discards what it prints.
func (s Stemectl) Run(ctx context.Context, args ...string) (Usage, error) {
	return s.measure(ctx, append(args, "--url", s.URL))
}

// Load stores the lists in the folder data.
func (s Stemectl) Load(ctx context.Context, data string) (Usage, error) {
	return s.load(ctx, data, "", "--url", s.URL)
}

// WriteTable writes TableFile.
func (s Stemectl) WriteTable(ctx context.Context) (Usage, error) {
	return s.Run(ctx, "table", s.TableFile(), "--verdicts")
}

// LoadPrivately is the one command that starts an embedded node, loads the lists, writes TableFile and stops the node.
func (s Stemectl) LoadPrivately(ctx context.Context, data string) (Usage, error) {
	table, err := filepath.Abs(s.TableFile())
	if err != nil {
		return Usage{}, err
	}
	return s.load(ctx, data, fmt.Sprintf("outputs: [{table: %q, verdicts: true}]\n", table), "--data-dir", filepath.Join(s.Dir, "private"))
}

func (s Stemectl) load(ctx context.Context, data, outputs string, flags ...string) (Usage, error) {
	example, err := os.ReadFile(jobFile)
	if err != nil {
		return Usage{}, err
	}
	job, path := string(example)+outputs, filepath.Join(s.Dir, "airports.yaml")
	if err := os.WriteFile(path, []byte(job), 0o600); err != nil {
		return Usage{}, err
	}
	return s.measure(ctx, append([]string{"load", path, "--dir", data, "--keyring", s.Keyring()}, flags...))
}

// measure watches the memory while the command runs, because the peak that Linux reports for a
// finished process includes that of the process which started it.
func (s Stemectl) measure(ctx context.Context, args []string) (u Usage, err error) {
	var said strings.Builder
	cmd := exec.CommandContext(ctx, s.Program, args...)
	cmd.Env, cmd.Stderr = localcluster.CleanEnv(), &said
	began := time.Now()
	if err := cmd.Start(); err != nil {
		return u, err
	}
	ended := make(chan error)
	go func() { ended <- cmd.Wait() }()
	for look := time.Tick(50 * time.Millisecond); ; {
		if now, err := harness.ResidentOf(cmd.Process.Pid); err == nil {
			u.Peak = max(u.Peak, now.Most)
		}
		select {
		case <-look:
		case err := <-ended:
			if err != nil {
				return u, fmt.Errorf("stemectl %s: %w: %s", args[0], err, &said)
			}
			u.Seconds, u.ProcessorSeconds = time.Since(began).Seconds(), (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
			return u, nil
		}
	}
}
