package table

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/query/label"
	"github.com/stemedb/stemedb/query/pass"
)

// TableRequest asks for a row for each entity that FindRequest selects. Show are the columns, and
// none means every predicate with an answer. A Window without a limit has all rows.
type TableRequest struct {
	find.FindRequest
	// Exact takes the subject of the filter as a name, not as a prefix.
	Exact bool
	// Entities, if there are any, are the only ones to have a row. Each is a name, or a prefix
	// that ends in *. The subject of the filter then plays no part.
	Entities []string
	// Contains keeps the entities that have a name or a label with all of its words in it, whatever their case and accents.
	Contains string
	// Imports, if there are any, keep the entities on which one of their sources has a current claim.
	Imports []assertion.Hash
	// Verdicts, if there are any, keep the rows with such a cell: on the predicate VerdictOn, or
	// else in any column.
	Verdicts  []string
	VerdictOn string
	// KeepEmpty keeps the entities that have no answer in the columns of Show, also if nothing else selects the rows.
	KeepEmpty bool
	// NoTotal ends an unsorted page without counting the rows after it.
	NoTotal bool
	// Sources, Rivals and Answers ask for those fields of each cell.
	Sources, Rivals, Answers bool
	// ByLabel sorts the rows by their labels, in place of Sort. Those without one come last.
	ByLabel bool
	// Typed gives the table a schema, and cells that keep to it. With Strict, a cell that does not fit
	// is an error instead of a note.
	Typed, Strict bool
	// Beside, unless it is empty, is a hop to make a further column of. It selects no rows.
	Beside string
	// IDs adds the ids that each source has for a row of matched records.
	IDs bool
}

// Selecting returns the request by which conditions and columns are read. With Entities, its prefix is the one that they share.
func (req TableRequest) Selecting() find.FindRequest {
	f := req.FindRequest
	for i, name := range req.Entities {
		name = strings.TrimSuffix(name, "*")
		if i == 0 {
			f.Filter.Subject = name
		}
		for !strings.HasPrefix(name, f.Filter.Subject) {
			f.Filter.Subject = f.Filter.Subject[:len(f.Filter.Subject)-1]
		}
		f.Filter.SubjectPrefix = f.Filter.Subject != ""
	}
	return f
}

// Table is a request that was found valid. It can be written once, while its Reader is valid.
type Table struct {
	r         query.Reader
	maker     *Maker
	req       TableRequest
	selection *find.Selection
	columns   map[string]*tableColumn
	end       v1.TableEnd
	labels    label.AnyRow
	// sources are those of the request's imports.
	sources map[assertion.Hash]bool
	// importedPredicate is one on which those sources have a claim, and so probably one in most of their rows.
	importedPredicate string
	// filled are the columns in which a row that was sent has an answer, and unanswered those in which none can.
	filled, unanswered map[string]bool
	// plain says that every visible claim counts, so that one without a period or a denial is enough
	// for an answer.
	plain bool
	// likely is the column in which the last row was found to have an answer.
	likely atomic.Pointer[string]
	// candidates, unless nil, has every entity with one of the wanted verdicts.
	candidates EntitySet
	// tied, challenged, truncated and expired count such cells among the rows that were sent.
	tied, challenged, truncated, expired int
	// short says that the entities are known to be so few that all of them are tested.
	short bool
	// leftOut counts the entities that have no row only because of the chosen columns.
	leftOut int
	// untested says that a row was to be selected or sorted by a question whose past has expired.
	untested atomic.Bool
	// partlyTested says that one was selected or sorted by a truncated answer.
	partlyTested atomic.Bool
	// ruled counts those whose value is a preferred source's, and outvoted those of them that the evidence is against.
	ruled, outvoted int
	// unlearnt says that the lens truth had no model for one of them.
	unlearnt bool
}

// Table checks a request, so that mistakes are reported before anything is sent.
func (m *Maker) Table(r query.Reader, req TableRequest) (*Table, error) {
	req.Scan = v1.MaxScannedClaims // as for a question that is asked by itself
	req.WithSources, req.Terse, req.Show = true, !req.Answers, query.Union(nil, req.Show)
	retracted, err := r.View.HasRetractedSources()
	if err != nil {
		return nil, err
	}
	table := &Table{r: r, maker: m, req: req, columns: map[string]*tableColumn{}, filled: map[string]bool{}, unanswered: map[string]bool{}}
	table.sources, err = sourcesOf(r, req.Imports)
	if err != nil {
		return nil, err
	}

	table.plain = !retracted && r.KnownAt == nil && !query.Narrowed(req.Filter) && req.Lens.Name() == query.DefaultLens
	table.selection, err = find.Select(r, req.Selecting())
	if err != nil {
		return nil, err
	}
	if err := cmp.Or(table.selection.Add(r, "verdict_on", req.VerdictOn), table.selection.Add(r, "by", req.Beside)); err != nil {
		return nil, err
	}
	return table, nil
}

