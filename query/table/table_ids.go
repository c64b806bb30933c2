package table

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
)

// withIDs returns a function that sends lines with a column SOURCE.id for each source that has records
// in matched rows. Several ids of one source are joined, so that the column is always a text.
func (t *Table) withIDs(send func(v1.TableLine) error) (func(v1.TableLine) error, error) {
	all, err := t.r.View.AliasPage(nil, math.MaxInt)
	if err != nil {
		return nil, err
	}
	asked := t.req.Filter.Subject
	all = slices.DeleteFunc(all, func(a assertion.Recorded[*assertion.Alias]) bool {
		return !t.req.Exact && len(t.req.Entities) == 0 && !strings.HasPrefix(a.Entry.Name, asked) && !strings.HasPrefix(a.Entry.Canonical, asked)
	})
	sources, err := t.idsIn(all, 1)
	return func(line v1.TableLine) error {
		if line.Header != nil {
			var columns []v1.TableColumn
			for _, source := range slices.Sorted(maps.Keys(sources)) {
				if columns = append(columns, v1.TableColumn{Predicate: source + ".id", Type: assertion.TypeText}); t.columns[source+".id"] != nil {
					return fault.Invalid("ids", fmt.Sprintf("the table has a column %.80q already", source+".id"), "name the other predicates with show")
				}
			}
			line.Header.Columns = slices.Insert(line.Header.Columns, 0, columns...)
			if line.Header.Schema != nil {
				line.Header.Schema = slices.Insert(line.Header.Schema, 0, columns...)
			}
		}
		if line.Row != nil {
			_, joins, err := t.r.Entity(t.req.About(line.Row.Subject, ""))
			ids, unread := t.idsIn(joins, math.MaxInt)
			if err = cmp.Or(err, unread); err != nil {
				return err
			}
			for source, own := range ids {
				slices.Sort(own)
				line.Row.Cells[source+".id"] = v1.TableCell{Value: strings.Join(own, "; "), Verdict: v1.VerdictSingleSource}
			}
		}
		return send(line)
	}, err
}

// idsIn returns, for each source, up to most ids of the records that some aliases put into rows. A record
// that is gone keeps its alias, but has no claim that counts.
func (t *Table) idsIn(aliases []assertion.Recorded[*assertion.Alias], most int) (map[string][]string, error) {
	ids := map[string][]string{}
	for _, a := range aliases {
		source, id, isRecord := a.Entry.Record()
		if !isRecord || len(ids[source]) >= most {
			continue
		}
		if current, err := t.r.Exists(assertion.Filter{Subject: a.Entry.Name}); err != nil {
			return nil, err
		} else if current {
			ids[source] = append(ids[source], id)
		}
	}
	return ids, nil
}
