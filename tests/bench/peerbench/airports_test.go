package peerbench

import (
	"bytes"
	"compress/gzip"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// inventedAirports writes lists that give 7 + 6 + 5 + 6 claims, and one row without a code.
func inventedAirports(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	for name, text := range map[string]string{
		"airportsdata.csv.gz": "icao,iata,name,country,elevation,lat,lon,tz\n" +
			"XAAA,XAA,North Field,NO,120,61.25,8.5,Europe/Oslo\nXBBB,,South Strip,NO,15,58.75,7.25,Europe/Oslo\n",
		"ip2location-old.csv.gz": "country_code,region_name,iata,icao,airport,latitude,longitude\n" +
			"NO,Hills,XAA,XAAA,North Airfield,61.26,8.5\nNO,Coast,XCC,,Harbour,59.5,5.25\n",
		"openflights.dat.gz":           `1,North Field,Hilltown,Norway,\N,XAAA,61.25,8.5,118,1,E,Europe/Oslo,airport,survey` + "\n",
		"openflights-countries.dat.gz": "Norway,NO,NO\nSweden,SE,SW\n",
	} {
		var packed bytes.Buffer
		w := gzip.NewWriter(&packed)
		w.Write([]byte(text))
		if err := errors.Join(w.Close(), os.WriteFile(filepath.Join(dir, name), packed.Bytes(), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestBothVersionsLoadTheSameAirports(t *testing.T) {
	suite.System(t, suite.OldReleases)
	suite.NeedProc(t)
	t.Chdir(filepath.Join("..", "..", ".."))
	flags := []string{"-only=airports,searchable,tenfold", "-rounds=1", "-data=" + inventedAirports(t), "-dir=" + t.TempDir()}
	wanted := []string{
		"| claims | 24.0 | 24.0 |", "| 1 × the rows: claims | 24.0 |", "| 10 × the rows: claims | 240 |",
		"| " + airportsPrivate.label + " | at most 1 × version " + versions.Previous.Name + " |",
	}
	for _, g := range goals {
		if g.metric.table != tableSpeed && g.metric.table != tableProcessor {
			wanted = append(wanted, "| "+g.metric.label+" | "+g.relation)
		}
	}
	python, _ := filepath.Abs(".cache/sdk-python/bin/python")
	if title, err := duckDBTitle(t.Context(), python); err == nil {
		flags, wanted = append(flags, "-python="+python), append(wanted, "ratio to "+title)
	} else {
		t.Log("DuckDB is left out, because make test-sdk has not installed it yet:", err)
	}
	c, err := parseFlags(flags)
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	if err := run(t.Context(), c, &out, t.Output()); errors.Is(err, localcluster.ErrNoHistory) {
		suite.Missing(t, err)
	} else if err != nil {
		t.Fatal(err, &out)
	}
	for _, want := range wanted {
		if !shows(&out, want) {
			t.Errorf("no %q in:\n%s", want, &out)
		}
	}
}

func TestOtherClaimsOrRowsAreNoComparison(t *testing.T) {
	var same sameWork
	for _, trial := range []struct {
		claims int
		table  string
		alike  bool
	}{
		{1000, "subject,name\nA,x\nB,y\n", true},
		{1010, "subject,name\nB,y\nA,X\n", true},
		{989, "subject,name\nA,x\n", false},
		{1011, "subject,name\nA,x\nC,y\n", false},
		{0, "subject,name\n", false},
	} {
		table := filepath.Join(t.TempDir(), "table.csv")
		if err := os.WriteFile(table, []byte(trial.table), 0o600); err != nil {
			t.Fatal(err)
		}
		if claims, rows := same.claims(trial.claims), same.rows(table); (claims == nil) != trial.alike || (rows == nil) != trial.alike {
			t.Errorf("%+v: %v, %v", trial, claims, rows)
		}
	}
}
