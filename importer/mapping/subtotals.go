package mapping

import (
	"math"
	"slices"

	"github.com/stemedb/stemedb/importer/table"
)

// Subtotals are found by their sums, whatever they are called. They stand below their blocks, or above them:
//
//	Gdansk  120        North   165
//	Torun    45        Gdansk  120
//	North   165        Torun    45
//	Opole    35        South    87
//	Kielce   52        Opole    35
//	South    87        Kielce   52
//
// A chain is a run of such blocks in one column. It begins with the table, or after a line that gives no claims.
// A row can be a sum by chance, so a column follows a few chains at once, with and without each such row.

const (
	// maxChains bounds the chains that a column follows. The oldest is given up.
	maxChains = 8
	// manyBlocks are too many to come about by chance, however long the table is.
	manyBlocks = 5
)

// subtotal is a row that sums up a block. member is a row of that block.
type subtotal struct {
	row, member *table.Row
	sum         float64
}

// chain is a run of blocks, and the open block that may continue it.
type chain struct {
	// above says that the subtotals stand above their blocks.
	above     bool
	subtotals []subtotal
	// exact counts the different sums that are exactly those of several rows, and large those of them from leastSum on.
	// loose counts the blocks of one row, and those whose sum is rounded.
	exact, large, loose int
	// covered counts the numbers in the blocks and their subtotals.
	covered int
	// total adds up the blocks, and section those since the last row that sums up subtotals.
	total, section float64

	// head is the subtotal of the open block if that stands above it.
	head    subtotal
	sum     float64
	addends int
}

// blockSums looks for subtotals in one column.
type blockSums struct {
	chains []chain
	best   chain
	// numbers counts those other than zero, of which the last is in the row previous.
	numbers  int
	previous *table.Row
}

// add takes the next number. afterBreak says that lines without claims stand before it.
func (b *blockSums) add(row *table.Row, n float64, afterBreak bool) {
	if b.numbers <= 1 || afterBreak { // the first number may be the total of the whole table
		b.chains = append(b.chains, chain{}, chain{above: true})
	}

	for i := range len(b.chains) {
		if longer := b.chains[i].add(row, b.previous, n); longer != nil {
			b.chains = append(b.chains, *longer)
			if longer.isBetterThan(&b.best) {
				b.best = *longer
			}
		}
	}

	if surplus := len(b.chains) - maxChains; surplus > 0 {
		b.chains = slices.Delete(b.chains, 0, surplus)
	}
	b.numbers, b.previous = b.numbers+1, row
}

// add puts a number into the open block. If the number can end that block instead, it returns the chain in which it does.
func (c *chain) add(row, previous *table.Row, n float64) (longer *chain) {
	switch {
	case c.above && c.head.row == nil:
		c.head = subtotal{row: row, sum: n}
		return nil
	case c.above:
		c.sum, c.addends = c.sum+n, c.addends+1
		return c.closedBy(subtotal{c.head.row, row, c.head.sum})
	case c.addends > 0:
		longer = c.closedBy(subtotal{row, previous, n})
	case c.exact > 1 && (isNear(n, c.section) || isNear(n, c.total)):
		longer = c.with(subtotal{row, previous, n})
		longer.section = 0
	}

	c.sum, c.addends = c.sum+n, c.addends+1
	return longer
}

// closedBy returns the chain in which a subtotal ends the open block, or nil if it is not that block's sum.
func (c *chain) closedBy(s subtotal) *chain {
	if !isNear(s.sum, c.sum) {
		return nil
	}
	isExact := c.addends > 1 && isEqual(s.sum, c.sum)
	if !isExact && c.loose > c.exact {
		return nil
	}

	// A column that goes 1, 2, 3, 1, 2, 3 has the same sum again and again.
	repeats := slices.ContainsFunc(c.subtotals, func(earlier subtotal) bool { return earlier.sum == s.sum })
	if repeats && c.exact < 2 && math.Abs(s.sum) < leastSum {
		return nil
	}

	longer := c.with(s)
	longer.total, longer.section = c.total+s.sum, c.section+s.sum
	switch {
	case !isExact:
		longer.loose++
	case repeats:
	case math.Abs(s.sum) >= leastSum:
		longer.exact, longer.large = c.exact+1, c.large+1
	default:
		longer.exact++
	}
	return longer
}

// with returns the chain with one more subtotal, and with no open block.
func (c *chain) with(s subtotal) *chain {
	longer := *c
	if len(c.subtotals) < maxSuspects {
		longer.subtotals = append(slices.Clip(c.subtotals), s)
	}
	longer.covered += c.addends + 1
	longer.head, longer.sum, longer.addends = subtotal{}, 0, 0
	return &longer
}

func (c *chain) isBetterThan(other *chain) bool {
	return slices.Compare([]int{c.exact, c.covered, -c.loose}, []int{other.exact, other.covered, -other.loose}) > 0
}

// subtotals returns those of the best chain, if it has two exact sums and is beyond chance. Small numbers add up so easily
// that their chain must be the whole column. Two larger sums need only a third of it.
func (b *blockSums) subtotals() []subtotal {
	c := &b.best
	isWholeColumn := c.exact >= 2 && c.loose == 0 && c.covered >= b.numbers-1
	isLargePart := c.large >= 2 && c.loose <= c.exact && 3*c.covered >= b.numbers
	if isWholeColumn || isLargePart || c.large >= manyBlocks && c.loose < c.exact {
		return c.subtotals
	}
	return nil
}

// addToBlocks shows the numbers of a row to their columns.
func (s *strayRows) addToBlocks(row *MappedRow, numbers []float64) {
	afterBreak := s.hasLines && row.Line > s.part.lastLine+1
	s.part.lastLine = row.Line

	var kept *table.Row
	for i, n := range numbers {
		inList := i > 0 && row.Claims[i-1].field == row.Claims[i].field
		if n == 0 || math.IsNaN(n) || inList {
			continue
		}

		if kept == nil {
			kept = new(row.Row)
		}
		s.part.sumsOf(row.Claims[i].typedBy).blocks.add(kept, n, afterBreak)
	}
}

// takeSubtotals makes suspects of the subtotals of a file. Each gets a label that the rows of its block do not have,
// so that the pattern which leaves it out does not match those.
func (s *strayRows) takeSubtotals() {
	for _, c := range s.plan.columns.inOrder {
		sums := s.part.sums[c]
		if sums == nil {
			continue
		}

		for _, found := range sums.blocks.subtotals() {
			own := slices.IndexFunc(s.labels, func(label field) bool {
				text := found.row.Cell(label.index).Trimmed()
				return text != "" && text != found.member.Cell(label.index).Trimmed()
			})
			if own < 0 || s.plan.fields.keeps(*found.row) {
				continue
			}

			total := s.suspectIn(*found.row, s.labels[own])
			total.looksLike, total.pattern = "a row of totals", table.Exactly(total.label)
			s.found = s.part.addSuspect(s.found, total)
		}
	}
}