// AwaitNeeds makes an embedded node build what Write will need, while the client can still be shown the progress.
func (t *Table) AwaitNeeds() error {
	if len(t.req.Entities) > 0 && demand.Gates(t.r.Ctx, demand.Search) { // for names that are like an unknown one
		notes := t.end.Notes
		if _, err := t.entities(); err != nil {
			return err
		}
		t.end.Notes = notes
	}
	return t.r.NeedTruthFor(t.req.Lens, t.predicatesBehind(t.req.Show))
}

// Write sends the header, the rows and the end. It may take longer than other reads, so it has a
// context of its own. It holds a few batches of rows, and the names of all rows only to sort them.
func (t *Table) Write(ctx context.Context, send func(v1.TableLine) error) error {
	reader := t.r
	reader.Ctx = ctx
	t.r = reader
	chosen, err := t.entities()
	if err == nil && t.req.IDs {
		send, err = t.withIDs(send)
	}
	if err != nil {
		return err
	}

	if t.req.Since {
		send = t.withSince(send)
	}

	list, err := t.imported(chosen)
	if err != nil {
		return err
	}

	list = t.containing(list)
	header, sample, err := t.header(list(""))
	if err != nil {
		return err
	}
	// The header waits for the first row, because a table without rows must state more of its types.
	begin := sync.OnceValue(func() error { return send(v1.TableLine{Header: t.withSchema(header)}) })
	if t.candidates, err = t.withVerdicts(); err != nil {
		return err
	}
	page, sorted := t.req.Window, t.req.Sort != "" || t.req.ByLabel
	entities, last := t.worthTesting(list, chosen), ""
	selects := len(t.req.Where) > 0 || len(t.req.Verdicts) > 0 || sorted || page != paging.Window{}
	resolve := t.untestedRow
	if selects {
		entities, resolve = t.page(entities), t.row
	}
	err = pass.InOrderAhead(t.r, entities, len(t.columns), t.shown(), resolve, func(name string, row tableRow) error {
		if !selects && !row.match.matches {
			t.record(name, row.match)
			return nil
		}
		if err := begin(); err != nil {
			return err
		}
		if err := t.countMisfits(name, row.cells); err != nil {
			return err
		}
		for predicate, cell := range row.cells {
			t.filled[predicate] = true
			if cell.HistoryExpired != nil {
				t.expired++
			}
			if cell.Rule != nil && cell.Rule.Prefer != "" {
				t.ruled++
				if cell.Rule.Outvoted {
					t.outvoted++
				}
			}
		}
		t.end.Rows, t.tied, t.challenged, t.truncated = t.end.Rows+1, t.tied+row.tied, t.challenged+row.challenged, t.truncated+row.truncated
		t.unlearnt = t.unlearnt || row.unlearnt
		last = name
		return send(v1.TableLine{Row: &v1.TableRow{Subject: name, Label: row.label, Cells: row.cells}})
	})
	if err == nil && t.end.Rows == 0 {
		if err = t.inferTypes(header, sample); err == nil {
			err = begin()
		}
	}
	if err != nil {
		return err
	}
	if !selects {
		t.end.Total = t.end.Rows
	}
	if page.Limit > 0 {
		t.end.NextCursor = page.Next(t.end.Total)
	}
	if t.end.NextCursor != "" && !sorted {
		t.end.NextAfter = last
	}
	if err := t.addNotes(); err != nil {
		return err
	}
	return send(v1.TableLine{End: &t.end})
}

// page returns a walk over the entities on the page, in the order that Find gives them. The walk
// also counts those on all pages.
func (t *Table) page(entities pass.Walk) pass.Walk {
	return func(visit func(string) error) error {
		end := math.MaxInt
		if t.req.Window.Limit > 0 {
			end = t.req.Window.Offset + t.req.Window.Limit
		}
		if t.req.ByLabel {
			return t.sortedByLabel(entities, end, visit)
		}
		if t.req.Sort != "" {
			return t.sorted(entities, end, visit)
		}
		err := pass.InOrderAhead(t.r, entities, 1, t.tested(), t.match, func(name string, m tableMatch) error {
			t.record(name, m)
			if !m.matches {
				return nil
			}
			t.end.Total++
			if t.end.Total > t.req.Window.Offset && t.end.Total <= end {
				return visit(name)
			}
			t.end.AtLeast = t.req.NoTotal && t.end.Total > end
			if t.end.AtLeast {
				return errPageFull
			}
			return nil
		})
		if errors.Is(err, errPageFull) {
			return nil
		}
		return err
	}
}

