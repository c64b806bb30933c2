package harness

import (
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
)

// Machine describes the machine and the version of Go, for the first line of a report.
func Machine() string { return fmt.Sprintf("%v, %s", loadtest.ThisMachine(), runtime.Version()) }

// PrintTable prints an empty line and a Markdown table whose columns line up, or nothing if there
// are no rows.
func PrintTable(w io.Writer, heading []string, rows [][]string) {
	if len(rows) == 0 {
		return
	}
	lines := slices.Concat([][]string{heading, slices.Repeat([]string{"---"}, len(heading))}, rows)
	widths := make([]int, len(heading))
	for _, line := range lines {
		for i, cell := range line {
			widths[i] = max(widths[i], utf8.RuneCountInString(cell))
		}
	}
	var text strings.Builder
	for _, line := range lines {
		for i, cell := range line {
			fmt.Fprintf(&text, "| %-*s ", widths[i], cell)
		}
		text.WriteString("|\n")
	}
	fmt.Fprint(w, "\n", &text)
}

// Median is the median of some rounds as a cell, with so many decimals.
func Median(values []float64, decimals int) string {
	return fmt.Sprintf("%.*f", decimals, loadtest.Median(values))
}

// Range is the least and the most of some rounds as a cell, with so many decimals.
func Range(values []float64, decimals int) string {
	return fmt.Sprintf("%.*f to %.*f", decimals, slices.Min(values), decimals, slices.Max(values))
}

// Verdict is the cell that says whether a goal is met.
func Verdict(met bool) string {
	if met {
		return "met"
	}
	return "**missed**"
}
