package mapping

import (
	"context"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/table"
)

// checkLists fails if a row has a list of numbers that may be no set, as the sides of a box or a position are not.
// A repeated number always raises that doubt. Any other list of numbers does so only if nobody has chosen its column.
// A predicate that takes many values has sets.
func (p *Plan) checkLists(ctx context.Context, row *MappedRow) error {
	for claims := row.Claims; len(claims) > 0; {
		first, n := &claims[0], 1
		for n < len(claims) && claims[n].field == first.field {
			n++
		}
		list, column := claims[:n], first.typedBy
		claims = claims[n:]
		if n == 1 || column.ordered != nil {
			continue
		}

		numbers := slices.DeleteFunc(slices.Clone(list), func(u Unsigned) bool { return !u.isNumber() })
		different := map[assertion.ObjectValue]bool{}
		for _, u := range numbers {
			different[u.Claim.Object] = true
		}

		var finding string
		switch {
		case len(different) < len(numbers):
			finding = "repeats a number"
		case len(numbers) == n && p.Mapping().Guessed && column.split == "":
			finding = "has numbers, whose order may matter"
		default:
			continue
		}

		many, err := p.takesMany(ctx, first.Claim.Predicate)
		if err != nil {
			return err
		}
		if !many {
			return doubtList(row, column.Name, finding)
		}
	}
	return nil
}

// isNumber reports whether the claim's cell is a number, even if the mapping stores it as a text.
func (u *Unsigned) isNumber() bool {
	return u.kind == table.Number || !u.quoted && table.IsNumber(table.Cell{Text: u.cell}.Trimmed())
}

func doubtList(row *MappedRow, column, finding string) error {
	way := func(effect, flag string, ordered bool) table.Way {
		return table.Way{Effect: effect, Flag: flag + " " + table.ShellWord(column), Key: fmt.Sprintf("columns: {%s: {ordered: %t}}", table.YAMLWord(column), ordered)}
	}
	return &table.Ambiguity{
		Problem: fmt.Sprintf("%s: the list in the column %s %s", positionOf(row), table.Name(column), finding),
		Ways: []table.Way{
			way("store each list as one value, with its order and repeats", "--ordered", true),
			way("store each list as a set of values", "--unordered", false),
		},
	}
}