// errPageFull ends the walk of a page whose total is not wanted.
var errPageFull = errors.New("the page is full")

// sorted visits the matches from the page's offset up to end.
func (t *Table) sorted(entities pass.Walk, end int, visit func(string) error) error {
	order, err := t.selection.NewRanking(t.r, end)
	if err != nil {
		return err
	}
	err = pass.InOrderAhead(t.r, entities, 1, t.tested(), t.match, func(name string, m tableMatch) error {
		t.record(name, m)
		if m.matches {
			order.Add(name, m.sortedBy)
		}
		return nil
	})
	t.end.Total, t.end.Notes = order.Total, append(t.end.Notes, order.Notes(t.req.Sort)...)
	names := order.Subjects()
	for i := t.req.Window.Offset; i < len(names) && err == nil; i++ {
		err = visit(names[i])
	}
	return err
}

// hasAnswer reports whether an entity has an answer in a column. Neighbours tend to have the same
// predicates, so the last one that had an answer mostly saves listing them.
func (t *Table) hasAnswer(r query.Reader, name string) (bool, error) {
	if likely := t.likely.Load(); likely != nil && t.plain && !assertion.IsAgentName(name, assertion.AgentNamePredicate) {
		if ok, err := t.plainlyAnswered(r, name, *likely); ok || err != nil {
			return ok, err
		}
	}
	predicates, err := t.columnsOf(r, name)
	for i := 0; i < len(predicates) && err == nil; i++ {
		var ok bool
		ok, err = t.isAnswered(r, name, predicates[i])
		if ok {
			t.likely.Store(&predicates[i])
			return true, err
		}
	}
	return false, err
}

// hasVerdict reports whether an entity has a cell with one of the wanted verdicts.
func (t *Table) hasVerdict(r query.Reader, name string) (_ bool, err error) {
	var predicates []string
	if t.req.VerdictOn == "" {
		predicates, err = t.columnsOf(r, name)
	} else {
		predicates, err = pass.WithoutAgentName(r, t.req.Filter.Subject, name, []string{t.req.VerdictOn})
	}
	if err == nil {
		err = pass.ReadAhead(r, t.req.About(name, ""), t.onRow(predicates))
	}
	for i := 0; i < len(predicates) && err == nil; i++ {
		if t.selection.Hop(predicates[i]) != nil {
			if selected, err := t.hopHasVerdict(r, name, predicates[i]); selected || err != nil {
				return selected, err
			}
			continue
		}

		var resolution *lens.Resolution
		var q query.QuestionInput
		q, resolution, err = r.ResolveValues(t.req.About(name, predicates[i]), t.req.Lens)
		if q.Expired != nil {
			t.untested.Store(true)
		} else if q.Truncated {
			t.partlyTested.Store(true)
		}
		if err == nil && t.selectsVerdict(resolution.Judgement.Verdict, resolution.Judgement.Waits()) {
			return true, nil
		}
	}
	return false, err
}

func (t *Table) selectsVerdict(verdict lens.AnswerVerdict, waits bool) bool {
	return slices.Contains(t.req.Verdicts, string(verdict)) || waits && slices.Contains(t.req.Verdicts, v1.VerdictOpen)
}

// columnsOf returns the columns that may have an answer for an entity.
func (t *Table) columnsOf(r query.Reader, name string) ([]string, error) {
	predicates, err := t.predicatesOf(r, name)
	return slices.DeleteFunc(slices.Clone(predicates), func(p string) bool { return t.columns[p] == nil }), err
}

// tableRow has the cells of an entity, and counts those that a note mentions.
type tableRow struct {
	label                       string
	cells                       map[string]v1.TableCell
	tied, challenged, truncated int
	unlearnt                    bool
	// match is set only by untestedRow.
	match tableMatch
}

// everyPredicate stands for all that an entity has, in what is read ahead.
var everyPredicate = []string{""}

// shown is what a row reads.
func (t *Table) shown() pass.ReadAheadPlan {
	if len(t.req.Show) > 0 {
		return pass.ReadAheadPlan{Ask: t.req.Ask, Predicates: t.onRow(t.req.Show)}
	}
	return pass.ReadAheadPlan{Ask: t.req.Ask, Predicates: everyPredicate}
}

