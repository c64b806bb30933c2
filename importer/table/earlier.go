package table

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
)

// This file holds a column against the last edition of its source. The cluster has values and not
// their spellings, so some cells of each doubtful kind are compared with the values in their places.

// Lookup returns the values that the last edition has in the place of one cell, newest first.
type Lookup func(context.Context) ([]Value, error)

const (
	// maxSamples bounds the cells of one kind that are looked up.
	maxSamples = 16
	// enoughVotes is how many of them must have something to say.
	enoughVotes = 3
	// Two numbers within sameFactor of each other are equal apart from rounding, and within nearFactor of a similar size.
	sameFactor = 1 + 1e-12
	nearFactor = 10
)

// specimen is a cell that can be looked up.
type specimen struct {
	Cell
	line   int
	lookup Lookup // nil once it has been called
	stored []Value
}

// samples are spread evenly over the cells of one kind, and begin with the first.
type samples struct {
	kept           []*specimen
	seen, halvings int
}

// doubts are the cells whose reading depends on the rest of their column.
type doubts struct {
	// plain are booleans and numbers that are written as they would be printed. respelled are the other numbers.
	plain, respelled samples
	// ambiguous numbers have another value with each decimal mark, and the others fit only one mark.
	ambiguous, pointOnly, commaOnly samples
	amounts                         samples // texts with an ambiguous number
	marks                           samples // that usually mean missing
}

func (d *doubts) only(mark string) *samples {
	if mark == "," {
		return &d.commaOnly
	}
	return &d.pointOnly
}

func otherMark(mark string) string {
	if mark == "," {
		return "."
	}
	return ","
}

// sample offers a cell to the samples of its kinds, of which some may be nil.
func (c *Column) sample(row Row, cell Cell, kinds ...*samples) {
	var taken *specimen
	for _, kind := range kinds {
		if kind == nil || c.Earlier == nil {
			continue
		}
		kind.seen++
		if (kind.seen-1)%(1<<kind.halvings) != 0 {
			continue
		}
		if len(kind.kept) == maxSamples {
			for i := range maxSamples / 2 {
				kind.kept[i] = kind.kept[2*i]
			}
			kind.kept, kind.halvings = kind.kept[:maxSamples/2], kind.halvings+1
		}
		if taken == nil {
			taken = &specimen{Cell: Cell{Text: strings.Clone(cell.Trimmed()), Kind: cell.Kind}, line: row.Line, lookup: c.Earlier(row)}
		}
		kind.kept = append(kind.kept, taken)
	}
}

// recall looks samples up. After an error it finds nothing.
type recall struct {
	ctx context.Context
	err error
}

func (r *recall) stored(s *specimen) []Value {
	if s.lookup != nil && r.err == nil {
		s.stored, r.err = s.lookup(r.ctx)
		s.lookup = nil
	}
	return s.stored
}

// poll counts what samples say about their stored values; "" is no vote. It ends early if the
// first vote is the expected one, as it is for most columns of most editions.
func (r *recall) poll(cells []*specimen, expected string, vote func(*specimen, Value) string) map[string]int {
	votes, cast := map[string]int{}, 0
	for _, s := range cells {
		for _, stored := range r.stored(s) {
			if choice := vote(s, stored); choice != "" {
				votes[choice]++
				cast++
				break
			}
		}
		if cast == enoughVotes || cast == 1 && votes[expected] == 1 {
			break
		}
	}
	return votes
}

// markWithin returns the decimal mark with which a cell is within a factor of a stored number, or "".
func (s *specimen) markWithin(factor float64, stored Value) string {
	for _, mark := range []string{".", ","} {
		if n, ok := parseNumber(s.Text, mark); ok && stored.Type == Number {
			if withinFactor(factor, n.value, stored.Number) {
				return mark
			}
		}
	}
	return ""
}

func withinFactor(factor, a, b float64) bool { return a == b || a/b >= 1/factor && a/b <= factor }

// sameMark is the mark that gives the stored number, apart from the rounding of a scale.
func sameMark(s *specimen, stored Value) string { return s.markWithin(sameFactor, stored) }

// nearMark is the mark that comes near a stored number which needed a mark too. The other reading of an
// ambiguous cell is then at least a hundred times too large or too small.
func nearMark(s *specimen, stored Value) string {
	if stored.Number == math.Trunc(stored.Number) && math.Abs(stored.Number) < 1000 {
		return ""
	}
	return s.markWithin(nearFactor, stored)
}

// sole returns the choice that has all votes, or "".
func sole(votes map[string]int) string {
	if len(votes) != 1 {
		return ""
	}
	return slices.Collect(maps.Keys(votes))[0]
}

// markOfAmounts returns the decimal mark with which the ambiguous amounts are within a factor of the stored ones, or "".
func (r *recall) markOfAmounts(c *Column, factor float64) string {
	return sole(r.poll(c.doubts.amounts.kept, "", func(s *specimen, stored Value) string {
		if IsNumber(stored.Text) && IsAmbiguous(stored.Text) { // it was stored as it was written, whatever the mark was
			return ""
		}

		size := stored.Number
		if stored.Type == Text {
			size = sizeOf(c.Amounts, stored.Text)
		}

		for _, mark := range []string{".", ","} {
			if c.respell(s.Text, mark) == stored.Text || withinFactor(factor, sizeOf(c.Amounts, unambiguous(s.Text, mark)), size) {
				return mark
			}
		}
		return ""
	}))
}

