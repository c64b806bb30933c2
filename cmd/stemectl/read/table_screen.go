package read

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/presentation"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/sheet"
)

const (
	// screenRows is how many rows a terminal gets without --limit.
	screenRows = 50
	// pageRows is how many rows are held in memory and aligned together. The headings are repeated for the next ones.
	pageRows = 500
	// leastCellWidth is as far as a column is narrowed to make room for others.
	leastCellWidth = 20
	// namedColumns is how many of the columns that are left out are named.
	namedColumns = 8
)

// screenTable prints the resolved table for a person.
type screenTable struct {
	screen *shell.Screen
	layout sheet.Layout
	// keepsColumns says that the user has chosen the columns, so that none is left out.
	keepsColumns bool
	// addLabels fills in those of the rows that have ids of their own.
	addLabels func([]*v1.TableRow)

	// predicates are the columns after the first. Once the first page is printed, leftOut has those that did not fit.
	predicates, leftOut []string
	// labelPredicate, if set, is the predicate whose answers are the labels. It is the first column.
	labelPredicate string
	page           []*v1.TableRow
	printed        int
	// marked counts the marks that were printed, by verdict, and hidden those in the columns that are left out.
	marked, hidden map[string]int
}

// showTable prints the first rows of the resolved table, and says what is left out.
func showTable(a *shell.App, cmd *cobra.Command, c *client.Client, q client.TableQuery, layout sheet.Layout) error {
	t := &screenTable{screen: a.Screen(cmd), layout: layout, keepsColumns: a.Verbose || len(q.Show) > 0, marked: map[string]int{}, hidden: map[string]int{}}
	t.addLabels = func(rows []*v1.TableRow) {
		labelIDs(a, cmd, c, rows, func(row **v1.TableRow) (string, *string) { return (*row).Subject, &(*row).Label })
	}
	q.With = v1.TableWithAnswers
	q.Limit = cmp.Or(q.Limit, screenRows)
	end, err := c.Table(cmd.Context(), q, func(header *v1.TableHeader) error {
		for _, column := range header.Columns {
			t.predicates = append(t.predicates, column.Predicate)
		}
		return nil
	}, t.add)
	if err != nil {
		return err
	}
	t.printPage()
	t.printLegend(end, q)
	t.printOmissions(end, q)
	PrintNotes(t.screen, tableNotes(end, q))
	return t.screen.Flush()
}

func (t *screenTable) add(row *v1.TableRow) error {
	t.page = append(t.page, row)
	if len(t.page) < pageRows {
		return nil
	}
	t.printPage()
	return t.screen.Flush()
}

// screenColumn has the cells of a page. A mark is kept apart from its text, so that it is never cut off.
type screenColumn struct {
	heading      string
	texts, marks []string
	// whole says that the cells are names, which are not shortened.
	whole bool
}

// widths returns the width that the column needs, and how far it may be narrowed.
func (c *screenColumn) widths() (needed, least int) {
	needed = shell.Width(c.heading)
	least = max(needed, leastCellWidth)
	for i, text := range c.texts {
		needed = max(needed, shell.Width(text+c.marks[i]))
	}
	if c.whole {
		return needed, needed
	}
	return needed, min(needed, least)
}

func widthsOf(columns []screenColumn) (needed, least []int) {
	for i := range columns {
		n, l := columns[i].widths()
		needed, least = append(needed, n), append(least, l)
	}
	return needed, least
}

func (t *screenTable) printPage() {
	if len(t.page) == 0 {
		return
	}
	t.addLabels(t.page)
	if t.printed == 0 {
		t.chooseColumns()
	} else {
		shell.Row(t.screen)
	}
	columns := t.firstColumns()
	for _, predicate := range t.predicates {
		columns = append(columns, t.columnsOf(predicate)...)
	}
	widths, least := widthsOf(columns)
	if !t.screen.Verbose {
		widths = shell.Fit(widths, least, t.screen.Width)
	}
	cells := make([]any, len(columns))
	for i, column := range columns {
		cells[i] = column.heading
	}
	shell.Row(t.screen, cells...)
	for at, row := range t.page {
		for i, column := range columns {
			mark := column.marks[at]
			cells[i] = shell.Cut(column.texts[at], widths[i]-len(mark)) + mark
		}
		shell.Row(t.screen, cells...)
		t.countMarks(row)
	}
	t.printed += len(t.page)
	t.page = nil
}

