package query

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/lens"
)

// TableRequest asks for a row for each entity that FindRequest selects. Show are the columns, and
// none means every predicate with an answer. A Window without a limit has all rows.
type TableRequest struct {
	FindRequest
	// Exact takes the subject of the filter as a name, not as a prefix.
	Exact bool
	// Sources and Answers ask for those fields of each cell.
	Sources, Answers bool
}

// Table is a request that was found valid. It can be written once, while its Reader is valid.
type Table struct {
	r          Reader
	req        TableRequest
	conditions []*condition
	columns    map[string]*tableColumn
	end        v1.TableEnd
	// tied and truncated count such cells among the rows that were sent.
	tied, truncated int
}

// Table checks a request, so that mistakes are reported before anything is sent.
func (r Reader) Table(req TableRequest) (*Table, error) {
	req.scan = v1.MaxScannedClaims // as for a question that is asked by itself
	t := &Table{r: r, req: req, columns: map[string]*tableColumn{}}
	for _, text := range req.Where {
		c, err := r.parseCondition(text)
		if err != nil {
			return nil, err
		}
		if err := r.assumeUnit(req.Filter, c); err != nil {
			return nil, err
		}
		if t.conditions = append(t.conditions, c); c.note != "" {
			t.end.Notes = append(t.end.Notes, c.note)
		}
	}
	return t, nil
}

// Index is the log index of the state that the table shows.
func (t *Table) Index() uint64 { return t.r.index() }

// Write sends the header, the rows and the end. It may take longer than other reads, so it has a
// context of its own. It holds one row at a time, and the names of all rows only to sort them.
func (t *Table) Write(ctx context.Context, send func(v1.TableLine) error) error {
	reader := t.r
	reader.ctx = ctx
	t.r = reader
	entities, err := t.r.tableEntities(t.req.Ask, t.req.Exact)
	if err != nil {
		return err
	}
	header, err := t.header(entities)
	if err != nil {
		return err
	}
	if err := send(v1.TableLine{Header: header}); err != nil {
		return err
	}
	rows := t.matching(entities)
	if t.req.Sort != "" {
		if rows, err = t.sorted(rows); err != nil {
			return err
		}
	}
	page := t.req.Window
	err = rows(func(name string) error {
		wanted := t.end.Total >= page.Offset && (page.Limit == 0 || t.end.Rows < page.Limit)
		cells, err := t.cells(name, wanted)
		if err != nil || len(cells) == 0 && len(t.conditions) == 0 {
			return err
		}
		if t.end.Total++; !wanted {
			return nil
		}
		t.end.Rows++
		return send(v1.TableLine{Row: &v1.TableRow{Subject: name, Cells: cells}})
	})
	if err != nil {
		return err
	}
	if page.Limit > 0 {
		t.end.NextCursor = page.next(t.end.Total)
	}
	if err := t.addNotes(); err != nil {
		return err
	}
	return send(v1.TableLine{End: &t.end})
}

// header chooses the columns. They do not depend on conditions or pages.
func (t *Table) header(entities entityWalk) (*v1.TableHeader, error) {
	names := union(nil, t.req.Show)
	if len(names) == 0 {
		answered := map[string]bool{}
		err := entities(func(name string) error {
			predicates, err := t.predicatesOf(name)
			for _, predicate := range predicates {
				if err == nil && !answered[predicate] {
					var resolution *lens.Resolution
					if _, resolution, err = t.r.resolveOneOfMany(t.req.about(name, predicate), t.req.Lens); err == nil && resolution.Judgement.Verdict != lens.Unclaimed {
						answered[predicate] = true
					}
				}
			}
			return err
		})
		if err != nil {
			return nil, err
		}
		names = slices.Sorted(maps.Keys(answered))
	}
	header := &v1.TableHeader{Columns: []v1.TableColumn{}, Lens: t.req.Lens.Name(), Index: t.Index()}
	for _, name := range names {
		_, description, err := t.r.predicateNames(name)
		if err != nil {
			return nil, err
		}
		t.columns[name] = newTableColumn(description)
		header.Columns = append(header.Columns, v1.TableColumn{Predicate: name, Unit: t.columns[name].unit})
	}
	return header, nil
}

