package find

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/internal/text/series"
	"github.com/stemedb/stemedb/lens/measure"
)

// Some values can be read in two ways: 03/04/2020 with its day or its month first, and $3.459 with a decimal point or
// with thousands. The operand of weight>1 can be read in each unit that the values have. A condition is tested under every
// reading, and a request fails only if the readings disagree on a row. So opened>2019-01-01 keeps 03/04/2020, and the pair
// opened>2020-03-10 and opened<2020-03-20 leaves it out, although each of the two holds under one reading.

// readings is a set of the ways to read one column. Each unit of a bare operand has two bits, one for each way to read a value.
type readings uint32

const (
	maxUnits = 16

	everyReading readings = 1<<(2*maxUnits) - 1
	firstWay              = everyReading / 0b11 // the lower bit of each pair
	secondWay             = firstWay << 1
)

// doubt says why a value has no plain result.
type doubt uint8

const (
	_            doubt = iota
	incomparable       // it is a word, or on another scale, and is skipped
	dateOrderUnknown
	decimalMarkUnknown
	operandLacksUnit
	valueLacksUnit
	unitUnknown
	amountUnread
	notInOrder
)

// outcome is what a condition makes of a value, or of several.
type outcome struct {
	// must are the readings under which it is sure to hold, and may those under which it is not sure to fail.
	must, may readings
	// doubt is that of value, which is an answer for subject.
	doubt   doubt
	value   assertion.ObjectValue
	subject string
}

func (o outcome) holds() bool     { return o.must == everyReading }
func (o outcome) undecided() bool { return o.may != 0 && !o.holds() }

func (o outcome) negated() outcome {
	o.must, o.may = ^o.may, ^o.must
	return o
}

// or holds wherever either outcome does. It keeps the first doubt that matters.
func (o outcome) or(other outcome) outcome {
	if !o.undecided() {
		o, other = other, o
	}
	o.must, o.may = o.must|other.must, o.may|other.may
	return o
}

func certainly(holds bool) outcome {
	if holds {
		return outcome{must: everyReading, may: everyReading}
	}
	return outcome{}
}

// unknowable is the outcome for a value of which no reading is known.
func unknowable(why doubt) outcome { return outcome{may: everyReading, doubt: why} }

// eitherWay is the outcome for a value that can be read in two ways.
func eitherWay(first, second outcome, why doubt) outcome {
	if first == second {
		return first
	}
	return outcome{must: first.must&firstWay | second.must&secondWay, may: first.may&firstWay | second.may&secondWay, doubt: why}
}

// compare tests a value by an ordering operator. A range must meet it as a whole.
func (c *Condition) compare(value assertion.ObjectValue) outcome {
	if c.order != nil {
		return c.compareRanks(value)
	}

	for _, bound := range c.bounds {
		reading := c.onOperandsClock(bound.scale, value, bound.scale.Read(value))
		if reading.Comparable(bound.Reading) {
			return certainly(c.inOrder(reading, bound.Reading))
		}
	}

	if dayFirst, monthFirst, ambiguous := c.bothOrders(value); ambiguous {
		return eitherWay(c.compare(dayFirst), c.compare(monthFirst), dateOrderUnknown)
	}
	if c.bounds[0].Type == assertion.TypeNumber {
		return c.compareAmount(value)
	}
	return outcome{doubt: incomparable}
}

func (c *Condition) inOrder(value, operand measure.Reading) bool {
	switch c.operator {
	case "<":
		return value.High < operand.Low
	case "<=":
		return value.High <= operand.High
	case ">":
		return value.Low > operand.High
	case ">=":
		return value.Low >= operand.Low
	default:
		return value.Low == operand.Low && value.High == operand.High
	}
}

func (c *Condition) compareRanks(value assertion.ObjectValue) outcome {
	at := func(rank int) measure.Reading { return measure.Reading{Low: float64(rank), High: float64(rank)} }

	rank, ranked := c.order.Rank(value)
	switch {
	case c.values.Unknown(value), !ranked && measure.Says(value, "none"):
		return outcome{}
	case !ranked:
		return unknowable(notInOrder)
	}
	return certainly(c.inOrder(at(rank), at(c.rank)))
}

// bothOrders spells out a date such as 03/04/2020, if the condition compares dates and nobody has stated the order of day and month.
func (c *Condition) bothOrders(value assertion.ObjectValue) (dayFirst, monthFirst assertion.ObjectValue, ambiguous bool) {
	isDate := func(b scaleBound) bool { return b.Type == assertion.TypeDate }
	hasDate := func(c *Condition) bool { return slices.ContainsFunc(c.bounds, isDate) }
	comparesDates := c.Predicate != "" && (hasDate(c) || slices.ContainsFunc(c.alternatives, hasDate))

	text, isText := value.Text()
	yearFirst := len(text)-len(strings.TrimLeft(text, "0123456789")) >= 4 // which spares reading most dates
	if !isText || yearFirst || !comparesDates || c.description != nil && c.description.DateOrder != "" {
		return value, value, false
	}

	reading := dayFirstReader.Read(value)
	if reading.Type == "" || dateReader.Read(value).Type != "" {
		return value, value, false
	}
	return assertion.Text(reading.String()), assertion.Text(monthFirstReader.Read(value).String()), true
}

