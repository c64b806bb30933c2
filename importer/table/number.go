package table

import (
	"math"
	"net/netip"
	"regexp"
	"strconv"
	"strings"
)

// maxNumberBytes is more than any float64 needs, even without an exponent.
const maxNumberBytes = 400

var (
	groupMarks = strings.NewReplacer(",", "_", ".", "_", " ", "_", "\u00a0", "_", "\u202f", "_", "\u2009", "_", "'", "_", "’", "_")
	// grouped matches thousands, and Indian lakhs and crores.
	grouped = regexp.MustCompile(`^[1-9](\d{0,2}(_\d{3})+|\d?(_\d\d)+_\d{3})$`)
)

// number is a cell read as a number, with what its spelling reveals.
type number struct {
	value    float64
	decimals int
	// decorated numbers have grouping, an exponent, a bare decimal mark or an unusual sign.
	decorated    bool
	trailingZero bool
	// prefixed numbers begin with 0 or +, like postal codes and telephone numbers.
	prefixed bool
	// rounded numbers have more digits than a float64 holds.
	rounded bool
}

// exact reports whether the cell is no code, and keeps all its digits as a number.
func (n number) exact() bool { return !n.prefixed && !n.rounded }

// parseNumber reads a finite number whose decimal mark is "." or ",".
func parseNumber(text, mark string) (n number, ok bool) {
	if len(text) > maxNumberBytes {
		return n, false
	}
	unsigned := text
	if !isDigits(text[:min(len(text), 1)]) {
		unsigned = strings.TrimLeft(text, "+-−")
	}
	sign := text[:len(text)-len(unsigned)]
	mantissa, exponent := unsigned, ""
	if i := strings.IndexAny(unsigned, "eE"); i >= 0 {
		mantissa, exponent = unsigned[:i], unsigned[i:]
	}
	written, fraction, hasMark := strings.Cut(mantissa, mark)
	whole, ok := ungroup(written)
	if !ok || !isDigits(whole+fraction) || strings.Contains(exponent, "_") {
		return n, false
	}
	value, err := strconv.ParseFloat(strings.ReplaceAll(sign, "−", "-")+whole+"."+fraction+exponent, 64)
	if err != nil {
		return n, false
	}
	return number{
		value:    value,
		decimals: len(fraction),
		decorated: whole != written || exponent != "" || whole == "" || hasMark && fraction == "" ||
			sign != "" && (sign != "-" || value == 0),
		trailingZero: strings.HasSuffix(fraction, "0"),
		prefixed:     sign == "+" || len(whole) > 1 && whole[0] == '0',
		rounded:      losesDigits(value, strings.Trim(whole+fraction, "0"), fraction+exponent == ""),
	}, true
}

// Figure returns the number in a text such as 1,250, $12 or 5 kg.
func Figure(text, mark string) (float64, bool) {
	text = strings.TrimLeft(text, "$€£¥ ")
	if text == "" || text[0] != '-' && !isDigits(text[:1]) {
		return 0, false
	}

	n, ok := parseNumber(strings.TrimRightFunc(text, func(r rune) bool { return r < '0' || r > '9' }), mark)
	return n.value, ok
}

// ungroup removes the marks between groups of digits, if they stand where they should.
func ungroup(whole string) (string, bool) {
	if whole == "" || isDigits(whole) {
		return whole, true
	}
	const lastGroup = 3 // digits, behind a mark
	if end := len(whole) - lastGroup; end < 2 || isDigits(whole[end-1:]) || !isDigits(whole[end:]) {
		return "", false
	}
	if !isDigits(whole[:1]) || strings.Contains(whole, "_") {
		return "", false
	}
	marked := groupMarks.Replace(whole)
	groups := strings.Split(marked, "_")
	if marks := strings.Count(whole, ".") + strings.Count(whole, ","); marks > 0 && marks < len(groups)-1 {
		return "", false // the comma in 1 200,500 is a decimal mark
	}
	// Lakhs are only written with commas, and 192.168.100.200 is an address.
	if !grouped.MatchString(marked) || len(groups[1]) == 2 && !strings.Contains(whole, ",") || isIPv4(whole) {
		return "", false
	}
	return strings.Join(groups, ""), true
}

func losesDigits(value float64, significant string, integer bool) bool {
	const alwaysExact, smallestNormal = 15, 0x1p-1022
	value = math.Abs(value)
	switch {
	case significant == "" || len(significant) <= alwaysExact && value >= smallestNormal:
		return false
	case integer:
		return value >= 1<<53
	}
	kept, _, _ := strings.Cut(strconv.FormatFloat(value, 'e', len(significant)-1, 64), "e")
	return strings.Replace(kept, ".", "", 1) != significant
}

func isIPv4(text string) bool {
	_, err := netip.ParseAddr(text)
	return err == nil
}

func isDigits(text string) bool {
	for i := range len(text) {
		if text[i] < '0' || text[i] > '9' {
			return false
		}
	}
	return text != ""
}

// floatCell writes a binary number with the fewest digits that identify it.
func floatCell(value float64, bits int) Cell {
	style := byte('f')
	switch size := math.Abs(value); {
	case math.IsNaN(value):
		return Cell{Kind: Untyped}
	case math.IsInf(value, 0):
		return Cell{Text: strconv.FormatFloat(value, 'g', -1, bits), Kind: Untyped, Problem: "it is not a finite number"}
	case size >= 1<<53 || size != 0 && size < 1e-9:
		style = 'e'
	}
	return Cell{Text: strconv.FormatFloat(value, style, -1, bits), Kind: NumberCell}
}
