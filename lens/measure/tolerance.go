package measure

import (
	"fmt"
	"math"
	"strconv"
	"strings"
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
