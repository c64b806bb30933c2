package mapping

import (
	"fmt"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/importer/table"
)

// setLosses counts the lists of a column that lose something, because their values become claims of their own.
type setLosses struct {
	order, repeats           int
	firstOrder, firstRepeats int // lines
}

// noteSets looks at the claims of one row.
func noteSets(claims []Unsigned) {
	for len(claims) > 0 {
		first, n := &claims[0], 1
		for n < len(claims) && claims[n].field == first.field {
			n++
		}
		if n > 1 && first.typedBy.ordered == nil {
			first.typedBy.losses.add(claims[:n])
		}
		claims = claims[n:]
	}
}

func (l *setLosses) add(list []Unsigned) {
	values := map[assertion.ObjectValue]bool{}
	for i := range list {
		values[list[i].Claim.Object] = true
	}
	if len(values) > 1 {
		l.order++
		if l.order == 1 {
			l.firstOrder = list[0].Line
		}
	}
	if len(values) < len(list) {
		l.repeats++
		if l.repeats == 1 {
			l.firstRepeats = list[0].Line
		}
	}
}

// reportSets warns of the columns whose lists lose their order or their repeats.
func (p *Plan) reportSets() (lines []string) {
	var names []string
	for _, c := range p.columns.inOrder {
		l, lost := c.losses, ""
		if l.order > 0 {
			lost = fmt.Sprintf(" and the order of %s (first in line %d)", table.Count(l.order, "list"), l.firstOrder)
		}
		if l.repeats > 0 {
			lost += fmt.Sprintf(" and the repeated values of %s (first in line %d)", table.Count(l.repeats, "list"), l.firstRepeats)
		}
		if lost == "" {
			continue
		}
		names = append(names, c.Name)
		if len(names) <= reportedColumns {
			lines = append(lines, fmt.Sprintf("warning: %s is read as a set, which loses%s", table.Name(c.Name), lost[len(" and"):]))
		}
	}
	if rest := len(names) - reportedColumns; rest > 0 {
		lines = append(lines, "warning: the same holds for "+table.Count(rest, "more predicate"))
	}
	if len(names) > 0 {
		lines = append(lines, fmt.Sprintf(`  to keep each list as one value, write "columns: {%s: {ordered: true}}" in the mapping (false if it is a set), or add --ordered %[1]s`, table.Name(names[0])))
	}
	return lines
}
