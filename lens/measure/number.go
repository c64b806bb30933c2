package measure

import (
	"bytes"
	"math"
	"strconv"
	"strings"
)

// number reads the number that s begins with and returns what follows it.
func (p *parser) number(s string) (v float64, rest string, ok bool) {
	s = strings.TrimLeft(s, " ")
	text := make([]byte, 0, 32)
	if s != "" && (s[0] == '-' || s[0] == '+') {
		text = append(text, s[0])
		s = s[1:]
	}
	end := mantissaEnd(s)
	mantissa, rest := s[:end], s[end:]
	exponent, rest := cutExponent(mantissa, rest)
	if mantissa == "10" && exponent != "" && s[end] == '^' {
		mantissa = "1"
	}
	if text, ok = appendDecimal(text, mantissa, p.comma, exponent != ""); !ok || p.free && !p.isAmount(mantissa, rest) {
		return 0, "", false
	}
	p.step = lastDigit(text)
	if exponent != "" {
		power, _ := strconv.Atoi(exponent) // the largest if it is too large, and then so is the number
		p.step *= math.Pow10(power)
		text = append(append(text, 'e'), exponent...)
	}
	v, err := strconv.ParseFloat(string(text), 64)
	return v + 0, rest, err == nil // + 0 drops the sign of negative zero
}

// lastDigit is the value of the last digit of a decimal number: 0.01 for 1.50.
func lastDigit(number []byte) float64 {
	if point := bytes.IndexByte(number, '.'); point >= 0 {
		return math.Pow10(point + 1 - len(number))
	}
	return 1
}

// mantissaEnd is where the digits of a number end, with the points, commas,
// apostrophes and spaces between them. After a space three digits must follow.
func mantissaEnd(s string) int {
	i := 0
	for i < len(s) {
		switch {
		case isDigit(s, i):
		case (s[i] == '.' || s[i] == ',' || s[i] == '\'') && isDigit(s, i+1):
		case s[i] == ' ' && i > 0 && isDigit(s, i+1) && isDigit(s, i+2) && isDigit(s, i+3) && !isDigit(s, i+4):
		default:
			return i
		}
		i++
	}
	return i
}

func isDigit(s string, i int) bool { return i < len(s) && '0' <= s[i] && s[i] <= '9' }

// cutExponent takes an exponent off what follows a mantissa: e-3, x 10^-3, or ^-3
// after a 10.
func cutExponent(mantissa, s string) (exponent, rest string) {
	switch {
	case s == "":
		return "", s
	case s[0] == 'e' || s[0] == 'E':
		rest = s[1:]
	case s[0] == '^' && mantissa == "10":
		rest = s[1:]
	default:
		times := strings.TrimLeft(s, " ")
		if times == "" || times[0] != 'x' && times[0] != '*' && times[0] != '.' {
			return "", s
		}
		var ok bool
		if rest, ok = strings.CutPrefix(strings.TrimLeft(times[1:], " "), "10^"); !ok {
			return "", s
		}
	}
	rest = strings.ReplaceAll(rest, "^", "") // of each superscript digit
	i := 0
	if rest != "" && (rest[0] == '-' || rest[0] == '+') {
		i++
	}
	start := i
	for isDigit(rest, i) {
		i++
	}
	if i == start {
		return "", s
	}
	return rest[:i], rest[i:]
}

// appendDecimal appends a mantissa without the marks that separate thousands, and
// with a point for the decimal mark. comma tells how to take a single mark that
// may be either; a number with an exponent has no thousands.
func appendDecimal(out []byte, s string, comma, exponent bool) ([]byte, bool) {
	decimal := strings.LastIndexAny(s, ".,")
	if decimal >= 0 {
		mark := s[decimal]
		others := strings.ContainsAny(s[:decimal], ".,' ")
		switch {
		case strings.IndexByte(s, mark) < decimal: // it stands twice: thousands
			decimal = -1
		case !others && !exponent && groups(s, mark) && (mark == '.') == comma:
			decimal = -1
		}
	}
	whole, fraction := s, ""
	if decimal >= 0 {
		whole, fraction = s[:decimal], s[decimal+1:]
	}
	if i := strings.IndexAny(whole, ".,' "); i >= 0 && !groups(whole, whole[i]) {
		return nil, false
	}
	for i := range len(whole) {
		if isDigit(whole, i) {
			out = append(out, whole[i])
		}
	}
	if decimal >= 0 {
		out = append(append(out, '.'), fraction...)
	}
	return out, s != "" && !strings.ContainsAny(fraction, ".,' ")
}

// groups reports whether a mark separates thousands in s: 1 to 3 digits that do
// not begin with 0, then groups of 3.
func groups(s string, mark byte) bool {
	first := strings.IndexByte(s, mark)
	if first < 1 || first > 3 || s[0] == '0' || (len(s)-first)%4 != 0 {
		return false
	}
	for i := range len(s) {
		if (i >= first && (i-first)%4 == 0) != (s[i] == mark) || s[i] != mark && !isDigit(s, i) {
			return false
		}
	}
	return true
}
