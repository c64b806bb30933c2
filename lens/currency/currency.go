package currency

import (
	"regexp"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
)

var (
	undescribed = measure.NewReader(nil)
	// withPoint and withComma have no unit, so that each amount names its currency.
	withPoint = measure.NewReader(&assertion.Schema{Type: assertion.TypeNumber})
	withComma = measure.NewReader(&assertion.Schema{Type: assertion.TypeNumber, DecimalComma: true})
	// aroundDigits splits a text into one number with its marks, and what stands before and after it.
	aroundDigits = regexp.MustCompile(`^([^\d.,]*)([.,]?\d(?:[\d.,'’\pZ]*\d)?)(\D*)$`)
)

// IsCode reports whether a text is the code of a known currency, such as USD.
func IsCode(code string) bool {
	const letters = 3
	if len(code) != letters || strings.Trim(code, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") != "" || measure.KnowsUnit(code) {
		return false
	}
	return undescribed.Read(assertion.Text("1 "+code)).Unit == code
}

// Reader reads the amounts of a predicate whose unit is a currency. It is immutable.
type Reader struct {
	code string
}

// NewReader returns nil unless the description's unit is a currency.
func NewReader(p *assertion.Schema) *Reader {
	if p == nil {
		return nil
	}
	code := strings.Trim(p.Unit, "{}") // UCUM writes {USD}
	if !IsCode(code) {
		return nil
	}
	return &Reader{code: code}
}

// Digits returns the number in a plain amount as it is written, so that the caller can choose its decimal
// mark: -1.250,00 for -1.250,00 €. It reports false for any other text, and for another currency.
func (r *Reader) Digits(text string) (string, bool) {
	parts := aroundDigits.FindStringSubmatch(text)
	if parts == nil || parts[1]+parts[3] == "" {
		return "", false
	}
	one, ok := r.Amount(parts[1]+"1"+parts[3], false)
	switch {
	case ok && one.Low == 1 && one.High == 1:
		return parts[2], true
	case ok && one.Low == -1 && one.High == -1:
		return "-" + parts[2], true
	}
	return "", false
}

// Amount reads any sum or range in the currency, such as $1.2M or $10 to $20, as a reading without a unit.
// decimalComma says how to read a single mark before three digits. Without it, 1.250 € is too doubtful to be read.
func (r *Reader) Amount(text string, decimalComma bool) (measure.Reading, bool) {
	values := withPoint
	if decimalComma {
		values = withComma
	}
	reading := values.Read(assertion.Text(text))
	if !measure.InCurrency(reading.Unit, r.code) {
		return measure.Reading{}, false
	}
	reading.Unit = ""
	return reading, true
}

// Foreign returns the code or the sign of the currency in an amount, if that is not the predicate's.
func (r *Reader) Foreign(text string) (string, bool) {
	if parts := aroundDigits.FindStringSubmatch(text); parts != nil { // whatever its decimal mark
		text = parts[1] + "1" + parts[3]
	}
	unit := withPoint.Read(assertion.Text(text)).Unit
	if measure.InCurrency(unit, r.code) || !IsCode(unit) && !measure.IsSharedSign(unit) {
		return "", false
	}
	return unit, true
}

// Code returns that of the predicate's currency.
func (r *Reader) Code() string { return r.code }
