package find

import (
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/process/cli"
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

	decimalCommaReader = measure.NewReader(&assertion.Schema{Type: assertion.TypeNumber, DecimalComma: true})
)

// Condition is a clause with what it takes to test values.
type Condition struct {
	clause
	// predicates are all names of the predicate whose values are tested; a single "" stands for any predicate.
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
	// amounts reads what a numeric operand is compared with, and takes a doubtful point for a decimal one.
	amounts *measure.Reader
	// inUnits has a bare operand in each unit of the survey.
	unitSurvey
	inUnits []measure.Reading
	// order is not nil if the schema has one and the operator compares. rank is then that of the operand.
	order *measure.Order
	rank  int
	// reference is set if the condition is on a hop. It is what a candidate meets, and leadsTo belongs to such a condition.
	reference *Condition
	leadsTo   *targetSet
}

type scaleBound struct {
	scale *measure.Reader
	measure.Reading
}

// scalesOf returns the readers that can order the values of a predicate.
func scalesOf(description *assertion.Schema) []*measure.Reader {
	if description != nil && (description.Type.Numeric() || description.Type == assertion.TypeDate) {
		return []*measure.Reader{valueReader(description)}
	}
	return []*measure.Reader{numberReader, dateReader}
}

// valueReader reads the values of a predicate. A schema of numbers states their decimal mark.
func valueReader(description *assertion.Schema) *measure.Reader {
	if description != nil && description.Type.Numeric() {
		return measure.NewReader(description).WithDecimalPoint()
	}
	return measure.NewReader(description)
}

// orderOf returns the order of a predicate's allowed values, or nil.
func orderOf(r query.Reader, description *assertion.Schema) (*measure.Order, error) {
	return measure.NewOrder(description, func(value string) ([]string, error) {
		if common := measure.CommonNames(r.Whole, description.Name, description)(value); common != "" {
			value = common // whose aliases may have the value in another spelling
		}

		names, _, err := r.Whole.EqualValues(description.Names(), value)
		return names, err
	})
}

// CheckCondition finds the faults that a request will find once some predicates are in use. Their
// descriptions may be nil. Unless it is lenient, it also refuses a predicate that is not among them.
func CheckCondition(text string, lenient bool, lookUp func(predicate string) (_ *assertion.Schema, inUse bool, _ error)) error {
	schemaOf := func(predicate string) (*assertion.Schema, error) {
		description, _, err := lookUp(predicate)
		return description, err
	}
	isKnown := func(predicate string) (bool, error) {
		_, inUse, err := lookUp(predicate)
		return inUse, err
	}

	chosen, inUse, err := parseClause(text, withHops(isKnown, schemaOf))
	if err != nil {
		return err
	}
	if !inUse && !lenient {
		return fault.Invalid("where", fmt.Sprintf("%.80q is no known predicate", chosen.Predicate), "check its spelling, or describe it if it has no values yet")
	}

	tested := chosen.Predicate
	hop, err := splitHop(tested, schemaOf)
	if err != nil {
		return err
	}
	if hop != nil {
		tested = hop.Predicate
	}

	c := &Condition{clause: chosen, predicates: []string{tested}}
	c.description, err = schemaOf(tested)
	if err != nil || c.description != nil && c.description.Ordered { // the operand may be an alias that is not stored yet
		return err
	}
	c.findBounds()
	return c.checkBounds()
}

// checkOperand refuses one that no value can be compared with.
func (c *Condition) checkOperand(r query.Reader) (err error) {
	if !c.isOrdering() {
		return nil
	}

	c.order, err = orderOf(r, c.description)
	if err != nil {
		return err
	}
	if c.order == nil {
		return c.checkBounds()
	}

	rank, ranked := c.order.Rank(assertion.Text(c.operand))
	if !ranked {
		return fault.Invalid("where", fmt.Sprintf("%.80q is not among the ordered values of %.80q", c.operand, c.Predicate),
			"compare with one of "+fault.Excerpt(strings.Join(c.description.Allow, ", ")))
	}
	c.rank = rank
	return nil
}

func (c *Condition) checkBounds() error {
	if !c.isOrdering() || len(c.bounds) > 0 {
		return nil
	}

	fix := "give a number, an amount as in 200 EUR, or a date as in 2026-01-31; a unit must convert to the one in the predicate's description"
	if !strings.ContainsAny(c.operand, "0123456789") {
		fix = "give a number or a date, or order the values from the lowest to the highest, as in: " +
			cli.PredicateCommand(c.predicates[0], "--allow LOW,MEDIUM,HIGH --ordered")
	}
	return fault.Invalid("where", fmt.Sprintf("%.80q is not a number or date that %.80q can be compared with", c.operand, c.Predicate), fix)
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
	c.values = valueReader(c.description)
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
	scales := scalesOf(c.description)
	c.amounts = scales[0].WithDecimalPoint()
	for _, scale := range scales {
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

// onRow returns the condition that finds the candidates of this one among the rows.
func (c *Condition) onRow() *Condition {
	if c.reference != nil {
		return c.reference
	}
	return c
}

func (c *Condition) concerns(predicate string) bool {
	return c.Predicate == "" && !assertion.IsReserved(predicate) || slices.Contains(c.predicates, predicate)
}

// judge tests the values that answer a question, apart from the condition's negation.
func (c *Condition) judge(held []assertion.ObjectValue) (all outcome) {
	for i := 0; i < len(held) && !all.holds(); i++ {
		one := c.test(held[i])
		one.value = held[i]
		all = all.or(one)
	}

	if c.operator == "!=" && len(held) > 0 {
		return all.negated()
	}
	return all
}

// metBy reports whether some values meet the condition under every reading.
func (c *Condition) metBy(held []assertion.ObjectValue) bool { return c.judge(held).holds() }

// accepts is metBy for a single value.
func (c *Condition) accepts(value assertion.ObjectValue) bool {
	return c.metBy([]assertion.ObjectValue{value})
}

// test says whether one value settles the condition, whatever other values its answer has. For != that is an equal one.
func (c *Condition) test(value assertion.ObjectValue) outcome {
	switch {
	case c.isOrdering():
		return c.compare(value)
	case c.operator == "~":
		return certainly(c.values.HasText(value, c.operand))
	case c.operator == "", c.equal(value):
		return certainly(true)
	}

	if dayFirst, monthFirst, ambiguous := c.bothOrders(value); ambiguous {
		return eitherWay(certainly(c.equal(dayFirst)), certainly(c.equal(monthFirst)), dateOrderUnknown)
	}
	return c.equalsInUnits(value)
}

// mayDecide reports whether an answer with a claimed value has to be tested.
func (c *Condition) mayDecide(value assertion.ObjectValue) bool {
	if c.leadsTo.narrows() {
		return c.leadsTo.mayHave(value)
	}
	return c.judge([]assertion.ObjectValue{value}).may != 0 || c.commonName != nil && c.accepts(renamed(value, c.commonName))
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
