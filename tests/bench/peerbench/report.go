package peerbench

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"golang.org/x/text/language"
	"golang.org/x/text/message"

	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

// The tables, by the heading of their first column.
const (
	tableSpeed     = "sustained rates, and latencies"
	tableProcessor = "processor time for a record, with derived work"
	tableBurst     = "rates while derived work is put off"
	tableAirports  = "the airports on one node"
	tableTenfold   = "more airports"
)

// metric is a row of a table.
type metric struct{ table, label string }

// cell is a metric of one system.
type cell struct {
	system string
	metric metric
}

// report collects one value per cell and round.
type report struct {
	systems []system
	metrics []metric // in the order in which they were measured
	values  map[cell][]float64
}

func (r *report) add(system string, m metric, value float64) {
	if r.values == nil {
		r.values = map[cell][]float64{}
	}
	if !slices.Contains(r.metrics, m) {
		r.metrics = append(r.metrics, m)
	}
	r.values[cell{system, m}] = append(r.values[cell{system, m}], value)
}

// quotient divides one median by another. It is false unless both were measured.
func (r *report) quotient(of, to cell) (float64, bool) {
	if len(r.values[of]) == 0 || len(r.values[to]) == 0 {
		return 0, false
	}
	return loadtest.Median(r.values[of]) / loadtest.Median(r.values[to]), true
}

// ratio divides StemeDB's median by that of another system.
func (r *report) ratio(m metric, to string) (float64, bool) {
	return r.quotient(cell{nameStemeDB, m}, cell{to, m})
}

func (r *report) print(w io.Writer) {
	for _, table := range []string{tableSpeed, tableProcessor, tableBurst, tableAirports, tableTenfold} {
		heading, rows := r.table(table)
		harness.PrintTable(w, heading, rows)
	}
	harness.PrintTable(w, []string{"system", "p99 of reads during writes, divided by that of reads alone"}, r.readersRatios())
	harness.PrintTable(w, []string{"load", "goal", "measured", "single rounds", "result"}, r.verdicts())
}

// table has the medians of the systems that have any of its metrics, then StemeDB's ratios to them.
func (r *report) table(name string) (heading []string, rows [][]string) {
	metrics := slices.DeleteFunc(slices.Clone(r.metrics), func(m metric) bool { return m.table != name })
	heading = []string{name}
	for _, m := range metrics {
		rows = append(rows, []string{m.label})
	}
	column := func(title string, text func(metric) string) {
		if slices.ContainsFunc(metrics, func(m metric) bool { return text(m) != "" }) {
			heading = append(heading, title)
			for i, m := range metrics {
				rows[i] = append(rows[i], cmp.Or(text(m), "–"))
			}
		}
	}
	for _, s := range r.systems {
		column(s.title, func(m metric) string {
			if values := r.values[cell{s.name, m}]; len(values) > 0 {
				return withSpread(values)
			}
			return ""
		})
	}
	for _, s := range r.systems {
		column("ratio to "+s.title, func(m metric) string {
			if ratio, ok := r.ratio(m, s.name); ok && s.name != nameStemeDB {
				return fmt.Sprintf("%.2f", ratio)
			}
			return ""
		})
	}
	return heading, rows
}

// readersRatios says for each system how much writes slow down its slowest reads.
func (r *report) readersRatios() (rows [][]string) {
	for _, s := range r.systems {
		if ratio, ok := r.quotient(cell{s.name, p99WithWrites}, cell{s.name, p99Alone}); ok {
			rows = append(rows, []string{s.title, fmt.Sprintf("%.1f", ratio)})
		}
	}
	return rows
}

// withSpread is the median of some rounds, followed by the least and the most if there are several.
func withSpread(values []float64) string {
	median := number(loadtest.Median(values))
	if len(values) == 1 {
		return median
	}
	return fmt.Sprintf("%s (%s to %s)", median, number(slices.Min(values)), number(slices.Max(values)))
}

func number(value float64) string {
	if value < 10 {
		return fmt.Sprintf("%.2f", value)
	}
	if value < 100 {
		return fmt.Sprintf("%.1f", value)
	}
	return message.NewPrinter(language.English).Sprintf("%.0f", value)
}
