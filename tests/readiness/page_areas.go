package readiness

import (
	"fmt"
	"slices"
	"strings"
)

// areaTable sums up the rows in one line for each area, in the order of the rows.
func areaTable(rows []Row, archive []entry, usual load) string {
	var areas []string
	byArea := map[string][]Row{}
	for _, r := range rows {
		if byArea[r.Area] == nil {
			areas = append(areas, r.Area)
		}
		byArea[r.Area] = append(byArea[r.Area], r)
	}

	var b strings.Builder
	b.WriteString("\n| area | result | date and version |\n|---|---|---|\n")
	for _, area := range areas {
		outcome, dates := sumUp(byArea[area], archive, usual)
		fmt.Fprintf(&b, "| %s | %s | %s |\n", area, outcome, dates)
	}
	return b.String() + "\n"
}

// sumUp gives the result of some rows, and the date and version of each run that it rests on.
// They have passed only if every row is green with its present command.
func sumUp(rows []Row, archive []entry, usual load) (outcome, dates string) {
	var red, notRun, runs []string
	for _, r := range rows {
		e, ran := newestRun(archive, r.Name)
		if !ran || e.rows[r.Name].command != code(r.command(usual)) {
			notRun = append(notRun, code(r.Name))
			continue
		}

		runs = append(runs, e.date+", "+e.version)
		if !e.rows[r.Name].green {
			red = append(red, code(r.Name))
		}
	}

	slices.Sort(runs)
	dates = strings.Join(slices.Compact(runs), "; ")

	count := fmt.Sprintf("%d of %d rows are green.", len(rows)-len(red)-len(notRun), len(rows))
	switch {
	case len(red) > 0:
		outcome = "**Failed** in " + strings.Join(red, ", ") + ". " + count
	case len(notRun) > 0:
		outcome = "**Incomplete.** " + count
	default:
		outcome = "Passed. " + count
	}

	if len(notRun) > 0 {
		outcome += " Not run: " + strings.Join(notRun, ", ") + "."
	}
	return outcome, dates
}
