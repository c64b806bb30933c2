package measure

import (
	"math"
	"strconv"
	"strings"
)

// dimension counts how often each base unit is a factor: m/s2 has 1 for m and -2
// for s. Base units are the rows of units that are defined by no other.
type dimension [16]int16

// unit is a unit of measure. A value v of it is (v + offset) × factor in base
// units. Only temperatures have an offset.
type unit struct {
	factor, offset float64
	dim            dimension
}

// atom is a unit with a code of its own; metric ones take prefixes.
type atom struct {
	unit
	metric bool
}

// atoms are the units by their UCUM codes.
var atoms = defineAtoms()

func defineAtoms() map[string]atom {
	defined := make(map[string]atom, len(unitTable))
	var bases int
	for _, row := range unitTable {
		a := atom{unit: unit{factor: 1}, metric: row.metric}
		if row.of == "" {
			a.dim[bases] = 1
			bases++
		} else {
			of, ok := parse(row.of, func(code string) (unit, bool) { return atomOf(code, defined) })
			if !ok {
				continue // a test finds a row that those above do not define
			}
			a.factor, a.offset, a.dim = row.value*of.factor, row.offset, of.dim
		}
		defined[row.code] = a
	}
	return defined
}

// atomOf reads the code of an atom, with or without a metric prefix.
func atomOf(code string, atoms map[string]atom) (unit, bool) {
	if a, ok := atoms[code]; ok {
		return a.unit, true
	}
	for _, p := range prefixes {
		rest, ok := strings.CutPrefix(code, p.symbol)
		if !ok {
			continue
		}
		if a, ok := atoms[rest]; ok && a.metric {
			a.factor *= p.factor
			return a.unit, true
		}
	}
	return unit{}, false
}

// parse reads products and quotients of atoms from left to right, as UCUM does:
// mg/kg/d, kg.m/s2, /min, mL/min/{1.73_m2}. It knows no parentheses.
func parse(s string, atomOf func(string) (unit, bool)) (unit, bool) {
	out := unit{factor: 1}
	s, inverse := strings.CutPrefix(s, "/")
	for parts := 0; ; parts++ {
		end := componentEnd(s)
		u, power, ok := component(s[:end], atomOf)
		if !ok {
			return unit{}, false
		}
		if parts == 0 && !inverse && power == 1 && end == len(s) {
			return u, true // the only form that may have an offset
		}
		if u.offset != 0 {
			return unit{}, false
		}
		if inverse {
			power = -power
		}
		out.factor *= math.Pow(u.factor, float64(power))
		for i := range out.dim {
			out.dim[i] += u.dim[i] * int16(power)
		}
		if end == len(s) {
			return out, out.factor > 0 && !math.IsInf(out.factor, 0)
		}
		inverse = s[end] == '/'
		s = s[end+1:]
	}
}

// componentEnd is where the first component ends: at a point or a stroke outside
// brackets and braces.
func componentEnd(s string) int {
	depth := 0
	for i := range len(s) {
		switch s[i] {
		case '[', '{':
			depth++
		case ']', '}':
			depth--
		case '.', '/':
			if depth == 0 {
				return i
			}
		}
	}
	return len(s)
}

// component reads an atom with its power, an integer, or an {annotation}, which
// counts nothing.
func component(s string, atomOf func(string) (unit, bool)) (u unit, power int, ok bool) {
	if start := strings.IndexByte(s, '{'); start >= 0 {
		if strings.IndexByte(s, '}') != len(s)-1 {
			return unit{}, 0, false
		}
		s = s[:start]
		if s == "" {
			return unit{factor: 1}, 1, true
		}
	}
	code := strings.TrimRight(s, "0123456789")
	if code == "" {
		n, err := strconv.ParseUint(s, 10, 32)
		return unit{factor: float64(n)}, 1, err == nil && n > 0
	}
	if len(code) == len(s) {
		u, ok = atomOf(code)
		return u, 1, ok
	}
	if last := code[len(code)-1]; last == '-' || last == '+' {
		code = code[:len(code)-1]
	}
	power, err := strconv.Atoi(s[len(code):])
	if err != nil || power < -30 || power > 30 {
		return unit{}, 0, false
	}
	u, ok = atomOf(code)
	return u, power, ok
}

// KnowsUnit reports whether a UCUM code, such as mg, %, mmol/L or [degF], can be
// the unit of a predicate.
func KnowsUnit(code string) bool {
	_, ok := unitOfCode(code)
	return ok
}

func unitOfCode(code string) (unit, bool) {
	if len(code) > maxText {
		return unit{}, false
	}
	return parse(code, func(code string) (unit, bool) { return atomOf(code, atoms) })
}

// convert gives a value of one unit in another, and false if they measure
// different things.
func convert(v float64, from, to unit) (float64, bool) {
	if from.dim != to.dim {
		return 0, false
	}
	if from == to {
		return v, true
	}
	v = float64((v+from.offset)*(from.factor/to.factor)) - to.offset // float64: the same on every processor
	if from.offset != 0 || to.offset != 0 {
		v = math.Round(v*1e10) / 1e10 // the difference of two large numbers
	}
	v = rounded(v)
	return v, !math.IsInf(v, 0)
}

// rounded keeps 14 digits, so that 44.2 mg is exactly the number that 0.0442 g is.
func rounded(v float64) float64 {
	var digits [32]byte
	v, _ = strconv.ParseFloat(string(strconv.AppendFloat(digits[:0], v, 'e', 13, 64)), 64) // infinite if it is too large
	return v + 0
}
