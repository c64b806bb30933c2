package console

import (
	"errors"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/console/tableview"
)

type tableView struct {
	tableview.Address
	// DataSetName is empty if all subjects are shown.
	DataSetName string
	DataSets    []dataSetChoices
	imports     []v1.Import
	importSets  []tableview.ImportSet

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
	// Unfilled counts those that are left out because they have no answer on this page.
	Unfilled int
	// Listed says that each subject is listed with its answers, because a grid would be mostly empty.
	Listed bool
	Rows   []tableRow
	// Heading is that of the first column. Predicates counts the Columns and those that are merged into the first.
	Heading    tableColumn
	Predicates int
	// Legend counts the marked cells of this page.
	Legend []share
	Notes  []string
	// Groups is nil unless the rows are counted by a column.
	Groups *tableGroups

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
	Column, URL string
}

// Ticked is what the row's box selects. A name that ends in * would be read as the prefix before that.
func (row tableRow) Ticked() string {
	if strings.HasSuffix(row.Subject, "*") {
		return row.Subject + "*"
	}
	return row.Subject
}

// comparedIn is the parameter with the address of the view whose rows are compared. It stays if none is ticked.
const comparedIn = "from"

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

	err := view.findImportSets(v)
	if err != nil {
		return nil, err
	}

	noneTicked := v.params.Has(comparedIn) && !v.params.Has("entity")
	if from, err := url.Parse(v.Param(comparedIn)); err == nil && noneTicked {
		v.params = from.Query()
	}

	view.Address, err = tableview.Parse(v.params)
	switch {
	case err != nil:
		err = badRequest("%v", err)
	case len(v.params) == 0:
		err = view.open(v, consistency, counted)
	case view.By != "":
		view.respell(v)
		err = view.countGroups(v, consistency)
	default:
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
	if noneTicked {
		view.Notes = append(view.Notes, "tick the rows that you want to compare")
	}

	counts, err := counted()
	if err != nil {
		return nil, err
	}
	view.offer(v, counts)
	return p, view.offerDataSets(v)
}

// open shows the data set that was imported last. It shows all subjects if the store is large, if nothing was
// imported, or if nothing is left of that data set.
func (view *tableView) open(v *visit, consistency client.Consistency, counted func() (*v1.VerdictsResponse, error)) error {
	counts, err := counted()
	if err != nil {
		return err
	}

	if len(view.imports) > 0 && isSmall(counts) {
		latest := *view
		latest.Import = view.imports[0].ID
		if err := latest.read(v, consistency, counted); err != nil {
			return err
		}

		if latest.Total > 0 {
			*view = latest
			return nil
		}
	}
	return view.read(v, consistency, counted)
}

// query asks for the rows of all pages.
func (view *tableView) query() client.TableQuery {
	query := view.Query()
	if !view.Import.IsZero() {
		query.Imports = view.importSet().IDs()
	}
	return query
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
	query := view.query()
	order, err := view.order(counted)
	if err != nil {
		return err
	}
	query.Sort = order
	query.With, query.Limit, query.Consistency = v1.TableWithAnswers, rowsPerPage, consistency
	query.Cursor = strconv.Itoa((view.Page - 1) * rowsPerPage)
	// The rows of the whole table are the entities, which the node keeps counted.
	query.NoTotal = view.OnPage(1) == tableview.Whole
	got, err := v.readTable(query)
	tooWide := errors.Is(err, errTooWide)
	if err != nil && !tooWide {
		return err
	}

	counts, err := counted()
	if err != nil {
		return err
	}

	all, shown := got.columns, got.columns
	if len(view.Show) == 0 {
		if err := v.sortColumns(all, view.orderingImports(), answersByPredicate(counts)); err != nil {
			return err
		}
		if !tooWide {
			shown, view.Listed = fitColumns(all, got.rows)
			view.Unfilled = len(all) - len(shown)
		}
	}

	if len(shown) > tableview.MaxColumns && !view.Listed {
		// The rows are chosen by the first columns of the whole table, so that its pages fit together.
		all, view.Omitted, view.Unfilled = all[:tableview.MaxColumns], len(all)-tableview.MaxColumns, 0
		query.Show, query.NoTotal, shown = predicatesOf(all), false, all
		got, err = v.readTable(query)
		if err != nil {
			return err
		}
	}

	end := got.end
	if end.AtLeast {
		end.Total, view.Uncounted, view.TotalBehind = max(end.Total, counts.Entities), counts.Counting, v.behind("The subjects", counts.Freshness)
	}
	v.readLabels(got.subjects)
	view.layOut(shown, got.rows, v.labels)
	view.showLabelsOnce(order)
	view.paginate(end)

	var inFile []string // none stands for all, whose names might not fit into an address
	if len(all) <= tableview.MaxColumns {
		inFile = predicatesOf(all)
	}
	view.CSV, view.Excel = view.download(v, inFile, "csv"), view.download(v, inFile, "xlsx")
	view.AllColumns = view.download(v, nil, "csv")
	return nil
}

