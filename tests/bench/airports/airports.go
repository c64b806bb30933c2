package airports

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/stemedb/stemedb/internal/localcluster"
)

// jobFile is relative to the root of the checkout, where the benchmarks run.
const jobFile = "docs/examples/jobs/airports.yaml"

// Check returns an error unless data is the folder of the airports.
func Check(data string) error {
	if data == "" {
		return errors.New("no folder with the airports was named")
	}
	if _, err := os.Stat(filepath.Join(data, "duckdb.sql")); err != nil {
		return fmt.Errorf("%s is not the folder of the airports: %w", data, err)
	}
	return nil
}

// Stemectl is a stemectl program and the node that it talks to. Its methods return the seconds that they took.
type Stemectl struct {
	Program, URL string
	// Dir is a folder for its signing keys and for refused rows.
	Dir string
}

// Keyring is the folder of the signing keys.
func (s Stemectl) Keyring() string { return filepath.Join(s.Dir, "keys") }

// Run runs a command and discards what it prints.
func (s Stemectl) Run(ctx context.Context, args ...string) (float64, error) {
	var said strings.Builder
	cmd := exec.CommandContext(ctx, s.Program, append(args, "--url", s.URL)...)
	cmd.Env, cmd.Stderr = localcluster.CleanEnv(), &said
	began := time.Now()
	err := cmd.Run()
	if err != nil {
		err = fmt.Errorf("stemectl %s: %w: %s", args[0], err, &said)
	}
	return time.Since(began).Seconds(), err
}

// Load stores the lists in the folder data with their job file.
func (s Stemectl) Load(ctx context.Context, data string) (float64, error) {
	return s.Run(ctx, "load", jobFile, "--dir", data, "--keyring", s.Keyring())
}

const duckDBScript = `import duckdb, time
began = time.perf_counter()
db = duckdb.connect()
db.execute("SET enable_progress_bar = false")
db.execute(open("duckdb.sql").read())
print(time.perf_counter() - began)`

// DuckDB does the job from the files in the folder data. It returns the seconds of the job, without
// those that Python needs to start.
func DuckDB(ctx context.Context, python, data string) (float64, error) {
	var said strings.Builder
	cmd := exec.CommandContext(ctx, python, "-c", duckDBScript)
	cmd.Dir, cmd.Stderr = data, &said
	out, err := cmd.Output()
	if err != nil {
		return 0, fmt.Errorf("run duckdb.sql with %s: %w: %s", python, err, &said)
	}
	return strconv.ParseFloat(strings.TrimSpace(string(out)), 64)
}
