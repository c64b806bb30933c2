package airports

import (
	"context"
	_ "embed"
	"fmt"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
)

//go:embed airports.sql
var duckDBJob string

const duckDBScript = `import duckdb, sys, time
began = time.perf_counter()
db = duckdb.connect()
db.execute("SET enable_progress_bar = false")
db.execute(sys.argv[1])
db.table("airports").write_csv(sys.argv[2])
print(time.perf_counter() - began)`

// DuckDB makes the table from the files in the folder data, and writes it as CSV. It returns the
// seconds of the job, without those that Python needs to start.
func DuckDB(ctx context.Context, python, data, table string) (float64, error) {
	table, err := filepath.Abs(table)
	if err != nil {
		return 0, err
	}
	var said strings.Builder
	cmd := exec.CommandContext(ctx, python, "-c", duckDBScript, duckDBJob, table)
	cmd.Dir, cmd.Stderr = data, &said
	out, err := cmd.Output()
	if err != nil {
		return 0, fmt.Errorf("run airports.sql with %s: %w: %s", python, err, &said)
	}
	return strconv.ParseFloat(strings.TrimSpace(string(out)), 64)
}
