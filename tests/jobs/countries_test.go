package jobs

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// The job of the countries gives the same results with and without decay: none, because imported files do not age.
func TestCountries(t *testing.T) {
	for name, edit := range map[string]*strings.Replacer{
		"as it is":         strings.NewReplacer(),
		"with decay: none": strings.NewReplacer("{type: ", "{decay: none, type: "),
	} {
		t.Run(name, func(t *testing.T) {
			e, other := start(t, "countries"), start(t, "countries")
			job := filepath.Join(t.TempDir(), "job.yaml")
			e.write(job, []byte(edit.Replace(e.job())), time.Now())
			e.copyFiles(400, 30, 3000, 1, 700, 90, 2)
			other.copyFiles(1, 2000, 5, 900, 3, 1500, 365)
			load := func(e *example, flags ...string) map[string]map[string]string {
				e.stemectl(append([]string{"load", job, "--dir", e.dir}, flags...)...)
				return e.table("--verdicts")
			}

			before := load(e)
			if cells := differences(before, load(other)); len(cells) > 0 {
				t.Errorf("other modification times change %d cells: %q", len(cells), cells[:min(len(cells), 20)])
			}

			var geonames map[string]map[string]any
			unpacked, err := gzip.NewReader(bytes.NewReader(other.read("geonames.json.gz")))
			other.check(err)
			text, err := io.ReadAll(unpacked)
			other.check(err)
			other.check(json.Unmarshal(text, &geonames))
			geonames["AT"]["population"] = 12345678
			text, err = json.Marshal(geonames)
			other.check(err)
			changed := filepath.Join(other.dir, "geonames.json")
			other.write(changed, text, time.Now())
			if cells := differences(before, load(other, "--file", "geonames="+changed)); len(cells) != 1 || cells[0] != "AT population" {
				t.Errorf("another population of AT changes %d cells: %q", len(cells), cells[:min(len(cells), 20)])
			}

			for predicate, source := range map[string]string{"name": "mledoze", "area": "mledoze", "currency": "codes", "capital": "dr5hn"} {
				e.stemectl("predicate", "set", predicate, "--prefer", source)
			}
			var editions []string
			for source, file := range map[string]string{"mledoze": "mledoze-2026.json.gz", "codes": "codes-2026.csv.gz", "dr5hn": "dr5hn-2026.csv.gz"} {
				editions = append(editions, "--file", source+"="+filepath.Join(e.dir, file))
			}
			after := load(e, editions...)
			for cell, want := range map[[2]string]string{
				{"HR", "currency"}: "EUR", {"SL", "currency"}: "SLE", {"ZW", "currency"}: "ZWG", {"CW", "currency"}: "XCG", {"UA", "capital"}: "Kyiv",
			} {
				if got := after[cell[0]][cell[1]]; got != want {
					t.Errorf("after the new editions, %s is %s, want %s", cell, got, want)
				}
			}
		})
	}
}

// The currency codes of mledoze are the keys of an object, and its coordinates an ordered list.
func TestKeysAndCoordinatesOfCountries(t *testing.T) {
	e := start(t, "countries")
	job := filepath.Join(t.TempDir(), "job.yaml")
	e.write(job, []byte(`
sources:
  mledoze:
    file: mledoze-2026.json.gz
    mapping:
      subject_column: cca2
      value_columns: [currency, latlng]
      fields: {currency: {from: currencies.*.$key}}
      columns: {latlng: {ordered: true}}
`), time.Now())
	e.stemectl("load", job, "--dir", e.dir)
	table := e.table()
	for code, want := range map[string][2]string{"HR": {"EUR", "[45.16666666, 15.5]"}, "KE": {"KES", "[1, 38]"}, "AQ": {"", "[-90, 0]"}} {
		if got := [2]string{table[code]["currency"], table[code]["latlng"]}; got != want {
			t.Errorf("%s has %q, want %q", code, got, want)
		}
	}
	if got := table["PA"]["currency"]; got != "PAB; USD" && got != "USD; PAB" {
		t.Errorf("PA has the currencies %q", got)
	}
}

func (e *example) check(err error) {
	e.Helper()
	if err != nil {
		e.Fatal(err)
	}
}

func (e *example) job() string {
	content, err := os.ReadFile(e.jobFile())
	e.check(err)
	return string(content)
}

func (e *example) read(name string) []byte {
	content, err := os.ReadFile(filepath.Join(e.dir, name))
	e.check(err)
	return content
}

func (e *example) write(path string, content []byte, modified time.Time) {
	e.check(os.WriteFile(path, content, 0o600))
	e.check(os.Chtimes(path, modified, modified))
}

// copyFiles lets the example use copies of its compressed files, which are some days old.
func (e *example) copyFiles(days ...int) {
	paths, err := filepath.Glob(filepath.Join(e.dir, "*.gz"))
	e.check(err)
	dir := e.TempDir()
	for i, path := range paths {
		name := filepath.Base(path)
		e.write(filepath.Join(dir, name), e.read(name), time.Now().AddDate(0, 0, -days[i%len(days)]))
	}
	e.dir = dir
}

// differences names the cells in which two tables differ.
func differences(a, b map[string]map[string]string) (cells []string) {
	for subject, row := range a {
		for column, value := range row {
			if b[subject][column] != value {
				cells = append(cells, subject+" "+column)
			}
		}
	}
	for subject := range b {
		if a[subject] == nil {
			cells = append(cells, subject)
		}
	}
	return cells
}