// compareAmount tests a value that is not plainly on the scale of a numeric operand.
func (c *Condition) compareAmount(value assertion.ObjectValue) outcome {
	if reading := amountOf(c.bounds[0].scale, value); reading.Type != "" {
		return c.compareInUnits(value, reading)
	}

	if withPoint := amountOf(c.amounts, value); withPoint.Type != "" {
		return eitherWay(c.compareInUnits(value, withPoint), c.compareInUnits(value, amountOf(decimalCommaReader, value)), decimalMarkUnknown)
	}

	if measure.LooksLikeAmount(value) && dayFirstReader.Read(value).Type == "" {
		return unknowable(amountUnread)
	}
	return outcome{doubt: incomparable}
}

// compareInUnits tests one reading of an amount against the operand in each unit that it may have.
func (c *Condition) compareInUnits(value assertion.ObjectValue, reading measure.Reading) outcome {
	if !c.isBare() {
		return c.compareWithStatedUnit(value, reading)
	}
	if !slices.Contains(c.units, c.amounts.UnitOf(value)) {
		return unknowable(operandLacksUnit)
	}

	var holds readings
	for i := range maxUnits {
		operand := c.inUnits[i%len(c.inUnits)]
		if reading.Comparable(operand) && c.inOrder(reading, operand) {
			holds |= 0b11 << (2 * i)
		}
	}
	return outcome{must: holds, may: holds, doubt: operandLacksUnit}
}

// compareWithStatedUnit tests an amount against an operand whose unit is written, or is that of the schema. Only an
// operand that names its own currency or dimension selects the values that have it.
func (c *Condition) compareWithStatedUnit(value assertion.ObjectValue, reading measure.Reading) outcome {
	operand := amountOf(c.amounts, assertion.Text(c.operand))
	mayBeOneCurrency := measure.InCurrency(reading.Unit, operand.Unit) || measure.InCurrency(operand.Unit, reading.Unit)

	switch {
	case reading.Comparable(operand):
		return certainly(c.inOrder(reading, operand))
	case reading.Unit == "":
		return unknowable(valueLacksUnit)
	case c.hasUnit(), c.amounts.IsCount(value), mayBeOneCurrency && c.inOrder(reading, operand):
		return unknowable(unitUnknown)
	}
	return outcome{doubt: incomparable}
}

// amountOf reads a value, and gives 1 room and 2 rooms the same unit.
func amountOf(reader *measure.Reader, value assertion.ObjectValue) measure.Reading {
	reading := reader.Read(value)
	if singular, plural := strings.CutSuffix(reading.Unit, "s"); plural && reader.IsCount(value) {
		reading.Unit = singular
	}
	return reading
}

// refusal is the error for an undecided outcome.
func (c *Condition) refusal(o outcome) error {
	predicate := c.predicates[0]
	inSchema := func(what, flags string) string {
		return "state " + what + " in the schema with: " + cli.PredicateCommand(predicate, flags)
	}
	const unitFlags = "--type number --unit UNIT"
	leaveOut := "correct the value, or leave it out with another condition, such as " + fault.Excerpt(c.Predicate+"!="+asOperand(o.value))

	var why, fix string
	switch o.doubt {
	case dateOrderUnknown:
		why, fix = "which does not say whether its day or its month comes first", inSchema("the order", "--type date --date-order dmy (or mdy)")
	case decimalMarkUnknown:
		why = "which does not say whether its point is a decimal mark or separates thousands"
		fix = inSchema("the decimal mark", "--type number (for a point), or --type number --decimal-comma")
	case operandLacksUnit:
		unit := c.amounts.UnitOf(o.value)
		why = "because the condition has no unit, and the values have " + series.Join(unitsBeside(c.units, unit), "and")
		example := c.clause
		if len(c.items) > 0 {
			example.operand = c.items[0]
		}
		fix = fmt.Sprintf("give the unit, as in %.80q, or %s", example.String()+" "+unit, inSchema("it", unitFlags))
	case valueLacksUnit:
		why, fix = "which has no unit", inSchema("the unit of plain numbers", unitFlags)
	case unitUnknown:
		why = fmt.Sprintf("whose unit %.40q cannot be converted to %.40q", c.amounts.UnitOf(o.value), c.statedUnit())
		fix = leaveOut
		if !c.hasUnit() {
			fix = inSchema("the unit", unitFlags) + "; or " + leaveOut
		}
	case notInOrder:
		why = fmt.Sprintf("which is not among the ordered values of %.80q", predicate)
		fix = "add it to the allowed values, make it an alias of one, " + leaveOut
	default:
		why, fix = "which cannot be read as a number with a known unit", leaveOut
	}
	return fault.Invalid("where", fmt.Sprintf("%.80q cannot be tested on %.80q of %.80q, %s", c.clause, asOperand(o.value), o.subject, why), fix)
}

// statedUnit is the unit of an operand that is not bare.
func (c *Condition) statedUnit() string {
	if c.hasUnit() {
		return c.description.Unit
	}
	return c.amounts.UnitOf(assertion.Text(c.operand))
}

// unitsBeside names the units of a column for a refusal. Without known ones, its other values are plain numbers.
func unitsBeside(known []string, met string) []string {
	if len(known) == 0 {
		return []string{"no unit", met}
	}
	if slices.Contains(known, met) {
		return known
	}
	return append(slices.Clone(known), met)
}

// asOperand is a value as a condition would have it.
func asOperand(value assertion.ObjectValue) string {
	text, _ := value.Text()
	name, _ := value.Reference()
	return cmp.Or(text, name, value.String())
}
