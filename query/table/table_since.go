package table

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/query/history"
)

// cellsPerPass bounds the cells that wait for one pass over the log, which tells since when they have held.
const cellsPerPass = 10_000

// withSince returns a function that sends rows with that time in their cells. It holds them back until the table
// ends, or they have cellsPerPass cells.
func (t *Table) withSince(send func(v1.TableLine) error) func(v1.TableLine) error {
	var waiting []v1.TableLine
	cells := 0
	return func(line v1.TableLine) error {
		if line.Header != nil {
			return send(line)
		}

		waiting = append(waiting, line)
		if line.Row != nil {
			cells += max(len(line.Row.Cells), 1)
		}
		if line.Row != nil && cells < cellsPerPass {
			return nil
		}

		if err := t.addSince(waiting); err != nil {
			return err
		}
		for _, ready := range waiting {
			if err := send(ready); err != nil {
				return err
			}
		}
		waiting, cells = nil, 0
		return nil
	}
}

func (t *Table) addSince(lines []v1.TableLine) error {
	type place struct {
		row       *v1.TableRow
		predicate string
	}
	var since history.Since
	dated := map[place]*v1.TableCell{}
	for _, line := range lines {
		if line.Row == nil {
			continue
		}

		for predicate, cell := range line.Row.Cells {
			if cell.HistoryExpired != nil {
				continue
			}

			dated[place{line.Row, predicate}] = &cell
			if err := t.selection.WantSince(t.r, &since, &cell.Held, line.Row.Subject, predicate); err != nil {
				return err
			}
		}
	}

	if err := since.Fill(t.r, t.req.Ask, t.req.Lens); err != nil {
		return err
	}
	for p, cell := range dated {
		if cell.Answer != nil {
			cell.Answer.Held = cell.Held
		}
		p.row.Cells[p.predicate] = *cell
	}
	return nil
}
