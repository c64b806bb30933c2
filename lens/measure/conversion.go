package measure

import (
	"cmp"
	"math"
	"slices"
	"strconv"

	"github.com/stemedb/stemedb/assertion"
)

const (
	// maxRounding is the share by which a rounded conversion must differ less.
	maxRounding = 0.01
	// maxNeighbours bounds the values on each side of one that are tried as its conversion.
	maxNeighbours = 32
)

// quantity is one number with a unit, as it was written.
type quantity struct {
	Reading
	position int
	written  unit
	// number is in the written unit, and step is the value of its last digit.
	number, step float64
}

func (r *Reader) quantity(v assertion.ObjectValue) (q quantity, ok bool) {
	p := parser{Reader: r}
	if number, ok := v.Number(); ok {
		if !r.hasUnit {
			return q, false
		}
		return quantity{Reading: p.value(v), written: r.unit, number: number, step: stepOf(number)}, true
	}
	if text, _ := v.Text(); len(text) > maxText { // it is no quantity, and reading it would fold all of it
		return q, false
	}
	q.Reading = p.value(v)
	if q.Type != assertion.TypeNumber || q.Low != q.High || !p.hasTarget {
		return q, false
	}
	q.written, q.step = p.written, p.step
	if q.written == atoms["a"].unit || q.written == atoms["mo"].unit {
		q.step = 0 // a year is 365 days, but nobody rounds 363 days to one
	}
	q.number, ok = convert(q.Low, p.target, p.written)
	return q, ok
}

// stepOf is the value of the last digit in the shortest spelling of a number.
func stepOf(number float64) float64 {
	var buffer [32]byte
	return lastDigit(strconv.AppendFloat(buffer[:0], number, 'f', -1, 64))
}

// agrees reports whether two quantities are equal, or one is a rounded conversion of the other.
func (q *quantity) agrees(o *quantity) bool {
	if q.Reading == o.Reading {
		return true
	}
	if q.Unit != o.Unit || multiples(q.written, o.written) {
		return false
	}
	var rounds, near bool
	for _, pair := range [][2]*quantity{{q, o}, {o, q}} {
		a, b := pair[0], pair[1]
		converted, ok := convert(b.number, b.written, a.written)
		gap := math.Abs(converted - a.number)
		rounds = rounds || ok && gap <= a.step*0.500000001
		near = near || ok && gap < maxRounding*max(math.Abs(converted), math.Abs(a.number))
	}
	return rounds && near
}

// multiples reports whether one unit is a round number of the other, as with grams and
// kilograms, feet and miles, or days and weeks. A nautical mile is 1,852 m, which is not round.
func multiples(a, b unit) bool {
	if a.offset != b.offset {
		return false
	}
	ratio := max(a.factor/b.factor, b.factor/a.factor)
	if ratio > 1e11 { // too large to tell
		return true
	}
	whole := int64(math.Round(ratio))
	if math.Abs(ratio-float64(whole)) > ratio*1e-13 {
		return false
	}
	for _, prime := range []int64{2, 3, 5, 7, 11} {
		for whole%prime == 0 {
			whole /= prime
		}
	}
	return whole == 1
}

// Conversions says which values are rounded conversions of another, as 29,029 ft is of 8848 m. The
// values come strongest first. It calls join with the position of each value that counts for a
// stronger one, and with the position of that one, which itself counts for no other. All values
// that count for one also agree with each other.
func (r *Reader) Conversions(values []assertion.ObjectValue, join func(from, to int)) {
	if !r.mixesUnits(values) {
		return
	}
	var quantities []quantity
	for i, v := range values {
		if q, ok := r.quantity(v); ok {
			q.position = i
			quantities = append(quantities, q)
		}
	}
	sorted := make([]*quantity, len(quantities))
	for i := range quantities {
		sorted[i] = &quantities[i]
	}
	slices.SortStableFunc(sorted, func(a, b *quantity) int { return cmp.Or(cmp.Compare(a.Unit, b.Unit), cmp.Compare(a.Low, b.Low)) })
	indexes := make([]int, len(values))
	for idx, q := range sorted {
		indexes[q.position] = idx
	}
	groups := make([][]*quantity, len(values)) // by the position of their strongest value
	for i := range quantities {
		q := &quantities[i]
		to, idx := q.position, indexes[q.position]
		for _, o := range sorted[max(0, idx-maxNeighbours):min(len(sorted), idx+maxNeighbours+1)] {
			group := groups[o.position]
			if o.position < to && group != nil && !slices.ContainsFunc(group, func(member *quantity) bool { return !q.agrees(member) }) {
				to = o.position
			}
		}
		groups[to] = append(groups[to], q)
		if to != q.position {
			join(q.position, to)
		}
	}
}

// mixesUnits reports whether some of the values are written in different units.
func (r *Reader) mixesUnits(values []assertion.ObjectValue) bool {
	if r.legacy || len(values) < 2 {
		return false
	}
	var first unit
	for _, v := range values {
		switch q, ok := r.quantity(v); {
		case !ok || q.written == first:
		case first == unit{}:
			first = q.written
		default:
			return true
		}
	}
	return false
}

// Reach returns an interval that holds a reading and all its rounded conversions, or the times of a date.
func (r *Reader) Reach(of Reading) (low, high float64) {
	if of.Type == assertion.TypeDate && of.Low != of.High { // the times that are written with it may be in any zone
		return of.Low - daySeconds, of.High + daySeconds
	}
	if of.Type != assertion.TypeNumber || of.Low != of.High || of.Unit == "" && !r.hasUnit {
		return of.Low, of.High
	}
	size := math.Abs(of.Low)
	if of.Unit == "K" || r.unit.dim == atoms["K"].dim {
		size += atoms["[degF]"].offset // another scale has its zero elsewhere
	}
	margin := size * maxRounding / (1 - maxRounding)
	return of.Low - margin, of.High + margin
}
