package measure

import (
	"bytes"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// minCountedWord is in bytes. Shorter words tend to belong to a code, as in 12 b and 1012 AB.
const minCountedWord = 3

// readCount reads a folded text such as "7,500 employees": a whole number without leading zeros, and one word,
// which becomes its unit.
func (r *Reader) readCount(folded string) (Reading, bool) {
	unsigned, negative := strings.CutPrefix(folded, "-")
	space := strings.LastIndexByte(unsigned, ' ')
	if !isDigit(unsigned, 0) || space < 0 || len(folded) > maxText {
		return Reading{}, false
	}

	mantissa, word := tidy(unsigned[:space]), unsigned[space+1:]
	notInWords := func(c rune) bool { return !unicode15.IsLetter(c) && !unicode15.IsMark(c) }
	if mantissaEnd(mantissa) < len(mantissa) || len(word) < minCountedWord || strings.ContainsFunc(word, notInWords) {
		return Reading{}, false
	}

	digits, ok := appendDecimal(nil, mantissa, r.comma, false)
	if !ok || len(digits) > maxDigits || len(digits) > 1 && bytes.HasPrefix(digits, []byte("0")) {
		return Reading{}, false
	}
	whole, err := strconv.ParseInt(string(digits), 10, 64)
	if err != nil {
		return Reading{}, false
	}
	if _, _, isDate := readAnyDate(folded, ""); isDate { // 1200 BCE
		return Reading{}, false
	}

	if negative {
		whole = -whole
	}
	return Reading{Type: assertion.TypeNumber, Unit: word, Low: float64(whole), High: float64(whole)}, true
}

// plainValue is value with everyday wording in its usual spelling, and with counts as amounts.
func (p *parser) plainValue(v assertion.ObjectValue) Reading {
	reading := p.value(v)
	if reading.Type != "" {
		return reading
	}

	reading.Text = p.plainly(reading.Text)
	if p.asInVersion6 || p.kind != "" && p.kind != assertion.TypeNumber {
		return reading
	}

	count, ok := p.readCount(reading.Text)
	if !ok {
		return reading
	}
	if p.loose { // which has to keep 7 Eleven equal to 7-Eleven
		return Reading{Text: spelling(assertion.Number(count.Low)) + " " + count.Unit}
	}
	*p = parser{Reader: p.Reader, count: true, symbol: count.Unit}
	return count
}
