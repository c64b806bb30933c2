package agreement

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/display"
	"github.com/stemedb/stemedb/lens/measure"
)

// Advice says why some values differ, and how to make them agree.
type Advice struct {
	// Difference is a sentence on how they differ, and Condition says when the description is right.
	Difference, Condition string
	Description           assertion.Schema
	// Flags are those with which stemectl makes that description of the stored one.
	Flags string
}

var numbers = measure.NewReader(&assertion.Schema{Type: assertion.TypeNumber})

// Advise returns the advice on an answer, or nil. The predicate's description may be nil.
func Advise(a *v1.Answer, described *assertion.Schema) *Advice {
	if a.Verdict == v1.VerdictSettled {
		return nil
	}
	d := assertion.Schema{Name: a.Predicate}
	if described != nil && !described.Removed {
		d = *described
	}
	// With many values, or ones that change, two spellings of a number make no dispute.
	all := distinct(slices.Concat(a.Shown, a.Against, a.Previously))
	return cmp.Or(asLooseText(inDispute(a), d), asNumbers(all, d), asLooseCode(inDispute(a), d))
}

// inDispute returns the values of a dispute, beginning with a shown one.
func inDispute(a *v1.Answer) []assertion.ObjectValue {
	return distinct(slices.DeleteFunc(slices.Concat(a.Shown, a.Against), func(v v1.AnswerValue) bool {
		return v.Verdict == v1.VerdictConfirmed || v.Verdict == v1.VerdictSingleSource
	}))
}

// distinct returns each value once, and leaves out denials.
func distinct(listed []v1.AnswerValue) (values []assertion.ObjectValue) {
	for _, v := range listed {
		if !v.Denied && !slices.Contains(values, v.Value) {
			values = append(values, v.Value)
		}
	}
	return values
}

// asLooseText advises loose text if all values would then be one.
func asLooseText(values []assertion.ObjectValue, d assertion.Schema) *Advice {
	if len(values) < 2 || d.LooseText || !slices.Contains([]assertion.ValueType{"", assertion.TypeText, assertion.TypeEntity}, d.Type) {
		return nil
	}
	d.LooseText = true
	if !allEqual(values, &d) {
		return nil
	}
	return &Advice{"The values differ only in accents, punctuation or spaces.", "If those do not matter", d, "--loose-text"}
}

// asLooseCode advises a code with loose text if all values would then be one.
func asLooseCode(values []assertion.ObjectValue, d assertion.Schema) *Advice {
	if len(values) < 2 || d.Type != "" && (d.Type != assertion.TypeCode || d.LooseText) {
		return nil
	}
	d.Type = assertion.TypeCode
	d.LooseText = true
	if !allEqual(values, &d) {
		return nil
	}
	return &Advice{"The values differ only in spaces, brackets or hyphens.", "If they are codes in which those do not matter", d, "--type code --loose-text"}
}

func allEqual(values []assertion.ObjectValue, d *assertion.Schema) bool {
	reader := measure.NewReader(d)
	first := reader.Read(values[0])
	return !slices.ContainsFunc(values[1:], func(v assertion.ObjectValue) bool { return reader.Read(v) != first })
}

// asNumbers advises the type number if two of the values would then be one.
func asNumbers(values []assertion.ObjectValue, d assertion.Schema) *Advice {
	if d.Type != "" {
		return nil
	}
	d.Type = assertion.TypeNumber
	d.LooseText = false // which numbers cannot have
	spellings := map[measure.Reading]string{}
	for _, v := range values {
		if !MayBeNumber(v) {
			continue
		}
		text := display.Value(v)
		reading := numbers.Read(v)
		other, found := spellings[reading]
		if !found {
			spellings[reading] = text
			continue
		}
		how := "may be two ways to write one number"
		if strings.TrimRight(text, "0.,") == strings.TrimRight(other, "0.,") {
			how = "differ only by final zeros"
		}
		return &Advice{fmt.Sprintf("%s and %s %s.", other, text, how), "If they are numbers, and not versions or codes", d, "--type number"}
	}
	return nil
}

// codeShape matches a text with a leading zero, or with more digits than a number keeps.
var codeShape = regexp.MustCompile(`^0\d|[1-9](\D?\d){14,}\D?[1-9]`)

// MayBeNumber reports whether a value is a number, or a text that would lose only its spelling as one.
func MayBeNumber(v assertion.ObjectValue) bool {
	text, _ := v.Text()
	reading := numbers.Read(v)
	return reading.Type == assertion.TypeNumber && reading.Unit == "" && reading.Low == reading.High && !codeShape.MatchString(text)
}
