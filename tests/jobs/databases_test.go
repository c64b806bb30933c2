package jobs

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// The countries reach SQLite and DuckDB by one load and the commands of docs/use/export.md.
func TestCountriesInDatabases(t *testing.T) {
	e := start(t, "countries")
	python, err := filepath.Abs("../../.cache/sdk-python/bin/python")
	e.check(err)
	for _, program := range []string{"sqlite3", python} {
		if _, err := exec.LookPath(program); err != nil {
			suite.Missing(t, "it needs sqlite3, and the DuckDB that make test-sdk installs: "+err.Error())
		}
	}
	e.copyFiles(1)
	job := filepath.Join(e.dir, "job.yaml")
	e.write(job, []byte(e.job()+"outputs: [{table: countries.sql}, {table: countries.parquet}]\n"), time.Now())
	e.stemectl("load", job)

	const query = `SELECT count(*) AS n, typeof(max(name)), typeof(max(population)), typeof(max(area)), min(lon) < -170, count(lat) < count(*),
		max(CASE WHEN subject = 'ZA' THEN typeof(capital) END) FROM countries`
	duckDB := `import duckdb, sys; db = duckdb.connect("countries.duckdb"); db.execute(sys.argv[1]); print(*db.execute(sys.argv[2]).fetchone(), sep="|")`
	for want, command := range map[string][]string{
		"252|text|integer|real|1|1|text":              {"sqlite3", "-bail", "countries.db", ".read countries.sql", query},
		"252|VARCHAR|BIGINT|DOUBLE|True|True|VARCHAR": {python, "-c", duckDB, "CREATE OR REPLACE TABLE countries AS FROM 'countries.parquet'", query},
	} {
		cmd := exec.CommandContext(t.Context(), command[0], command[1:]...)
		cmd.Dir = e.dir
		if got, err := cmd.CombinedOutput(); err != nil || strings.TrimSpace(string(got)) != want {
			t.Errorf("%s says %s (%v), want %s", command[0], got, err, want)
		}
	}
}