// orderingImports are those whose files give the columns their order.
func (view *tableView) orderingImports() []v1.Import {
	if view.Import.IsZero() {
		return view.imports
	}
	return view.importSet().Imports
}

// tableContent is one page of a table, as the API has sent it.
type tableContent struct {
	columns  []v1.TableColumn
	rows     []*v1.TableRow
	subjects []string
	end      *v1.TableEnd
}

// readTable stops with errTooWide at more answers than the cells of a full page. The columns are known by then.
func (v *visit) readTable(query client.TableQuery) (got tableContent, err error) {
	room := rowsPerPage * tableview.MaxColumns
	got.end, err = v.api.Table(v.ctx, query, func(h *v1.TableHeader) error {
		got.columns = h.Columns
		return nil
	}, func(row *v1.TableRow) error {
		room -= len(row.Cells)
		if room < 0 {
			return errTooWide
		}

		v.noteLabel(row.Subject, row.Label)
		got.rows, got.subjects = append(got.rows, row), append(got.subjects, row.Subject)
		return nil
	})
	return got, err
}

func predicatesOf(columns []v1.TableColumn) (predicates []string) {
	for _, c := range columns {
		predicates = append(predicates, c.Predicate)
	}
	return predicates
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
	column := tableColumn{TableColumn: c, Order: "none", Toggle: view.SortedBy(v1.AscendingBy(c.Predicate))}
	switch order {
	case v1.AscendingBy(c.Predicate):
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
				Column: c.Predicate,
				URL:    view.evidenceOf(row.Subject, c.Predicate, cell.Via),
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

// evidenceOf is the address of the question behind a cell. A cell that passes through a reference leads to its target,
// unless it has several, or the reference itself is in dispute.
func (view *tableView) evidenceOf(subject, predicate string, via *v1.Via) string {
	switch {
	case via == nil:
	case len(via.Targets) > 1 || slices.Contains(v1.WaitingVerdicts(), via.Verdict):
		predicate = via.Reference
	default:
		subject, predicate = via.Targets[0], via.Predicate
	}

	since := ""
	if view.Since {
		since = "true"
	}
	return address("/console/question", "subject", subject, "predicate", predicate, "lens", view.Lens, "since", since)
}

// countsCells matches the API's notes on cells, which it counts in the rows that it has sent. What they quote is the users' text.
var countsCells = regexp.MustCompile(`^[^"]*\bcells?\b`)

func (view *tableView) paginate(end *v1.TableEnd) {
	skipped := (view.Page - 1) * rowsPerPage
	view.Total, view.From, view.To = end.Total, skipped+1, skipped+end.Rows
	view.Pages = max((end.Total+rowsPerPage-1)/rowsPerPage, 1)
	for _, note := range end.Notes {
		if view.Pages > 1 && countsCells.MatchString(note) {
			note = "on this page, " + note
		}
		view.Notes = append(view.Notes, note)
	}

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
	query := view.query()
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
	for i, name := range tableview.Lines(append(names, view.VerdictOn, view.By)) {
		view.Choices = append(view.Choices, columnChoice{name, i < len(view.Show), answers[name]})
	}
	view.Behind = v.behind("The answers of each column", counts.Freshness)
	view.FormFilters = slices.Clone(view.Filters)
	if len(view.Filters) < v1.MaxFindConditions {
		view.FormFilters = append(view.FormFilters, tableview.Filter{})
	}
}

// Narrowed reports whether the view differs from its whole data set.
func (view *tableView) Narrowed() bool { return view.OnPage(1) != view.Unfiltered() }

// AmongAll is the address of the same view without its import.
func (view *tableView) AmongAll() string {
	wider := view.Address
	wider.Import = assertion.Hash{}
	return wider.OnPage(1)
}

// SortColumn is the predicate that the rows are sorted by, if any.
func (view *tableView) SortColumn() string {
	predicate, _ := v1.ParseSort(view.Sort)
	return predicate
}

// SortedByLabel reports whether the address asks for the order of the labels, or for its reverse.
func (view *tableView) SortedByLabel() bool { return view.SortColumn() == tableview.ByLabel }

// Verdicts are those that the form offers.
func (*tableView) Verdicts() []share { return shares(v1.VerdictCounts{}, "") }
