package disputes

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens/measure"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/query/table"
)

// maxGroups bounds the memory of counts by group.
const maxGroups = 100_000

// grouping puts each row of a table into one group, by what its cell in a column shows. A nil grouping has no groups.
type grouping struct {
	// by is the column, and predicate the one that gives it its values.
	by, predicate string
	// typos are the notes on a name that is likely to be misspelt.
	typos []string
	// uncounted says that the table has that column only for the grouping.
	uncounted bool
	// unused says that the predicate has neither claims nor a schema.
	unused bool
	// values tells which spellings are one value, as it does for a condition.
	values *measure.Reader
	groups map[groupKey]*rowGroup
}

type groupKey struct {
	measure.Reading
	empty bool
}

type rowGroup struct {
	value any
	// order breaks ties between groups of one size.
	order    string
	entities int
	tally    verdictTally
}

// newGrouping adds the column of a predicate to a table that lacks it.
func newGrouping(r query.Reader, req *table.TableRequest, by string) (*grouping, error) {
	columns := find.NewColumns(req.Selecting())
	inUse, err := columns.AddChecked(r, "by", by)
	if err != nil {
		return nil, err
	}

	g := &grouping{by: by, unused: !inUse, typos: columns.Typos(), groups: map[groupKey]*rowGroup{}}
	for _, predicate := range columns.Predicates(by) {
		names, description, err := r.PredicateNames(predicate)
		if err != nil {
			return nil, err
		}
		if assertion.ManyValued(names[0], description) {
			return nil, refuseList(fmt.Sprintf("%.80q has many values", predicate))
		}
		g.predicate, g.values = names[0], measure.NewReader(description)
	}

	isHop := columns.Hop(by) != nil
	if !isHop {
		g.by = g.predicate
	}

	req.KeepEmpty = true
	switch {
	case slices.Contains(req.Show, g.by):
	case len(req.Show) > 0:
		g.uncounted, req.Show = true, append(req.Show, g.by)
	case isHop:
		g.uncounted, req.Beside = true, g.by
	}
	return g, nil
}

func refuseList(why string) error {
	return fault.Invalid("by", why+", so a row would count in several groups",
		"group by a predicate with one value, or count each value with a condition")
}

// add counts a row, and returns its group.
func (g *grouping) add(row *v1.TableRow) (*rowGroup, error) {
	if g == nil {
		return nil, nil
	}

	var key groupKey
	shown := row.Cells[g.by].Value
	switch value := shown.(type) {
	case string:
		key.Reading = g.values.Read(assertion.Text(value))
	case float64:
		key.Reading = g.values.Read(assertion.Number(value))
	case bool:
		key.Reading = g.values.Read(assertion.Boolean(value))
	case nil:
		key.empty = true
	default:
		return nil, refuseList(fmt.Sprintf("%.80q of %.80q is a list", g.by, row.Subject))
	}

	if g.groups[key] == nil {
		if len(g.groups) == maxGroups {
			return nil, fault.Invalid("by", fmt.Sprintf("%.80q has more than %d values", g.by, maxGroups), "select fewer rows, or group by another predicate")
		}
		g.groups[key] = &rowGroup{value: shown, order: fmt.Sprintf("%t %v %T", key.empty, shown, shown)}
	}

	group := g.groups[key]
	group.entities++
	return group, nil
}

// notes says if the rows have nothing to be grouped by. A table says that itself of a column that was chosen.
func (g *grouping) notes(r query.Reader, shown []string) []string {
	if g == nil {
		return nil
	}
	if !g.unused || len(shown) > 0 {
		return g.typos
	}
	return append(g.typos, find.UnusedNote(r, g.predicate))
}

// onlyGroupsBy reports whether the cells of a column stay out of the counts.
func (g *grouping) onlyGroupsBy(predicate string) bool {
	return g != nil && g.uncounted && predicate == g.by
}

// page returns some of the groups, the largest first, and the number of all.
func (g *grouping) page(window paging.Window) (page []v1.VerdictGroup, total int) {
	if g == nil {
		return nil, 0
	}

	all := slices.SortedFunc(maps.Values(g.groups), func(a, b *rowGroup) int {
		return cmp.Or(cmp.Compare(b.entities, a.entities), cmp.Compare(a.order, b.order))
	})
	for _, group := range paging.InWindow(window, all) {
		page = append(page, v1.VerdictGroup{Value: group.value, Entities: group.entities, Counts: group.tally.named()})
	}
	return page, len(all)
}
