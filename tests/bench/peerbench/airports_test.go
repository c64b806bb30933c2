package peerbench

import (
	"bytes"
	"compress/gzip"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/internal/localcluster"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// inventedAirports writes lists that give 7 + 6 + 5 + 6 claims, and one row without a code.
func inventedAirports(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	for name, text := range map[string]string{
		"duckdb.sql": "",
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
	if runtime.GOOS != "linux" {
		t.Skip("processor time is read from /proc")
	}
	t.Chdir(filepath.Join("..", "..", ".."))
	c, err := parseFlags([]string{"-only=airports", "-rounds=1", "-data=" + inventedAirports(t), "-dir=" + t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	if err := run(t.Context(), c, &out, t.Output()); errors.Is(err, localcluster.ErrNoHistory) {
		t.Skip(err)
	} else if err != nil {
		t.Fatal(err, &out)
	}
	for _, want := range []string{"| claims | 24.0 | 24.0 | 1.00 |", "| " + airportsTable.label + " | ", "at most 1 × version " + versions.Previous.Name} {
		if !shows(&out, want) {
			t.Errorf("no %q in:\n%s", want, &out)
		}
	}
}

func TestDifferentNumbersOfClaimsAreNoComparison(t *testing.T) {
	for claims, alike := range map[float64]bool{1000: true, 999: false, 1001: false} {
		var r report
		r.add(nameBaseline, airportsClaims, 1000)
		r.add(nameStemeDB, airportsClaims, claims)
		if err := r.checkAirports(); (err == nil) != alike {
			t.Errorf("%v claims against 1000: %v", claims, err)
		}
	}
}