// chooseColumns finds the column with the labels, and leaves out the last ones if the terminal is too narrow.
func (t *screenTable) chooseColumns() {
	at := slices.IndexFunc(t.predicates, t.givesLabels)
	if at >= 0 {
		t.labelPredicate = t.predicates[at]
		t.predicates = slices.Delete(t.predicates, at, at+1)
	}
	if t.keepsColumns {
		return
	}
	_, widths := widthsOf(t.firstColumns())
	for i, predicate := range t.predicates {
		_, more := widthsOf(t.columnsOf(predicate))
		widths = append(widths, more...)
		if i > 0 && shell.TableWidth(widths) > t.screen.Width {
			t.predicates, t.leftOut = t.predicates[:i], t.predicates[i:]
			return
		}
	}
}

// givesLabels reports whether the labels of the page are the values of a predicate. Beside ids, which are
// always shown, some rows may have none.
func (t *screenTable) givesLabels(predicate string) bool {
	hasIDs := slices.ContainsFunc(t.page, isLabelledID)
	for _, row := range t.page {
		if hasIDs && row.Label == "" {
			continue
		}
		values := orEmpty(row.Cells[predicate].Answer).Shown
		if row.Label == "" || !slices.ContainsFunc(values, func(v v1.AnswerValue) bool { return v.Text == row.Label }) {
			return false
		}
	}
	return true
}

// firstColumns say what each row is about. The keys of labelled rows are a detail, but ids are not.
func (t *screenTable) firstColumns() []screenColumn {
	if slices.ContainsFunc(t.page, isLabelledID) {
		return t.idsAndLabels()
	}
	names := t.column("SUBJECT", func(row *v1.TableRow) string { return cmp.Or(row.Label, row.Subject) })
	labelled := slices.ContainsFunc(t.page, func(row *v1.TableRow) bool { return row.Label != "" })
	names.whole = !labelled
	columns := []screenColumn{names}
	if t.labelPredicate != "" {
		columns = t.columnsOf(t.labelPredicate)
		for i, row := range t.page {
			if row.Cells[t.labelPredicate].Verdict == "" {
				columns[0].texts[i] = names.texts[i]
			}
		}
	}
	if labelled && t.screen.Verbose {
		keys := t.column("KEY", func(row *v1.TableRow) string { return row.Subject })
		columns = slices.Insert(columns, 1, keys)
	}
	return columns
}

func isLabelledID(row *v1.TableRow) bool { return row.Label != "" && !assertion.IsRowKey(row.Subject) }

// idsAndLabels are the first columns of a table that was imported without matching.
func (t *screenTable) idsAndLabels() []screenColumn {
	ids := t.column("SUBJECT", func(row *v1.TableRow) string { return row.Subject })
	ids.whole = true
	if t.labelPredicate == "" {
		return []screenColumn{ids, t.column("LABEL", func(row *v1.TableRow) string { return row.Label })}
	}
	return append([]screenColumn{ids}, t.columnsOf(t.labelPredicate)...)
}

// columnsOf returns the column of a predicate, and those that the flags add to it.
func (t *screenTable) columnsOf(predicate string) []screenColumn {
	var columns []screenColumn
	add := func(suffix string, text func(v1.TableCell) string) {
		columns = append(columns, t.column(predicate+suffix, func(row *v1.TableRow) string { return text(row.Cells[predicate]) }))
	}
	add("", cellText)
	for i, row := range t.page {
		if cell := row.Cells[predicate]; presentation.Waits(cell.Verdict, cell.Rule) {
			columns[0].marks[i] = " " + presentation.Mark(cell.Verdict)
		}
	}
	if t.layout.Verdicts {
		add(".verdict", func(cell v1.TableCell) string { return cell.Verdict })
	}
	if t.layout.Sources {
		add(".sources", sourcesText)
	}
	if t.layout.Rules {
		add(".rule", func(cell v1.TableCell) string { return cell.Rule.String() })
	}
	if t.layout.Since {
		add(".since", func(cell v1.TableCell) string { return cell.SinceText(shell.Day) })
	}
	if t.layout.Since && slices.ContainsFunc(t.page, func(row *v1.TableRow) bool { return row.Cells[predicate].ValidUntil != 0 }) {
		add(".valid_until", func(cell v1.TableCell) string {
			if cell.ValidUntil == 0 {
				return ""
			}
			return shell.Day(cell.ValidUntil)
		})
	}
	return columns
}