// row answers the columns of an entity.
func (t *Table) row(r query.Reader, name string) (row tableRow, err error) {
	if err := pass.ReadAhead(r, t.req.About(name, ""), t.shown().Predicates); err != nil { // in case the batch was too large
		return row, err
	}
	predicates, err := t.columnsOf(r, name)
	if err != nil {
		return row, err
	}
	resolve := r.ResolveValues
	if t.req.Sources || t.req.Answers {
		resolve = r.ResolveOneOfMany
	}

	row.cells = make(map[string]v1.TableCell, len(predicates))
	if t.req.Beside != "" {
		predicates = append(predicates, t.req.Beside)
	}
	for _, predicate := range predicates {
		if hop := t.selection.Hop(predicate); hop != nil {
			if err := t.addHopCell(r, name, hop, &row); err != nil {
				return row, err
			}
			continue
		}

		a := t.req.About(name, predicate)
		q, resolution, err := resolve(a, t.req.Lens)
		if err == nil && hasCell(&q, resolution) {
			row.cells[predicate], err = t.cell(r, t.columns[predicate], a, &q, resolution, &row)
		}
		if err != nil {
			return row, err
		}
	}
	if t.req.Answers {
		row.label, err = label.Of(r, name)
	}
	return row, err
}

// untestedRow is row for a table without conditions, order or pages, in which the cells tell who has a row.
func (t *Table) untestedRow(r query.Reader, name string) (tableRow, error) {
	row, err := t.row(r, name)
	row.match.matches = len(row.cells) > 0
	if row.match.matches || err != nil {
		return row, err
	}

	row.match.matches, row.match.leftOut, err = t.withoutCells(r, name)
	return row, err
}

// namedPredicates returns those that the request names, each once. One of them may be empty.
func (t *Table) namedPredicates() []string {
	named := query.Union(nil, t.req.Show)
	for _, c := range t.selection.Conditions {
		named = query.Union(named, []string{c.Predicate})
	}
	return t.predicatesBehind(append(named, t.req.Sort, t.req.VerdictOn))
}

// rulesNote says how many cells standing rules decide, and in how many of them they overrule the other sources.
func rulesNote(ruled, outvoted int) string {
	note := fmt.Sprintf("standing rules decide %d cells", ruled)
	if ruled == 1 {
		note = "a standing rule decides 1 cell"
	}
	if outvoted > 0 {
		note += fmt.Sprintf("; the preferred source is outvoted in %d", outvoted)
	}
	return note
}

// cellsNote says something of a number of cells.
func cellsNote(n int, ofOne, ofSeveral string) string {
	if n == 1 {
		return "1 cell " + ofOne
	}
	return fmt.Sprintf("%d cells %s", n, ofSeveral)
}

func (t *Table) addNotes() error {
	t.noteMisfits()
	t.end.Notes = append(t.end.Notes, t.selection.Notes()...)
	if t.unlearnt {
		t.end.Notes = append(t.end.Notes, "no reliability has been learnt yet, so the truth lens answers like consensus")
	}
	if t.tied > 0 && !t.req.Answers {
		t.end.Notes = append(t.end.Notes, cellsNote(t.tied, "is tied, and holds the first of its values", "are tied, and hold the first of their values"))
	}
	if t.ruled > 0 {
		t.end.Notes = append(t.end.Notes, rulesNote(t.ruled, t.outvoted))
	}
	if t.challenged > 0 {
		t.end.Notes = append(t.end.Notes, cellsNote(t.challenged, "is challenged, so its decision needs another look", "are challenged, so their decisions need another look"))
	}

	newest := fmt.Sprintf(" on only the newest %d claims", v1.MaxScannedClaims)
	if t.partlyTested.Load() {
		t.end.Notes = append(t.end.Notes, "rows may be missing or out of order, because an answer that selects or sorts them rests"+newest)
	}
	if t.truncated > 0 {
		t.end.Notes = append(t.end.Notes, cellsNote(t.truncated, "rests"+newest, "rest"+newest))
	}
	if t.expired > 0 {
		t.end.Notes = append(t.end.Notes, cellsNote(t.expired, "is empty "+query.WhyExpired, "are empty because their history at that time has expired"))
	}
	if t.untested.Load() {
		t.end.Expired = true
		t.end.Notes = append(t.end.Notes, "rows may be missing or out of order, because the history of a question that selects or sorts them has expired")
	}
	for _, predicate := range t.namedPredicates() {
		if predicate == "" || t.filled[predicate] {
			continue
		}
		inUse, err := t.r.HasClaims(query.Ask{Filter: query.Under(t.r.Scope, predicate)})
		if err != nil {
			return err
		}
		if !inUse {
			t.end.Notes = append(t.end.Notes, find.UnusedNote(t.r, predicate))
		}
	}
	if t.leftOut > 0 {
		t.end.Notes = append(t.end.Notes, leftOutNote(t.leftOut))
	}
	return nil
}
