package find

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/lens/measure"
	"github.com/stemedb/stemedb/query"
)

// Readers for values whose predicate does not state a type.
var (
	numberReader     = measure.NewReader(&assertion.Schema{Type: assertion.TypeNumber})
	dateReader       = measure.NewReader(&assertion.Schema{Type: assertion.TypeDate})
	booleanReader    = measure.NewReader(nil) // which takes yes for true, but not Y or 1
	dayFirstReader   = measure.NewReader(&assertion.Schema{Type: assertion.TypeDate, DateOrder: assertion.DateOrderDMY})
	monthFirstReader = measure.NewReader(&assertion.Schema{Type: assertion.TypeDate, DateOrder: assertion.DateOrderMDY})
)

// Condition is a clause with what it takes to test values.
type Condition struct {
	clause
	// predicates are all names of the predicate; a single "" stands for any predicate.
	predicates  []string
	description *assertion.Schema
	values      *measure.Reader
	// names are the operand and its aliases, and equals what each of them reads as.
	names  []string
	equals []measure.Reading
	// bounds are the operand on each scale that it has a place on.
	bounds []scaleBound
	// alternatives has an equality for each item of a list.
	alternatives []*Condition
	// commonName, unless it is nil, returns the name that the aliases of a value lead to. A cell may show that instead.
	commonName func(string) string
	// amongNumbers says that a sample of the predicate's claims had only plain numbers.
	amongNumbers bool
	// note says which unit was assumed for the operand, if there was a choice.
	note string
}

type scaleBound struct {
	scale *measure.Reader
	measure.Reading
}

// ScalesOf returns the readers that can order the values of a predicate.
func ScalesOf(description *assertion.Schema) []*measure.Reader {
	if description != nil && (description.Type.Numeric() || description.Type == assertion.TypeDate) {
		return []*measure.Reader{measure.NewReader(description)}
	}
	return []*measure.Reader{numberReader, dateReader}
}

// parseCondition reads a condition, and refuses one that cannot be meant.
func parseCondition(r query.Reader, text string) (*Condition, error) {
	written, used, err := parseClause(text, func(predicate string) (bool, error) { return isInUse(r, predicate) })
	if err == nil && !used {
		err = refuseMisspelt(r, written)
	}
	if err != nil {
		return nil, err
	}

	c, err := newCondition(r, written)
	if err != nil {
		return nil, err
	}
	return c, c.checkBounds()
}

// CheckCondition finds the faults that a request will find once some predicates are in use. Their
// descriptions may be nil. It also refuses a predicate that is not among them.
func CheckCondition(text string, lookUp func(predicate string) (_ *assertion.Schema, inUse bool, _ error)) error {
	chosen, _, err := parseClause(text, func(predicate string) (bool, error) {
		_, inUse, err := lookUp(predicate)
		return inUse, err
	})
	if err != nil {
		return err
	}
	description, inUse, err := lookUp(chosen.Predicate)
	if err != nil {
		return err
	}
	if !inUse {
		return fault.Invalid("where", fmt.Sprintf("%.80q is no known predicate", chosen.Predicate), "check its spelling, or describe it if it has no values yet")
	}
	c := &Condition{clause: chosen, description: description}
	c.findBounds()
	return c.checkBounds()
}

func (c *Condition) checkBounds() error {
	if c.isOrdering() && len(c.bounds) == 0 {
		return fault.Invalid("where", fmt.Sprintf("%.80q is not a number or date that %.80q can be compared with", c.operand, c.Predicate),
			"give a number, an amount as in 200 EUR, or a date as in 2026-01-31; a unit must convert to the one in the predicate's description")
	}
	return nil
}