// predicatesOf returns the predicates that may have an answer for an entity.
func (t *Table) predicatesOf(name string) ([]string, error) {
	if len(t.req.Show) > 0 {
		return union(nil, t.req.Show), nil
	}
	a := t.req.about(name, "")
	stated, complete, err := t.r.statedPredicates(a)
	if err != nil {
		return nil, err
	}
	if !complete {
		return nil, fault.Invalid("show", fmt.Sprintf("%.80q has more than %d predicates", name, maxNames), "name the predicates that you want")
	}
	settled, err := t.r.settledPredicates(a)
	if err != nil {
		return nil, err
	}
	for i, predicate := range stated {
		if t.columns[predicate] == nil { // a column has its main name already
			names, _, err := t.r.predicateNames(predicate)
			if err != nil {
				return nil, err
			}
			stated[i] = names[0]
		}
	}
	return sortedSet(append(stated, settled...)), nil
}

// matching leaves out the entities that fail a condition.
func (t *Table) matching(entities entityWalk) entityWalk {
	return func(visit func(string) error) error {
		return entities(func(name string) error {
			for _, c := range t.conditions {
				q, err := t.r.toTest(t.req.about(name, c.predicate), t.req.Lens)
				if err != nil || !c.metBy(q.held) {
					return err
				}
			}
			return visit(name)
		})
	}
}

// sorted puts entities into the order that Find gives them.
func (t *Table) sorted(entities entityWalk) (entityWalk, error) {
	_, description, err := t.r.predicateNames(t.req.Sort)
	if err != nil {
		return nil, err
	}
	order := newRanking(scalesOf(description), t.req.Descending, math.MaxInt)
	err = entities(func(name string) error {
		q, err := t.r.toTest(t.req.about(name, t.req.Sort), t.req.Lens)
		order.add(name, q.held)
		return err
	})
	t.end.Notes = append(t.end.Notes, order.notes(t.req.Sort)...)
	return func(visit func(string) error) error {
		for _, name := range order.subjects() {
			if err := visit(name); err != nil {
				return err
			}
		}
		return nil
	}, err
}

// cells answers the columns of an entity. For a row that is only counted, it stops at the first answer.
func (t *Table) cells(name string, wanted bool) (map[string]v1.TableCell, error) {
	predicates, err := t.predicatesOf(name)
	if err != nil {
		return nil, err
	}
	cells := make(map[string]v1.TableCell, len(predicates))
	for _, predicate := range predicates {
		column := t.columns[predicate]
		if column == nil {
			continue
		}
		a := t.req.about(name, predicate)
		a.sources = true
		q, resolution, err := t.r.resolveOneOfMany(a, t.req.Lens)
		if err != nil {
			return nil, err
		}
		if resolution.Judgement.Verdict == lens.Unclaimed {
			continue
		}
		if !wanted {
			return map[string]v1.TableCell{predicate: {}}, nil
		}
		if cells[predicate], err = t.cell(a, column, &q, resolution); err != nil {
			return nil, err
		}
	}
	return cells, nil
}

func (t *Table) addNotes() error {
	if t.tied > 0 && !t.req.Answers {
		t.end.Notes = append(t.end.Notes, fmt.Sprintf("tied cells hold the first of their values, and have the verdict tied: %d", t.tied))
	}
	if t.truncated > 0 {
		t.end.Notes = append(t.end.Notes, fmt.Sprintf("cells that rest on only the newest %d of their claims: %d", v1.MaxScannedClaims, t.truncated))
	}
	named := union(nil, t.req.Show)
	for _, c := range t.conditions {
		named = union(named, []string{c.predicate})
	}
	for _, predicate := range union(named, []string{t.req.Sort}) {
		if column := t.columns[predicate]; predicate == "" || column != nil && column.filled {
			continue
		}
		inUse, err := t.r.hasClaims(Ask{Filter: Under(t.r.scope, predicate)})
		if err != nil {
			return err
		}
		if !inUse {
			t.end.Notes = append(t.end.Notes, fmt.Sprintf("no claim with the predicate %.80q was found; check its spelling", predicate))
		}
	}
	return nil
}
