package readiness

import (
	"cmp"
	"fmt"
	"strings"
)

// result is what a report says about one row.
type result struct {
	green   bool
	judged  string   // what decided its colour
	command string   // as a cell of a table
	targets []target // of its load
}

// rowsOnPage returns either our own rows or the required ones. The loads come first, because they have figures.
func rowsOnPage(own bool) []Row {
	var loads, others []Row
	for _, r := range append([]Row{Hour()}, Rows()...) {
		switch {
		case r.Own != own:
		case r.Area == areaLoad:
			loads = append(loads, r)
		default:
			others = append(others, r)
		}
	}
	return append(loads, others...)
}

// resultTable shows each row with its target, and with the figure, the date and the version of its newest run.
func resultTable(rows []Row, archive []entry, folder string, usual load) string {
	var b strings.Builder
	b.WriteString("\n| area | row | target | our figure | date |\n|---|---|---|---|---|\n")
	for _, r := range rows {
		figure, date := "**not run**", ""
		if e, ran := newestRun(archive, r.Name); ran {
			report := folder + "/" + e.file
			figure = e.rows[r.Name].describe(&r, report, usual)
			date = fmt.Sprintf("[%s](%s), %s", e.date, report, e.version)
		}

		fmt.Fprintf(&b, "| %s | `%s` | %s | %s | %s |\n", r.Area, r.Name, r.Shows, figure, date)
	}
	return b.String() + "\n"
}

// newestRun returns the newest report that covers a row.
func newestRun(archive []entry, row string) (entry, bool) {
	for _, e := range archive {
		if _, ran := e.rows[row]; ran {
			return e, true
		}
	}
	return entry{}, false
}

// describe gives the colour and the figures of a row. A run with another command says nothing about the row
// as it is now, so it is marked, and a load's flags say how it differed.
func (r result) describe(row *Row, report string, usual load) string {
	text := "green"
	if !r.green {
		text = fmt.Sprintf("[**red**](%s#%s)", report, row.Name)
	}
	if figures := r.figures(row); figures != "" {
		text += ": " + figures
	}

	if r.command == code(row.command(usual)) {
		return text
	}
	if flags, isLoad := strings.CutPrefix(r.command, "`"+loadTest); isLoad {
		return "**not run in this form.** With `" + flags + " it was " + text
	}
	return "**not run in this form.** With another command it was " + text
}

// figures says in words what a row is judged by, and why it is red. A run that lacks a value of the row's
// Figure is described by its own targets.
func (r result) figures(row *Row) string {
	figure := r.fill(row.Figure)
	missed := r.clauses(func(t target) bool { return t.missed })

	switch {
	case missed == "" && !headlineText.MatchString(r.judged): // it judges no speed
		return cmp.Or(figure, r.judged)
	case missed == "":
		return cmp.Or(figure, r.clauses(func(t target) bool { return t.judged }))
	case figure == "":
		return missed
	}
	return figure + ". It failed because " + missed
}