func newCondition(r query.Reader, written clause) (c *Condition, err error) {
	c = &Condition{clause: written}
	if c.predicates, c.description, err = r.PredicateNames(c.Predicate); err != nil {
		return nil, err
	}
	// Lenses count values as equal by their aliases, whatever the key's scope. The names
	// are only compared, and never shown.
	if c.names, _, err = r.Whole.EqualValues(c.predicates, c.operand); err != nil {
		return nil, err
	}
	c.values = measure.NewReader(c.description)
	if c.Predicate == "" { // the operand names an entity, and false does not refer to one called NO
		c.values = measure.NewLiteralReader(nil)
	}
	for _, name := range c.names {
		c.equals = append(c.equals, c.values.Read(assertion.Text(name)))
	}
	c.findBounds()

	for _, item := range c.items {
		alternative, err := newCondition(r, clause{Predicate: c.Predicate, operator: "=", operand: item})
		if err != nil {
			return nil, err
		}
		c.alternatives = append(c.alternatives, alternative)
	}

	if c.operator == "~" {
		c.commonName = measure.CommonNames(r.View, c.Predicate, c.description)
	}
	return c, nil
}

func (c *Condition) findBounds() {
	for _, scale := range ScalesOf(c.description) {
		if reading := scale.Read(assertion.Text(c.operand)); reading.Type != "" && (reading.Unit == "" || !c.hasUnit()) {
			c.bounds = append(c.bounds, scaleBound{scale, reading})
		}
	}
}

// alsoEquals lets an equality accept another name.
func (c *Condition) alsoEquals(name string) {
	if !slices.Contains(c.names, name) {
		c.names, c.equals = append(c.names, name), append(c.equals, c.values.Read(assertion.Text(name)))
	}
}

// hasUnit reports whether the description says what a plain number means.
func (c *Condition) hasUnit() bool { return c.description != nil && c.description.Unit != "" }

// assumeUnit lets a plain number be compared with amounts, as in price<200. The number is taken
// to be in the unit that is written most often in a sample of the claims.
func assumeUnit(r query.Reader, f assertion.Filter, c *Condition) error {
	if !c.isOrdering() || c.hasUnit() || c.bounds[0].Type != assertion.TypeNumber || c.bounds[0].Unit != "" {
		return nil
	}
	scale, counts, sawAll := c.bounds[0].scale, map[string]int{}, true
	c.amongNumbers = true
	for _, f.Predicate = range c.predicates {
		complete, err := r.Walk(f, query.ShortScan, func(claim *assertion.Claim) bool {
			_, isNumber := claim.Object.Number()
			c.amongNumbers = c.amongNumbers && isNumber
			if unit := scale.UnitOf(claim.Object); unit != "" && len(claim.Findings) == 0 {
				counts[unit]++
			}
			return true
		})
		if err != nil {
			return err
		}
		sawAll = sawAll && complete
	}
	units := slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b)) })
	if len(units) == 0 {
		return nil
	}
	with := func(unit string) measure.Reading { return scale.Read(assertion.Text(c.operand + " " + unit)) }
	assumed := with(units[0])
	if assumed.Unit == "" {
		return nil
	}
	c.bounds = append(c.bounds, scaleBound{scale, assumed})
	if !sawAll || slices.ContainsFunc(units, func(unit string) bool { return with(unit) != assumed }) {
		c.note = fmt.Sprintf("%s was taken to mean %s %s, in the most common unit; write a unit to choose another", c.clause, c.operand, units[0])
	}
	return nil
}

func (c *Condition) concerns(predicate string) bool {
	return c.Predicate == "" && !assertion.IsReserved(predicate) || slices.Contains(c.predicates, predicate)
}

// metBy reports whether the values that answer a question meet the condition, apart from its negation.
func (c *Condition) metBy(held []assertion.ObjectValue) bool {
	if c.operator == "!=" {
		return len(held) > 0 && !slices.ContainsFunc(held, c.equal)
	}
	return slices.ContainsFunc(held, c.accepts)
}

// accepts tests a single value.
func (c *Condition) accepts(value assertion.ObjectValue) bool {
	switch {
	case c.isEquality():
		return c.equal(value)
	case c.isOrdering():
		inOrder, _ := c.compare(value)
		return inOrder
	case c.operator == "!=":
		return !c.equal(value)
	case c.operator == "~":
		return c.values.HasText(value, c.operand)
	}
	return true
}

// mayDecide reports whether an answer with a claimed value has to be tested.
func (c *Condition) mayDecide(value assertion.ObjectValue) bool {
	return c.accepts(value) || c.commonName != nil && c.accepts(renamed(value, c.commonName)) || c.stumblesOn(value)
}

