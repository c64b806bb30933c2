package measure

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// maxNamedAllowed bounds the allowed values that a message names.
const maxNamedAllowed = 12

// Checker finds the misfits among the values of one predicate: those that are not of its type, and those that
// its schema does not allow. Answers depend on Reader.Fits alone. A Checker is immutable.
//
// Each item of Allow is a value, a range such as "0 to 100" or "0..100", or a bound such as ">=0". A value is allowed if
// it equals an item or lies within one. All bounds together count as one range, so ">=0" and "<5" must both hold.
// A text, an entity and a code have no order, so their items are only values.
type Checker struct {
	schema assertion.Schema
	reader *Reader
	// allowed has the reading of each item, and one for all bounds.
	allowed []Reading
	// hasTimes says that an item has a time of day. Otherwise a time lies in the day that is written, as in a condition.
	hasTimes bool
}

// NewChecker returns the checker of a predicate. The description may be nil or a removed one.
func NewChecker(p *assertion.Schema) *Checker {
	c, _ := newChecker(p) // an item that cannot be read allows nothing
	return c
}

// CheckAllow refuses a description that allows a value of another type, whose bounds leave no value, or whose values
// cannot have the order that it gives them. The error is an *assertion.Error with the code predicate_invalid.
func CheckAllow(p *assertion.Schema) error {
	c, err := newChecker(p)
	if err != nil {
		return err
	}
	return c.checkOrder()
}

func newChecker(p *assertion.Schema) (c *Checker, err error) {
	c = &Checker{reader: NewReader(p)}
	if p == nil || p.Removed {
		return c, nil
	}
	c.schema = *p

	refuse := func(item, problem string) error {
		return &assertion.Error{Code: assertion.CodePredicateInvalid, Field: "allow", Detail: fmt.Sprintf("%.80q %s", item, problem),
			Fix: "give values of the predicate's type, a range as in 0 to 100, or bounds as in >=0"}
	}

	var bounds []Reading
	for _, item := range p.Allow {
		c.hasTimes = c.hasTimes || strings.Contains(item, ":")

		reading, isBound := c.readItem(item)
		switch {
		case p.Ordered && (c.reader.Unknown(assertion.Text(item)) || Says(assertion.Text(item), "none")):
			c.allowed = append(c.allowed, reading) // a scale may begin with NONE, whatever its type
		case c.reader.kind != "" && (reading.Type != c.reader.kind || reading.Unit != ""):
			err = refuse(item, "is not of type "+c.typeText())
		case !isBound:
			c.allowed = append(c.allowed, reading)
		case len(bounds) == 0:
			bounds = []Reading{reading}
		case !bounds[0].Overlaps(reading):
			err = refuse(item, "leaves no value together with the other bounds")
		default:
			bounds[0].Low, bounds[0].High = max(bounds[0].Low, reading.Low), min(bounds[0].High, reading.High)
		}
	}
	c.allowed = append(c.allowed, bounds...)
	return c, err
}

// readItem reads one item of Allow.
func (c *Checker) readItem(item string) (_ Reading, isBound bool) {
	span := func(text string) Reading { return c.reader.Span(assertion.Text(strings.TrimSpace(text))) }

	operand := strings.TrimLeft(item, "<>=")
	if r := span(operand); r.scale() {
		switch strings.TrimSuffix(item, operand) {
		case "<":
			return between(r, math.Inf(-1), math.Nextafter(r.Low, math.Inf(-1))), true
		case "<=":
			return between(r, math.Inf(-1), r.High), true
		case ">":
			return between(r, math.Nextafter(r.High, math.Inf(1)), math.Inf(1)), true
		case ">=":
			return between(r, r.Low, math.Inf(1)), true
		case "", "=", "==":
			return r, math.IsInf(r.Low, 0) || math.IsInf(r.High, 0)
		}
	}

	worded := strings.Replace(item, "..", " to ", 1)
	if r := span(worded); r.scale() {
		return r, false
	}

	from, to, _ := strings.Cut(worded, " to ") // dates have no ranges of their own
	if first, last := span(from), span(to); first.Comparable(last) && first.Low <= last.High {
		return between(first, first.Low, last.High), false
	}
	return span(item), false
}

// between returns a range on the scale of a reading.
func between(scale Reading, low, high float64) Reading {
	return Reading{Type: scale.Type, Unit: scale.Unit, Low: low, High: high}
}

// Misfit says why a value does not fit, in words that follow the value. It is "" if the value fits.
func (c *Checker) Misfit(v assertion.ObjectValue) string {
	if !c.reader.Fits(v) {
		return "is not of type " + c.typeText()
	}
	return c.Disallowed(v)
}

// Disallowed is Misfit without the test of the type. Unknown and none are always allowed.
func (c *Checker) Disallowed(v assertion.ObjectValue) string {
	items := c.schema.Allow
	if len(items) == 0 || c.reader.Unknown(v) || Says(v, "none") {
		return ""
	}

	reading := c.reader.Span(v)
	if !c.hasTimes {
		reading = c.reader.OnItsClock(v, reading)
	}
	if slices.ContainsFunc(c.allowed, func(allowed Reading) bool { return allowed == reading || allowed.Contains(reading) }) {
		return ""
	}

	named := slices.Clone(items[:min(len(items), maxNamedAllowed)])
	for i, item := range named {
		if strings.Contains(item, ",") { // it would look like two
			named[i] = `"` + item + `"`
		}
	}
	if len(items) > maxNamedAllowed {
		named = append(named, "…")
	}
	return "is not among the allowed values (" + strings.Join(named, ", ") + ")"
}

func (c *Checker) typeText() string {
	if c.schema.Unit == "" {
		return string(c.schema.Type)
	}
	return string(c.schema.Type) + " in " + c.schema.Unit
}
