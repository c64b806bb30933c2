package table

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
)

// withIDs returns a function that sends lines with a column SOURCE.id for each source that has records
// in matched rows. Several ids of one source are joined, so that the column is always a text.
func (t *Table) withIDs(send func(v1.TableLine) error) (func(v1.TableLine) error, error) {
	prefix := t.req.Filter.Subject
	if t.req.Exact || len(t.req.Entities) > 0 {
		prefix = t.r.Scope
	}
	sources, err := t.r.View.RecordSources(prefix, func(a *assertion.Alias) (bool, error) {
		if !t.r.Inside.HasAlias(a) {
			return false, nil
		}
		return t.isCurrent(a.Name)
	})
	return func(line v1.TableLine) (err error) {
		switch {
		case line.Header != nil:
			err = t.addIDColumns(line.Header, sources)
		case line.Row != nil:
			err = t.addIDs(line.Row)
		}
		if err != nil {
			return err
		}
		return send(line)
	}, err
}

func (t *Table) addIDColumns(header *v1.TableHeader, sources []string) error {
	var columns []v1.TableColumn
	for _, source := range sources {
		name := source + ".id"
		if t.columns[name] != nil {
			return fault.Invalid("ids", fmt.Sprintf("the table has a column %.80q already", name), "name the other predicates with show")
		}
		columns = append(columns, v1.TableColumn{Predicate: name, Type: assertion.TypeText})
	}
	header.Columns = slices.Insert(header.Columns, 0, columns...)
	if header.Schema != nil {
		header.Schema = slices.Insert(header.Schema, 0, columns...)
	}
	return nil
}

// addIDs gives a row a cell for each source of its current records.
func (t *Table) addIDs(row *v1.TableRow) error {
	_, joins, err := t.r.SubjectNames(t.req.About(row.Subject, ""))
	ids := map[string][]string{}
	for _, a := range joins {
		source, id, isRecord := a.Entry.Record()
		if !isRecord {
			continue
		}
		current, unread := t.isCurrent(a.Entry.Name)
		err = cmp.Or(err, unread)
		if current {
			ids[source] = append(ids[source], id)
		}
	}
	for source, own := range ids {
		slices.Sort(own)
		row.Cells[source+".id"] = v1.TableCell{Value: strings.Join(own, "; "), Verdict: v1.VerdictSingleSource}
	}
	return err
}

// isCurrent reports whether a source still has a record. One that is gone keeps its alias, but has no claim that counts.
func (t *Table) isCurrent(record string) (bool, error) {
	return t.r.Exists(assertion.Filter{Subject: record})
}
