package sheet

import (
	"cmp"

	"github.com/stemedb/stemedb/api/v1"
)

// Layout spreads the cells of a resolved table over the columns of a file.
type Layout struct {
	Columns []v1.TableColumn
	// Verdicts, Sources and Rules each add a column to every predicate.
	Verdicts, Sources, Rules bool
}

// Names returns the header. A name of ours gets underscores until it differs from every predicate.
func (l *Layout) Names() []string {
	taken := map[string]bool{}
	for _, c := range l.Columns {
		taken[c.Predicate] = true
	}
	free := func(name string) string {
		for taken[name] {
			name += "_"
		}
		return name
	}
	names := []string{free("subject")}
	for _, c := range l.Columns {
		names = append(names, c.Predicate)
		if l.Verdicts {
			names = append(names, free(c.Predicate+".verdict"))
		}
		if l.Sources {
			names = append(names, free(c.Predicate+".sources"))
		}
		if l.Rules {
			names = append(names, free(c.Predicate+".rule"))
		}
	}
	return names
}

// Cells returns a row, in the order of Names.
func (l *Layout) Cells(r *v1.TableRow) []any {
	cells := []any{r.Subject}
	for _, c := range l.Columns {
		cell := r.Cells[c.Predicate]
		cells = append(cells, cell.Value)
		if l.Verdicts {
			cells = append(cells, cmp.Or(cell.Verdict, v1.VerdictNone))
		}
		if l.Sources {
			sources := make([]any, len(cell.Sources))
			for i, name := range cell.Sources {
				sources[i] = name
			}
			cells = append(cells, sources)
		}
		if l.Rules {
			cells = append(cells, cell.Rule.String())
		}
	}
	return cells
}
