package console

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/presentation"
	"github.com/stemedb/stemedb/internal/text/series"
)

// This file lays out a v1.Answer. The server has decided everything in it.

// answer is what templates print of a question.
type answer struct{ *v1.Answer }

func (a answer) Question() question { return question{a.Subject, a.Predicate} }

func (a answer) Word() verdict { return verdict(a.Verdict) }

// SinceDay and SinceMoment say since when the answer has held. They are empty unless that was asked for.
func (a answer) SinceDay() string    { return a.SinceText(day) }
func (a answer) SinceMoment() string { return a.SinceText(moment) }

// NeedsAttention reports whether the question waits for a person, which it does not if a standing rule decides it.
func (a answer) NeedsAttention() bool { return presentation.Waits(a.Verdict, a.Rule) }

// Numeric reports whether the answer consists of numbers. A text of digits may be a code, and is none.
func (a answer) Numeric() bool {
	return len(a.Shown) > 0 && !slices.ContainsFunc(a.Shown, func(x v1.AnswerValue) bool { return !isNumber(x.Value) })
}

func isNumber(x assertion.ObjectValue) bool {
	_, ok := x.Number()
	return ok
}

// listedValue is the beginning of a value that stands among others.
func listedValue(x v1.AnswerValue) string {
	const width = 40
	return withoutEscapes(series.Statement(clip(width, x.Text), x.Denied))
}

// quotedValue is a user's text in the quotes of strconv.Quote, as answers and the importer's messages have it.
var quotedValue = regexp.MustCompile(`"(?:[^"\\\n]|\\.)*"`)

// withoutEscapes puts the quoted values of a text in curly quotes, if one of them has a quote of its own. The API's
// texts escape that with a backslash, and cannot change because receipts sign them.
func withoutEscapes(text string) string {
	if !strings.Contains(text, `\"`) {
		return text
	}

	return quotedValue.ReplaceAllStringFunc(text, func(quoted string) string {
		plain, err := strconv.Unquote(quoted)
		if err != nil {
			return quoted
		}
		return "“" + plain + "”"
	})
}

// Wording is the answer's text. That of a single value is as it was stored.
func (a answer) Wording() string {
	if len(a.Shown) < 2 {
		return a.Text
	}
	return withoutEscapes(a.Text)
}

// Why is the answer's reason.
func (a answer) Why() string { return withoutEscapes(a.Reason) }

// Headline is the answer's text. That of a single value can link to a subject or to its full text.
func (a answer) Headline() value {
	if len(a.Shown) == 1 {
		return answerValue{AnswerValue: a.Shown[0]}.Label()
	}
	return textValue(a.Wording())
}

// answerValue is a value of an answer, with the part that it plays there.
type answerValue struct {
	v1.AnswerValue
	Role string
}

// Listed are all values of the answer, the shown ones first.
func (a answer) Listed() []answerValue {
	return slices.Concat(inRole("Answer", a.Shown), inRole("Against", a.Against),
		inRole("Compatible", a.Compatible), inRole("Previously", a.Previously))
}

// Objects are the listed values themselves.
func (a answer) Objects() (objects []assertion.ObjectValue) {
	for _, x := range a.Listed() {
		objects = append(objects, x.Value)
	}
	return objects
}

func inRole(role string, values []v1.AnswerValue) []answerValue {
	listed := make([]answerValue, len(values))
	for i, x := range values {
		listed[i] = answerValue{x, role}
	}
	return listed
}

func (x answerValue) Word() verdict { return verdict(x.Verdict) }

func (x answerValue) Label() value {
	label := textValue(x.Text)
	if name, ok := x.Value.Reference(); ok && name == x.Text {
		label.Entity = name
	}
	label.Key = valueKey(x.Value)
	return label
}

// Besides counts the value's sources other than the strongest.
func (x answerValue) Besides() int { return max(int(x.Voices), len(x.Sources), 1) - 1 }

// Unnamed counts the value's sources that the answer does not name.
func (x answerValue) Unnamed() int { return max(int(x.Voices)-len(x.Sources), 0) }

// answers asks questions for which a list has brought no answer.
func (v *visit) answers(questions []question) ([]answer, error) {
	all := make([]answer, len(questions))
	for i, q := range questions {
		var err error
		if all[i], err = v.answer(q); err != nil {
			return nil, err
		}
	}
	return all, nil
}

func (v *visit) answer(q question) (answer, error) {
	found, err := v.api.Answer(v.ctx, v.about(q, 0))
	if err != nil {
		return answer{}, err
	}
	return answer{&found.Answer}, nil
}
