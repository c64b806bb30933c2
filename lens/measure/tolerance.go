package measure

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// Tolerance is how far two numbers may lie apart and still count as one value.
// The zero value joins nothing.
type Tolerance struct {
	// Absolute is a distance, Relative a part of the larger magnitude; one of
	// them is 0.
	Absolute, Relative float64
}

// ParseTolerance reads an absolute tolerance, "0.5", or a relative one, "1%".
// It must be finite and not negative, a relative one below 100%.
func ParseTolerance(s string) (t Tolerance, err error) {
	number, relative := strings.CutSuffix(s, "%")
	f, err := strconv.ParseFloat(number, 64)
	if err != nil || math.IsNaN(f) || math.IsInf(f, 0) || f < 0 || relative && f >= 100 {
		return t, fmt.Errorf("%.64q is no tolerance: give a distance as in 0.5, or a part below 100%% as in 1%%", s)
	}
	if relative {
		return Tolerance{Relative: f / 100}, nil
	}
	return Tolerance{Absolute: f}, nil
}

func (t Tolerance) String() string {
	if t.Relative > 0 {
		return strconv.FormatFloat(t.Relative*100, 'g', -1, 64) + "%"
	}
	return strconv.FormatFloat(t.Absolute, 'g', -1, 64)
}

// Near reports whether b lies within the tolerance of a.
func (t Tolerance) Near(a, b float64) bool {
	return math.Abs(a-b) <= max(t.Absolute, t.Relative*max(math.Abs(a), math.Abs(b)))
}

// WrittenUnit identifies the unit or the currency in which an amount is written. Its zero value is that of plain
// numbers, and of those in the unit of a description.
type WrittenUnit struct {
	base string
	unit unit
}

// Written returns the number of an amount such as "41 days" in its own unit, which is where a tolerance applies if
// no description gives a unit. It reports false for other values, among them ranges and prices for a quantity.
func (r *Reader) Written(v assertion.ObjectValue) (number float64, in WrittenUnit, ok bool) {
	p := parser{Reader: r}
	reading := p.plainValue(v)
	if r.hasUnit || reading.Unit == "" || reading.Low != reading.High {
		return 0, in, false
	}
	if p.money || p.count {
		return reading.Low, WrittenUnit{base: reading.Unit}, !strings.Contains(reading.Unit, "/")
	}
	number, ok = convert(reading.Low, p.target, p.written)
	return number, WrittenUnit{reading.Unit, p.written}, ok
}
