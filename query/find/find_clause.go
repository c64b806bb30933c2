package find

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/internal/fault"
)

// operators are those of a condition; one that begins with another comes first.
var operators = []string{"!=", "<=", ">=", "==", "<", ">", "=", ":", "~"}

const (
	// referenceMark begins a printed reference, which people copy into conditions.
	referenceMark = "→"
	// negationMark begins a condition that keeps the subjects which fail the rest of it.
	negationMark = "!"
	// maxSplits bounds the positions at which a condition's predicate may end, or a second condition begin.
	maxSplits = 8
	// ConditionFix tells a client how to write a condition.
	ConditionFix = "write a predicate, one of : != < <= > >= ~, and a value, as in treats:obesity, price<200 or class=[A, B]"
)

var (
	// listItem matches the first item of a list, with the comma after it.
	listItem = regexp.MustCompile(`^\s*("(?:[^"\\]|\\.)*"|'[^']*'|[^,]*?)\s*(?:,|$)`)
	// connective matches a word with which other languages join two conditions.
	connective = regexp.MustCompile(`(?i)\s(?:or|and)[\s(]+|(?:\|\||&&)[\s(]*`)
)

// clause is a condition as it was written. Without an operator it asks for any answer.
type clause struct {
	Predicate, operator, operand string
	negated                      bool
	// items are the values of an operand in brackets.
	items []string
}

func (c clause) String() string {
	if c.negated {
		return negationMark + c.Predicate + c.operator + c.operand
	}
	return c.Predicate + c.operator + c.operand
}

func (c clause) isEquality() bool {
	return c.operator == ":" || c.operator == "=" || c.operator == "=="
}

func (c clause) isOrdering() bool { return strings.ContainsAny(c.operator, "<>") }

// splitClause returns the ways to read a condition, the shortest predicate first. There can
// be several because names and values may contain operators, as in dc:source:https://a.
func splitClause(text string) (readings []clause) {
	for i := 0; i < len(text) && len(readings) < maxSplits; i++ {
		for _, operator := range operators {
			if operand, ok := strings.CutPrefix(text[i:], operator); ok {
				readings = append(readings, clause{Predicate: strings.TrimSpace(text[:i]), operator: operator, operand: strings.TrimSpace(operand)})
				i += len(operator) - 1
				break
			}
		}
	}
	return append(readings, clause{Predicate: strings.TrimSpace(text)})
}

// usage reports whether a predicate is in use.
type usage func(predicate string) (bool, error)

// parseClause reads a condition, and reports whether its predicate is in use.
func parseClause(text string, inUse usage) (c clause, used bool, err error) {
	c, used, err = longestReading(text, inUse)
	if rest, marked := strings.CutPrefix(text, negationMark); marked && !used && err == nil {
		c, used, err = longestReading(rest, inUse)
		c.negated = true
	}
	if err != nil {
		return c, false, err
	}
	if c.Predicate == "" || c.operator != "" && c.operand == "" {
		return c, false, fault.Invalid("where", fmt.Sprintf("%.80q lacks a predicate or a value", text), ConditionFix)
	}

	var bare []string // the parts that are not in quotes, and so may hide a second condition
	if !used {
		bare = append(bare, c.Predicate+c.operator)
	}

	operand, quoted := unquote(c.operand, `"`)
	c.operand = operand
	inBrackets := strings.HasPrefix(operand, "[") && strings.HasSuffix(operand, "]")
	switch {
	case quoted:
	case inBrackets && (c.isEquality() || c.operator == "!="):
		for _, written := range splitList(operand[1 : len(operand)-1]) {
			item, quoted := unquote(written, `"'`)
			c.items = append(c.items, item)
			if !quoted {
				bare = append(bare, item)
			}
		}
	default:
		bare = append(bare, operand)
	}
	return c, used, refuseSecondCondition(text, strings.Join(bare, ","), inUse)
}

// longestReading returns the reading with the longest predicate that is in use, or else that with the shortest.
func longestReading(text string, inUse usage) (_ clause, used bool, err error) {
	readings := splitClause(text)
	for _, reading := range slices.Backward(readings) {
		if reading.Predicate == "" {
			break
		}
		if used, err := inUse(reading.Predicate); used || err != nil {
			return reading, used, err
		}
	}
	return readings[0], false, nil
}

// splitList returns the items of a list as they are written, without the empty ones.
func splitList(list string) (items []string) {
	for list != "" {
		match := listItem.FindStringSubmatch(list)
		if match[1] != "" {
			items = append(items, match[1])
		}
		list = list[len(match[0]):]
	}
	return items
}

// unquote returns the value that a text stands for, and whether it is in one of some kinds of quotes.
func unquote(written, quotes string) (value string, quoted bool) {
	written = strings.TrimPrefix(written, referenceMark)
	last := len(written) - 1
	if last < 1 || written[0] != written[last] || !strings.Contains(quotes, written[:1]) {
		return written, false
	}
	if written[0] == '\'' { // as Python prints a list
		return written[1:last], true
	}

	value, err := strconv.Unquote(written)
	if err != nil {
		return written, false
	}
	return value, true
}

// refuseSecondCondition fails if, in the unquoted part of a condition, a word such as OR is followed by a predicate in
// use with an operator. Any other OR belongs to the value, as in license=MIT OR Apache-2.0.
func refuseSecondCondition(text, bare string, inUse usage) error {
	for _, at := range connective.FindAllStringIndex(bare, maxSplits) {
		rest, negated := strings.CutPrefix(bare[at[1]:], negationMark)
		for _, second := range splitClause(rest) {
			if second.Predicate == "" || second.operator == "" && !negated {
				continue
			}

			used, err := inUse(second.Predicate)
			if err != nil {
				return err
			}
			if used {
				return fault.Invalid("where", fmt.Sprintf("%.80q joins two conditions with %s", text, strings.Trim(bare[at[0]:at[1]], " \t(")),
					"list the values of one predicate as in class=[A, B], give conditions that must all hold separately, or put the value in double quotes")
			}
		}
	}
	return nil
}
