package jobs

import (
	"bytes"
	"encoding/csv"
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/importer/job"
	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/clustertest"
)

var data = flag.String("data", "", "folder with the folders airports, countries and model-prices")

// example is a job file with its data and a node of its own, which has the default settings.
type example struct {
	*testing.T
	name, dir, binary string
	env               []string
}

func start(t *testing.T, name string) *example {
	t.Helper()
	if *data == "" {
		t.Skip("it takes minutes and needs public data, so go test ./tests/jobs -timeout 30m -data FOLDER runs it")
	}
	dir := filepath.Join(*data, name)
	if _, err := os.Stat(dir); err != nil {
		t.Skipf("its data is missing, which make datasets fetches: %v", err)
	}
	cluster, err := localcluster.Temporary(t.Context(), 1, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { cluster.Close() })
	env := append(localcluster.CleanEnv(), "STEMEDB_URL="+cluster.URLs()[0], "STEMEDB_KEYRING="+t.TempDir())
	return &example{t, name, dir, clustertest.Binary(t, "stemectl"), env}
}

func (e *example) stemectl(args ...string) []byte {
	e.Helper()
	var stderr bytes.Buffer
	cmd := exec.CommandContext(e.Context(), e.binary, args...)
	cmd.Env, cmd.Stderr = e.env, &stderr
	began := time.Now()
	out, err := cmd.Output()
	if err != nil {
		e.Fatalf("stemectl %v: %v\n%s\n%s", args, err, &stderr, out)
	}
	e.Logf("stemectl %s took %.1f s", args[0], time.Since(began).Seconds())
	return out
}

func (e *example) jobFile() string { return "../../docs/examples/jobs/" + e.name + ".yaml" }

// load returns the report, and how many claims were stored.
func (e *example) load(flags ...string) (r job.Report, stored int) {
	e.Helper()
	out := e.stemectl(append([]string{"load", e.jobFile(), "--dir", e.dir, "-o", "json"}, flags...)...)
	if err := json.Unmarshal(out, &r); err != nil {
		e.Fatal(err)
	}
	for _, s := range r.Sources {
		stored += s.Created
	}
	e.Logf("it stored %d claims", stored)
	return r, stored
}

// table returns the cells by subject and column.
func (e *example) table(flags ...string) map[string]map[string]string {
	e.Helper()
	rows, err := csv.NewReader(bytes.NewReader(e.stemectl(append([]string{"table"}, flags...)...))).ReadAll()
	if err != nil {
		e.Fatal(err)
	}
	cells := map[string]map[string]string{}
	for _, row := range rows[1:] {
		cells[row[0]] = map[string]string{}
		for i, column := range rows[0] {
			cells[row[0]][column] = row[i]
		}
	}
	return cells
}

func contested(verdict string) bool {
	return verdict == "leading" || verdict == "disputed" || verdict == "tied"
}

func TestAirports(t *testing.T) {
	e := start(t, "airports")
	e.load()
	table := e.table("--verdicts")

	// These are the 4,451 disagreements that tests/bench/airports/airports.sql finds.
	want := map[string]int{"country": 31, "elevation": 150, "iata": 29, "lat": 165, "lon": 173, "name": 3414, "tz": 489}
	for _, difference := range []struct {
		reason, column string
		contested      bool // here, and not in DuckDB
		airports       []string
	}{
		{"spacing makes no difference here, and ip2location has two spaces", "name", false, []string{"MUCA", "SGES", "SKLC"}},
		{"DuckDB's lower case of İ is i, but Unicode's case folding keeps the dot", "name", true, []string{"LTAG", "LTAK"}},
		{"ip2location has two rows, CH and FR, of which the last counts here and both in DuckDB", "country", false, []string{"LFSB"}},
		{"numbers must be within the tolerance of the strongest one here, but of any one in DuckDB", "lon", true, []string{"LFOK"}},
	} {
		for _, icao := range difference.airports {
			if verdict := table[icao][difference.column+".verdict"]; contested(verdict) != difference.contested {
				t.Errorf("%s of %s is %s, although %s", difference.column, icao, verdict, difference.reason)
			} else if difference.contested {
				want[difference.column]++
			} else {
				want[difference.column]--
			}
		}
	}
	want["country"] += 47 // on which only openflights differs, whose countries airports.sql does not read
	got := map[string]int{}
	for _, row := range table {
		for column := range want {
			if contested(row[column+".verdict"]) {
				got[column]++
			}
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("disagreements by column (-want +got):\n%s", diff)
	}
	if highest := e.table("--sort", "-elevation", "--limit", "1"); highest["SPNH"]["elevation"] != "14965" {
		t.Errorf("the highest airport is %v", highest)
	}

	next, stored := e.load("--file", "ip2location="+filepath.Join(e.dir, "ip2location-new.csv.gz"))
	if !next.Changed || stored == 0 || stored >= 50 {
		t.Errorf("an edition that changes a few rows stored %d claims", stored)
	}
	if verdict := e.table("--verdicts", "--where", "iata=TIA")["LATI"]["country.verdict"]; verdict != "confirmed" {
		t.Errorf("ip2location has moved Tirana to Albania, but its country is %s", verdict)
	}
}

func TestModelPrices(t *testing.T) {
	e := start(t, "model-prices")
	e.load()
	before, both := e.table("--verdicts"), 0
	for _, row := range before {
		if verdict := row["input_price.verdict"]; verdict != "none" && verdict != "single_source" {
			both++
		}
	}
	t.Logf("%d models have an input price from both lists", both)
	if both < 200 {
		t.Error("want at least 200")
	}
	if again, stored := e.load(); again.Changed || stored > 0 {
		t.Errorf("the same files stored %d claims", stored)
	}

	e.load("--file", "litellm="+filepath.Join(e.dir, "litellm-1.114.2.json.gz"))
	after := e.table()
	var gone []string
	for model := range before {
		if after[model] == nil {
			gone = append(gone, model)
		}
	}
	if added := len(after) - len(before) + len(gone); added == 0 || len(gone) == 0 {
		t.Errorf("the next edition has added %d models, and removed: %s", added, strings.Join(gone, ", "))
	}
}