func (t *screenTable) column(heading string, text func(*v1.TableRow) string) screenColumn {
	c := screenColumn{heading: heading, marks: make([]string, len(t.page))}
	for _, row := range t.page {
		c.texts = append(c.texts, text(row))
	}
	return c
}

func cellText(cell v1.TableCell) string {
	switch {
	case cell.Answer != nil:
		return answerText(cell.Answer, 4*shell.CellWidth)
	case cell.Value != nil: // the id of a record
		return fmt.Sprint(cell.Value)
	}
	return ""
}

func sourcesText(cell v1.TableCell) string {
	var names []string
	for _, value := range orEmpty(cell.Answer).Shown {
		for _, source := range value.Sources {
			name := source.Name + citedText(source.Cited)
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return strings.Join(names, "; ")
}

func (t *screenTable) countMarks(row *v1.TableRow) {
	for predicate, cell := range row.Cells {
		switch {
		case !presentation.Waits(cell.Verdict, cell.Rule):
		case slices.Contains(t.leftOut, predicate):
			t.hidden[cell.Verdict]++
		default:
			t.marked[cell.Verdict]++
		}
	}
}

func (t *screenTable) printLegend(end *v1.TableEnd, q client.TableQuery) {
	var legend, verdicts []string
	hidden := 0
	for _, verdict := range v1.WaitingVerdicts() {
		if n := t.marked[verdict]; n > 0 {
			legend = append(legend, fmt.Sprintf("%s %s (%s)", presentation.Mark(verdict), verdict, table.Count(n, "cell")))
		}
		if t.marked[verdict]+t.hidden[verdict] > 0 {
			verdicts = append(verdicts, verdict)
		}
		hidden += t.hidden[verdict]
	}
	if hidden > 0 {
		legend = append(legend, table.Count(hidden, "open dispute")+" in other columns")
	}
	if len(legend) == 0 {
		return
	}

	filters, same := disputeFilters(q)
	review := "To review"
	if !same || end.Rows < end.Total {
		review = "To review all such answers, also outside this view"
	}
	shell.Row(t.screen)
	shell.Say(t.screen, "%s. %s: %s", strings.Join(legend, ", "), review, shell.Command(t.screen, shell.DisputesWith(verdicts...)+filters))
}

// disputeFilters returns the flags that narrow the dispute list like a table, and whether they express all of its query.
func disputeFilters(q client.TableQuery) (flags string, same bool) {
	if prefix := strings.TrimSuffix(q.Subject, "*"); prefix != "" {
		flags += " --subject " + shell.Argument(prefix+"*")
	}
	if len(q.Show) == 1 {
		flags += " --predicate " + shell.Argument(q.Show[0])
	}

	expressed := client.Query{Subject: q.Subject, Limit: q.Limit, Since: q.Since, Consistency: q.Consistency}
	return flags, len(q.Show) <= 1 && len(q.Where) == 0 && q.Contains == "" && reflect.DeepEqual(q.Query, expressed)
}

func (t *screenTable) printOmissions(end *v1.TableEnd, q client.TableQuery) {
	w := t.screen
	switch {
	case end.Rows == 0 && q.Subject+q.Contains == "" && len(q.Where) == 0:
		shell.Say(w, "The table has no rows.")
	case end.Rows == 0:
		shell.Say(w, "No row matches.")
	case end.Rows < end.Total:
		shell.Say(w, "Showing %d of %d rows. Raise --limit for more, or write them all to a file with -o table.csv.", end.Rows, end.Total)
	}
	if w.Verbose {
		shell.More(w, end.NextCursor)
	}
	if len(t.leftOut) == 0 {
		return
	}
	names := table.List(t.leftOut[:min(len(t.leftOut), namedColumns)])
	if len(t.leftOut) > namedColumns {
		names += ", …"
	}
	shell.Say(w, "There is no room for %s: %s.", table.Count(len(t.leftOut), "more column"), names)
	shell.Say(w, "Choose columns with --show PREDICATE, or add --verbose to see them all.")
}