// undecidedBy returns a date among the values of an answer that keeps the condition from being tested, or "".
func (c *Condition) undecidedBy(held []assertion.ObjectValue) string {
	at := slices.IndexFunc(held, c.stumblesOn)
	if at < 0 || slices.ContainsFunc(held, c.hits) {
		return ""
	}

	date, _ := held[at].Text()
	return date
}

// hits reports whether one value settles the condition, whatever other values its answer has.
func (c *Condition) hits(value assertion.ObjectValue) bool {
	return c.accepts(value) != (c.operator == "!=")
}

// stumblesOn reports whether the condition compares dates, and a value is one such as 03/04/2020, whose order of day and
// month nobody has stated. To an equality, or beside an operand that may be a number, that matters only if one order would hit.
func (c *Condition) stumblesOn(value assertion.ObjectValue) bool {
	isDate := func(b scaleBound) bool { return b.Type == assertion.TypeDate }
	hasDate := func(c *Condition) bool { return slices.ContainsFunc(c.bounds, isDate) }
	text, isText := value.Text()
	yearFirst := len(text)-len(strings.TrimLeft(text, "0123456789")) >= 4 // which spares reading most dates
	if !isText || yearFirst || c.Predicate == "" || c.operator == "~" || c.description != nil && c.description.DateOrder != "" ||
		!hasDate(c) && !slices.ContainsFunc(c.alternatives, hasDate) {
		return false
	}

	dayFirst := dayFirstReader.Read(value)
	if dayFirst.Type == "" || dateReader.Read(value).Type != "" {
		return false
	}
	if c.isOrdering() && isDate(c.bounds[0]) {
		return true
	}
	return c.hits(assertion.Text(dayFirst.String())) || c.hits(assertion.Text(monthFirstReader.Read(value).String()))
}

// equal reports whether a value is the operand, or an item of it.
func (c *Condition) equal(value assertion.ObjectValue) bool {
	reading := c.values.Read(value)
	isValue := func(c *Condition) bool { return c.isOperand(value, reading) }
	return isValue(c) || slices.ContainsFunc(c.alternatives, isValue)
}

func (c *Condition) isOperand(value assertion.ObjectValue, reading measure.Reading) bool {
	if slices.Contains(c.equals, reading) || c.equals[0].Contains(c.onOperandsClock(c.values, value, reading)) {
		return true
	}
	if c.Predicate == "" { // the operand is the name of an entity
		return false
	}
	if reading.Comparable(c.equals[0]) {
		converts := false
		c.values.Conversions([]assertion.ObjectValue{assertion.Text(c.operand), value}, func(int, int) { converts = true })
		return converts
	}
	// An operand has no type, so 20.0 has to find the number 20, and yes the boolean true.
	if number, ok := value.Number(); ok && len(c.bounds) > 0 {
		return c.bounds[0].Type == assertion.TypeNumber && c.bounds[0].Unit == "" && c.bounds[0].Low <= number && number <= c.bounds[0].High
	}
	_, isBoolean := value.Boolean()
	return isBoolean && booleanReader.Read(value) == booleanReader.Read(assertion.Text(c.operand))
}

// onOperandsClock gives a time the day that is written, unless the operand has a time of day too.
func (c *Condition) onOperandsClock(reader *measure.Reader, value assertion.ObjectValue, reading measure.Reading) measure.Reading {
	if strings.Contains(c.operand, ":") {
		return reading
	}
	return reader.OnItsClock(value, reading)
}

// compare tests a value by an ordering operator. A range must meet it as a whole. ok is
// false if value and operand share no scale.
func (c *Condition) compare(value assertion.ObjectValue) (inOrder, ok bool) {
	for _, bound := range c.bounds {
		reading := c.onOperandsClock(bound.scale, value, bound.scale.Read(value))
		if !reading.Comparable(bound.Reading) {
			continue
		}
		switch c.operator {
		case "<":
			return reading.High < bound.Low, true
		case "<=":
			return reading.High <= bound.High, true
		case ">":
			return reading.Low > bound.High, true
		default:
			return reading.Low >= bound.Low, true
		}
	}
	return false, false
}
