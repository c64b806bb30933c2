package clusterbench

import (
	"fmt"
	"io"
	"os"

	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

// table holds the rows of one section and what else it found.
type table struct {
	section string
	rows    []*row
	facts   []string
}

// row is one thing that is measured once in each round.
type row struct {
	name string
	rates, p50s, p99s,
	ratios []float64 // to the row that it is compared with, in the same round
}

func newTable(section string) *table { return &table{section: section} }

// row is that of a name, which is made if there is none.
func (t *table) row(name string) *row {
	for _, r := range t.rows {
		if r.name == name {
			return r
		}
	}
	r := &row{name: name}
	t.rows = append(t.rows, r)
	return r
}

// add adds one round to a row. What it is compared with may be nil.
func (r *row) add(m, to *loadtest.Measurement) {
	r.rates, r.p50s, r.p99s = append(r.rates, m.PerSecond), append(r.p50s, m.P50), append(r.p99s, m.P99)
	if to != nil {
		r.ratios = append(r.ratios, m.PerSecond/to.PerSecond)
	}
}

func (t *table) fact(format string, args ...any) {
	t.facts = append(t.facts, fmt.Sprintf(format, args...))
	fmt.Fprintln(os.Stderr, t.facts[len(t.facts)-1]) // progress: the table may be an hour away
}

func (t *table) print(w io.Writer) {
	if len(t.rows) == 0 {
		fmt.Fprintf(w, "\n%s\n", t.section)
	}
	var rows [][]string
	for _, r := range t.rows {
		ratio := ""
		if len(r.ratios) > 0 {
			ratio = fmt.Sprintf("%.0f%%", 100*loadtest.Median(r.ratios))
		}
		rows = append(rows, []string{r.name, harness.Median(r.rates, 0), harness.Range(r.rates, 0), harness.Median(r.p50s, 2), harness.Median(r.p99s, 1), ratio})
	}
	harness.PrintTable(w, []string{t.section, "a second", "least to most", "p50 ms", "p99 ms", "ratio"}, rows)
	for _, f := range t.facts {
		fmt.Fprintln(w, f)
	}
}
