package console

import (
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/console/tableview"
)

type tableView struct {
	tableview.Address
	// Choices are the predicates that the form offers, and FormFilters its filters, the last one empty.
	Choices     []columnChoice
	FormFilters []tableview.Filter
	Operators   []tableview.Operator
	Lenses      []option
	Behind      *behind
	// Problem says what is wrong with the form. There is no table then.
	Problem *problemView

	Columns []tableColumn
	// Omitted counts the columns for which there is no room.
	Omitted int
	Rows    []tableRow
	// Heading is that of the first column. Predicates counts the Columns and those that are merged into the first.
	Heading    tableColumn
	Predicates int
	// Legend counts the marked cells of this page.
	Legend []share
	Notes  []string

	Total, From, To, Pages int
	// Uncounted says that Total is not known yet, and TotalBehind that it is not current.
	Uncounted               bool
	TotalBehind             *behind
	First, Prev, Next, Last string
	CSV, Excel, AllColumns  string
}

type columnChoice struct {
	Name   string
	Chosen bool
	// Answers is 0 if they were not counted.
	Answers int
}

type tableColumn struct {
	v1.TableColumn
	// Order is the value of aria-sort, and Toggle the address that sorts by the column or reverses that.
	Order, Toggle string
	// Numeric says that most of its cells on this page are numbers.
	Numeric bool
}

type tableRow struct {
	Subject, Label string
	// Cells are nil where there is no answer.
	Cells []*tableCell
	// Merged is its cell in the column of the labels, or nil.
	Merged *tableCell
}

type tableCell struct {
	answer
	URL string
}

var errTooWide = errors.New("the table has more columns than a page")

func tablePage(v *visit) (*page, error) {
	view := &tableView{Operators: tableview.Operators, Lenses: lensOptions}
	p := &page{Template: "table", Title: "Table", Data: view}
	// The counts are read beside the rows, since the page may have to wait for both.
	consistency := v.consistency()
	counted := sync.OnceValues(func() (*v1.VerdictsResponse, error) { return v.counts("", consistency) })
	var counting sync.WaitGroup
	counting.Go(func() { _, _ = counted() }) // the result is taken below
	defer counting.Wait()

	var err error
	if view.Address, err = tableview.Parse(v.params); err != nil {
		err = badRequest("%v", err)
	} else {
		view.respell(v)
		err = view.read(v, consistency, counted)
	}
	if err != nil {
		problem := explain(err)
		if problem.Status != http.StatusBadRequest && problem.Status != http.StatusForbidden {
			return nil, err
		}
		view.Problem, p.Status = &problem, problem.Status
	}
	counts, err := counted()
	if err != nil {
		return nil, err
	}
	view.offer(v, counts)
	return p, nil
}

// respell reads the entities in the spelling in use, so that "metformin" finds Metformin.
func (view *tableView) respell(v *visit) {
	names := make([]*client.Names, len(view.Entities))
	for i, entity := range view.Entities {
		names[i] = &client.Names{Subject: entity}
	}
	view.Notes = v.respell(names...)
	for i, n := range names {
		view.Entities[i] = n.Subject
	}
	view.Entities = tableview.Lines(view.Entities)
}

// read fills in the page's rows. Columns that were not chosen come in the order of the imports.
func (view *tableView) read(v *visit, consistency client.Consistency, counted func() (*v1.VerdictsResponse, error)) error {
	query := view.Query()
	order, err := view.order(counted)
	if err != nil {
		return err
	}
	query.Sort = order
	query.With, query.Limit, query.Consistency = v1.TableWithAnswers, rowsPerPage, consistency
	query.Cursor = strconv.Itoa((view.Page - 1) * rowsPerPage)
	// The rows of the whole table are the entities, which the node keeps counted.
	query.NoTotal = !view.Narrowed()
	var columns []v1.TableColumn
	var rows []*v1.TableRow
	var subjects []string
	ask := func() (*v1.TableEnd, error) {
		return v.api.Table(v.ctx, query, func(h *v1.TableHeader) error {
			columns = h.Columns
			if len(columns) > tableview.MaxColumns {
				return errTooWide
			}
			return nil
		}, func(row *v1.TableRow) error {
			v.noteLabel(row.Subject, row.Label)
			rows = append(rows, row)
			subjects = append(subjects, row.Subject)
			return nil
		})
	}
	end, err := ask()
	if err != nil && !errors.Is(err, errTooWide) {
		return err
	}
	counts, err := counted()
	if err != nil {
		return err
	}
	if len(view.Show) == 0 {
		if err := v.sortColumns(columns, answersByPredicate(counts)); err != nil {
			return err
		}
		for _, c := range first(tableview.MaxColumns, columns) {
			query.Show = append(query.Show, c.Predicate)
		}
	}
	view.Omitted = max(len(columns)-tableview.MaxColumns, 0)
	if view.Omitted > 0 {
		query.NoTotal = false
		if end, err = ask(); err != nil {
			return err
		}
	}
	if end.AtLeast {
		end.Total, view.Uncounted, view.TotalBehind = max(end.Total, counts.Entities), counts.Counting, v.behind("The subjects", counts.Freshness)
	}
	v.readLabels(subjects)
	view.layOut(columns, rows, v.labels)
	view.showLabelsOnce(order)
	view.paginate(end)
	view.CSV, view.Excel = view.download(v, query.Show, "csv"), view.download(v, query.Show, "xlsx")
	view.AllColumns = view.download(v, nil, "csv")
	return nil
}

