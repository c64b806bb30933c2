package measure

import (
	"math"
	"strings"

	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// bound is a word or sign before a number that makes it an end of a range.
type bound struct {
	word string
	end  int  // -1: the number is the lower end; 1: the upper one; 0: both, the word says no more
	open bool // the number itself is outside
}

// bounds are tried in their order, so that <= is not taken for <.
var bounds = []bound{
	{"<=", 1, false}, {">=", -1, false}, {"<", 1, true}, {">", -1, true}, {"~", 0, false},
	{"up to ", 1, false}, {"at most ", 1, false}, {"no more than ", 1, false}, {"not more than ", 1, false},
	{"at least ", -1, false}, {"no less than ", -1, false}, {"not less than ", -1, false},
	{"less than ", 1, true}, {"fewer than ", 1, true}, {"under ", 1, true}, {"below ", 1, true},
	{"more than ", -1, true}, {"greater than ", -1, true}, {"over ", -1, true}, {"above ", -1, true},
	{"about ", 0, false}, {"approximately ", 0, false}, {"approx. ", 0, false}, {"circa ", 0, false}, {"ca. ", 0, false},
}

// interval is the range that the bound makes of a number.
func (b bound) interval(v float64) (low, high float64) {
	if b.end == 0 {
		return v, v
	}
	outside := math.Inf(-b.end) // where the range goes on for ever
	if b.open {
		v = math.Nextafter(v, outside)
	}
	return min(v, outside), max(v, outside)
}

// interval reads a tidy text as a number or a range of numbers, in the target unit.
func (p *parser) interval(s string) (low, high float64, ok bool) {
	for _, b := range bounds {
		if rest, found := cutWord(s, b.word); found {
			v, after, ok := p.number(rest)
			if ok {
				v, ok = p.inUnit(v, after)
			}
			low, high = b.interval(v)
			return low, high, ok && !(math.IsInf(low, 0) && math.IsInf(high, 0))
		}
	}
	joint := " to "
	s, hasTwo := cutWord(s, "from ")
	if rest, found := cutWord(s, "between "); found {
		s, joint, hasTwo = rest, " and ", true
	}
	first, after, ok := p.number(s)
	if !ok {
		return 0, 0, false
	}
	if unit, second, found := strings.Cut(after, joint); found {
		return p.between(first, unit, second)
	}
	if v, ok := p.inUnit(first, after); ok {
		return v, v, !hasTwo
	}
	// A hyphen may be the range's, or belong to the unit that stands before: s-1.
	for i, tries := 0, 3; i < len(after) && tries > 0; i++ {
		if after[i] == '-' {
			if low, high, ok := p.between(first, after[:i], after[i+1:]); ok {
				return low, high, true
			}
			tries--
		}
	}
	return 0, 0, false
}

// between reads the rest of a range: the first number's unit, and the text of the
// second number. A unit that stands once is that of both.
func (p *parser) between(first float64, firstUnit, s string) (low, high float64, ok bool) {
	second, secondUnit, ok := p.number(s)
	if !ok {
		return 0, 0, false
	}
	if strings.Trim(firstUnit, " ") == "" {
		firstUnit = secondUnit
	} else if strings.Trim(secondUnit, " ") == "" {
		secondUnit = firstUnit
	}
	low, lowOK := p.inUnit(first, firstUnit)
	high, highOK := p.inUnit(second, secondUnit)
	return low, high, lowOK && highOK && low <= high
}

// inUnit converts a number with the unit that a text gives it, if any, to the target unit.
func (p *parser) inUnit(v float64, text string) (float64, bool) {
	text = strings.Trim(text, " ")
	if !p.literal || !p.legacy && (p.free || p.hasUnit) {
		var factor float64
		short := p.money || !p.literal && strings.EqualFold(text[:letters(text)], "bn") // which is no unit
		factor, text = cutMultiplier(text, short)
		if factor != 1 {
			v, p.step = rounded(v*factor), p.step*factor
		}
	}
	switch {
	case math.IsInf(v, 0):
		return 0, false
	case p.money:
		v = rounded(v * p.written.factor)
		return v, text == "" && !math.IsInf(v, 0)
	case p.free && text == "":
		return 0, false
	case !p.free && (text == "" || text == p.code):
		p.written = p.unit
		return v, true
	case !p.free && !p.hasUnit, p.legacy && (text == "ML" || text == "Mg"):
		return 0, false
	}
	for attempt := range 2 {
		u, ok := p.unitOf(text, attempt)
		if !ok {
			continue
		}
		if !p.hasTarget {
			p.target, p.hasTarget = u.base(), true
		}
		if v, ok := convert(v, u, p.target); ok {
			p.written, p.symbol = u, text
			return v, true
		}
	}
	return p.sum(v, text)
}

// unitOf reads a unit. The second attempt is for when the first gave none of the right dimension.
func (p *parser) unitOf(text string, attempt int) (unit, bool) {
	switch {
	case p.legacy && attempt == 0:
		return unitOfText(text, unitOfWord)
	case p.legacy:
		return unitOfText(unicode15.Lower(text), unitOfWord)
	case attempt == 0:
		return p.usualUnit(text)
	case p.free:
		return unit{}, false
	}
	return unitOfText(text, p.describedWord)
}

// sum reads what goes on in a smaller unit, as 1 h 30 min does after the 1. Less
// than one of the larger unit must follow.
func (p *parser) sum(v float64, text string) (float64, bool) {
	end := strings.IndexAny(text, "0123456789")
	if end < 1 || v < 0 {
		return 0, false
	}
	whole, wholeOK := p.inUnit(v, text[:end])
	one, _ := p.inUnit(1, text[:end])
	more, unit, ok := p.number(text[end:])
	if !ok || !wholeOK || strings.Trim(unit, " ") == "" {
		return 0, false
	}
	part, ok := p.inUnit(more, unit)
	return rounded(whole + part), ok && 0 <= part && part < one
}

// cutWord cuts a word off the beginning of s, whatever its case.
func cutWord(s, word string) (rest string, found bool) {
	if len(s) < len(word) || !strings.EqualFold(s[:len(word)], word) {
		return s, false
	}
	return s[len(word):], true
}