// showsMark reports whether the last edition has amounts of a similar size in the places of those at which answers
// would have to guess. A price of $3.459 then stays a number on a day when no $3.50 is in the file.
func (r *recall) showsMark(c *Column) bool {
	guessed := slices.DeleteFunc(slices.Clone(c.doubts.amounts.kept), func(s *specimen) bool {
		return !needsGuess(c.Amounts, s.Text, c.DecimalMark)
	})

	return len(r.poll(guessed, c.DecimalMark, func(s *specimen, stored Value) string {
		if withinFactor(nearFactor, sizeOf(c.Amounts, unambiguous(s.Text, c.DecimalMark)), sizeOf(c.Amounts, stored.Text)) {
			return c.DecimalMark
		}
		return ""
	})) > 0
}

// mark returns the decimal mark of the last edition, or "" if its values do not show it. own is the
// mark that the file suggests, if any.
func (r *recall) mark(c *Column, own string) (string, error) {
	d := &c.doubts
	switch votes := r.poll(d.ambiguous.kept, own, sameMark); {
	case len(votes) > 1:
		return "", c.errAmbiguous()
	case len(votes) == 1:
		return sole(votes), nil
	}
	commoner := c.seen.inNumbers().commoner()
	for _, mark := range []string{commoner, otherMark(commoner)} {
		if len(r.poll(d.only(mark).kept, mark, sameMark)) > 0 {
			return mark, nil
		}
	}
	if mark := sole(r.poll(d.ambiguous.kept, "", nearMark)); mark != "" {
		return mark, nil
	}
	hadNumber := func(s *specimen) bool {
		return slices.ContainsFunc(s.stored, func(v Value) bool { return v.Type == Number })
	}
	if d.pointOnly.seen > 0 && d.commaOnly.seen > 0 && slices.ContainsFunc(slices.Concat(d.pointOnly.kept, d.commaOnly.kept), hadNumber) {
		return commoner, nil // whichever it was, some cells fit only the other
	}
	return "", nil
}

// checkMark fails if a cell fits only the mark that the last edition did not have, unless it was there before as a text.
func (r *recall) checkMark(c *Column) error {
	for _, s := range c.doubts.only(otherMark(c.DecimalMark)).kept {
		if !slices.Contains(r.stored(s), Value{Type: Text, Text: s.Text}) {
			return fmt.Errorf("column %s: %s in line %d does not fit the decimal mark %q, which the last edition seems to have had: "+
				"correct the cell, or choose --decimal-mark point or --decimal-mark comma", Name(c.Name), Quote(s.Text), s.line, c.DecimalMark)
		}
	}
	return nil
}

// keptAs returns Text if the last edition has the column's plain or respelled cells as texts, Number if
// they have their types there, and else "". own is how the file alone would have them.
func (r *recall) keptAs(c *Column, plain bool, own Type) Type {
	cells := slices.DeleteFunc(slices.Concat(c.doubts.plain.kept, c.doubts.respelled.kept), func(s *specimen) bool {
		return !c.isTyped(s.Cell) || c.isPlain(s.Cell) != plain
	})
	unchanged := func(s *specimen, stored Value) string {
		switch {
		case stored.Type == Text && stored.Text == s.Text:
			return string(Text)
		case stored.Type == Boolean && isTrueOrFalse(s.Text), sameMark(s, stored) != "":
			return string(Number)
		}
		return ""
	}
	changed := func(s *specimen, stored Value) string {
		was := Cell{Text: stored.Text, Kind: Untyped}
		switch n, _ := parseNumber(s.Text, c.markFor(s.Cell)); {
		case stored.Type != Text && !n.trailingZero: // 3.10 may follow the version 3.9
			return string(Number)
		case stored.Type == Text && s.Kind == Untyped && c.isTyped(was) && c.isPlain(was) == plain:
			return string(Text)
		}
		return ""
	}
	if !plain && c.Type == Text { // one vote is too few, because a cell may have become another spelling of its number
		own = ""
	}
	for _, vote := range []func(*specimen, Value) string{unchanged, changed} {
		switch votes := r.poll(cells, string(own), vote); {
		case votes[string(Text)] > votes[string(Number)], votes[string(Text)] > 0 && !plain:
			return Text
		case votes[string(Text)] < votes[string(Number)]:
			return Number
		}
	}
	return ""
}

// types gives each kind of cell in a column of the type Auto the type that it has in the last edition.
// It reports whether any of them has another one than Text there.
func (r *recall) types(c *Column) (hadTypes bool) {
	as := map[bool]Type{true: Number, false: Text}
	ownPlain, ownRespelled := as[c.Type != Text || c.mixed], as[c.readsNumbers()]
	keptPlain, keptRespelled := r.keptAs(c, true, ownPlain), r.keptAs(c, false, ownRespelled)
	plain := keptPlain == Number || keptPlain == "" && (ownPlain == Number || keptRespelled == Number)
	respelled := plain && (keptRespelled == Number || keptRespelled == "" && ownRespelled == Number)
	if as[plain] != ownPlain || as[respelled] != ownRespelled {
		c.Type, c.mixed, c.respells, c.whyText, c.recalledTypes = Text, plain, respelled, "", true
	}
	return plain && (keptPlain == Number || keptRespelled == Number)
}

// keptMarks reports whether the last edition has marks such as NA as texts.
func (r *recall) keptMarks(c *Column) bool {
	return len(r.poll(c.doubts.marks.kept, string(Text), func(s *specimen, stored Value) string {
		if stored.Type == Text && stored.Text == s.Text {
			return string(Text)
		}
		return ""
	})) > 0
}