func answersByPredicate(counts *v1.VerdictsResponse) map[string]int {
	answers := map[string]int{}
	for _, p := range counts.Predicates {
		answers[p.Predicate] = p.Counts.Total
	}
	return answers
}

// sortable makes the heading of a column in a table that has some order.
func (view *tableView) sortable(c v1.TableColumn, order string) tableColumn {
	column := tableColumn{TableColumn: c, Order: "none", Toggle: view.SortedBy(c.Predicate)}
	switch order {
	case c.Predicate:
		column.Order, column.Toggle = "ascending", view.SortedBy("-"+c.Predicate)
	case "-" + c.Predicate:
		column.Order = "descending"
	}
	return column
}

func (view *tableView) layOut(columns []v1.TableColumn, rows []*v1.TableRow, labels map[string]string) {
	view.Predicates = len(columns)
	for _, c := range columns {
		view.Columns = append(view.Columns, view.sortable(c, view.Sort))
	}
	onPage, numbersAhead := map[verdict]int{}, make([]int, len(columns))
	for _, row := range rows {
		cells := make([]*tableCell, len(columns))
		for x, c := range columns {
			cell := row.Cells[c.Predicate]
			if cell.Answer == nil {
				continue
			}
			cells[x] = &tableCell{
				answer: answer{cell.Answer},
				URL:    address("/console/question", "subject", row.Subject, "predicate", c.Predicate, "lens", view.Lens),
			}
			if cells[x].NeedsAttention() {
				onPage[cells[x].Word()]++
			}
			numbersAhead[x]--
			if cells[x].Numeric() {
				numbersAhead[x] += 2
			}
			view.Columns[x].Numeric = numbersAhead[x] > 0
		}
		view.Rows = append(view.Rows, tableRow{Subject: row.Subject, Label: labels[row.Subject], Cells: cells})
	}
	for _, s := range shares(v1.VerdictCounts{}, "") {
		s.Count = onPage[s.Word]
		if s.Count > 0 {
			view.Legend = append(view.Legend, s)
		}
	}
}

func (view *tableView) paginate(end *v1.TableEnd) {
	skipped := (view.Page - 1) * rowsPerPage
	view.Total, view.From, view.To, view.Notes = end.Total, skipped+1, skipped+end.Rows, append(view.Notes, end.Notes...)
	view.Pages = max((end.Total+rowsPerPage-1)/rowsPerPage, 1)
	if view.Page > 1 {
		view.First, view.Prev = view.OnPage(1), view.OnPage(min(view.Page-1, view.Pages))
	}
	if view.Page < view.Pages {
		view.Next = view.OnPage(view.Page + 1)
		if !view.Uncounted {
			view.Last = view.OnPage(view.Pages)
		}
	}
}

// download is the address of all pages of the view as a file. It has the verdicts and the rival
// values too, since a value alone would hide a dispute.
func (view *tableView) download(v *visit, columns []string, format string) string {
	query := view.Query()
	query.Show = columns
	if v.Leaderless {
		query.Consistency = v.consistency()
	}
	params := v.api.TableValues(query)
	params.Set("format", format)
	params.Set("verdicts", "true")
	params.Set("rivals", "true")
	return tableFilePath + "?" + params.Encode()
}

// offer fills in the choices of the form. They include whatever the address names.
func (view *tableView) offer(v *visit, counts *v1.VerdictsResponse) {
	names := slices.Clone(view.Show)
	for _, row := range v.predicateRows(counts) {
		names = append(names, row.Predicate)
	}
	for _, c := range view.Columns {
		names = append(names, c.Predicate)
	}
	for _, f := range view.Filters {
		names = append(names, f.Column)
	}
	answers := answersByPredicate(counts)
	for i, name := range tableview.Lines(append(names, view.VerdictOn)) {
		view.Choices = append(view.Choices, columnChoice{name, i < len(view.Show), answers[name]})
	}
	view.Behind = v.behind("The answers of each column", counts.Freshness)
	view.FormFilters = slices.Clone(view.Filters)
	if len(view.Filters) < v1.MaxFindConditions {
		view.FormFilters = append(view.FormFilters, tableview.Filter{})
	}
}

// Narrowed reports whether the view differs from the whole table.
func (view *tableView) Narrowed() bool { return view.OnPage(1) != tableview.Path }

// SortColumn is the predicate that the rows are sorted by, if any.
func (view *tableView) SortColumn() string { return strings.TrimPrefix(view.Sort, "-") }

// SortedByLabel reports whether the address asks for the order of the labels, or for its reverse.
func (view *tableView) SortedByLabel() bool { return view.SortColumn() == tableview.ByLabel }

// Verdicts are those that the form offers.
func (*tableView) Verdicts() []share { return shares(v1.VerdictCounts{}, "") }
