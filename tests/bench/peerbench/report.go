package main

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"golang.org/x/text/language"
	"golang.org/x/text/message"

	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
)

// The tables, by the heading of their first column.
const (
	tableSpeed     = "load"
	tableProcessor = "processor time of three nodes (µs per record)"
	tableSearch    = "search has caught up after (s)"
)

// metric is a row of a table.
type metric struct{ table, label string }

// cell is a metric of one system.
type cell struct {
	system string
	metric metric
}

// goal bounds the ratio of one of StemeDB's medians to another median.
type goal struct {
	metric   metric
	relation string
	factor   float64
	of       cell
}

const (
	atLeast = "at least"
	atMost  = "at most"
	below   = "below"
)

func faster(label string, factor float64, than string) goal {
	return goal{rateOf(label), atLeast, factor, cell{than, rateOf(label)}}
}

var goals = []goal{
	faster(writesBy1, 1.1, nameEtcd),
	faster(writesBy16, 1.1, nameEtcd),
	faster(writesBy100, 1.1, nameEtcd),
	faster(batchesOf10, 1.6, nameBaseline),
	faster(batchesOf10, 1, nameRqlite),
	faster(batchesOf100, 2, nameBaseline),
	faster(pointReads, 1.1, nameBaseline),
	{p99WithWrites, atMost, 0.5, cell{nameBaseline, p99WithWrites}},
	{p99WithWrites, below, 2, cell{nameStemeDB, p99Alone}},
}

func (g goal) metBy(ratio float64) bool {
	switch g.relation {
	case atLeast:
		return ratio >= g.factor
	case atMost:
		return ratio <= g.factor
	default:
		return ratio < g.factor
	}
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

// ratio divides StemeDB's median by another. It is false unless both were measured.
func (r *report) ratio(m metric, to cell) (float64, bool) {
	ours, theirs := r.values[cell{nameStemeDB, m}], r.values[to]
	if len(ours) == 0 || len(theirs) == 0 {
		return 0, false
	}
	return loadtest.Median(ours) / loadtest.Median(theirs), true
}

func (r *report) print(w io.Writer) {
	for _, table := range []string{tableSpeed, tableProcessor, tableSearch} {
		var heading []string
		var rows [][]string
		for _, m := range r.metrics {
			if m.table == table {
				titles, row := r.row(m)
				heading, rows = titles, append(rows, row)
			}
		}
		printTable(w, heading, rows)
	}
	printTable(w, []string{"load", "goal", "measured", "result"}, r.verdicts())
}

// row has the median of each system that has the metric, then StemeDB's ratios to them.
func (r *report) row(m metric) (titles, row []string) {
	titles, row = []string{m.table}, []string{m.label}
	for _, s := range r.systems {
		if values := r.values[cell{s.name, m}]; len(values) > 0 {
			titles, row = append(titles, s.title), append(row, number(loadtest.Median(values)))
		}
	}
	for _, s := range r.systems {
		if ratio, ok := r.ratio(m, cell{s.name, m}); ok && s.name != nameStemeDB {
			titles, row = append(titles, "ratio to "+s.title), append(row, fmt.Sprintf("%.2f", ratio))
		}
	}
	return titles, row
}

// verdicts has a row for each goal that was measured.
func (r *report) verdicts() (rows [][]string) {
	for _, g := range goals {
		ratio, ok := r.ratio(g.metric, g.of)
		if !ok {
			continue
		}
		reference, verdict := "reads alone", "**missed**"
		if g.of.metric != p99Alone {
			reference = r.systems[slices.IndexFunc(r.systems, func(s system) bool { return s.name == g.of.system })].title
		}
		if g.metBy(ratio) {
			verdict = "met"
		}
		bound := fmt.Sprintf("%s %g × %s", g.relation, g.factor, reference)
		rows = append(rows, []string{g.metric.label, bound, fmt.Sprintf("%.3f ×", ratio), verdict})
	}
	return rows
}

func printTable(w io.Writer, heading []string, rows [][]string) {
	if len(rows) == 0 {
		return
	}
	fmt.Fprintf(w, "\n| %s |\n|%s\n", strings.Join(heading, " | "), strings.Repeat("---|", len(heading)))
	for _, row := range rows {
		fmt.Fprintf(w, "| %s |\n", strings.Join(row, " | "))
	}
}

func number(value float64) string {
	if value < 100 {
		return fmt.Sprintf("%.1f", value)
	}
	return message.NewPrinter(language.English).Sprintf("%.0f", value)
}
