package console

import (
	"net/url"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

type predicateView struct {
	*v1.Predicate
	Form      *assertion.Predicate
	Questions []answer
	Next      string
}

func predicatePage(v *visit) (*page, error) {
	name := v.Param("name")
	if name == "" {
		return nil, badRequest("The address names no predicate.")
	}
	query := v.list(rowsPerPage)
	query.Subject, query.Predicate = v.scope(), name
	claims, err := v.api.Query(v.ctx, query)
	if err != nil {
		return nil, err
	}
	view := predicateView{Predicate: &v1.Predicate{Name: name}, Next: v.next(claims.NextCursor)}
	if !v.Scoped() {
		if view.Predicate, err = v.api.Predicate(v.ctx, name, v.consistency()); err != nil {
			return nil, err
		}
	}
	view.Form = editable(view.Predicate)
	view.Questions, err = v.answers(questionsOf(claims.Assertions))
	return &page{Template: "predicate", Title: name, Data: view}, err
}

func questionsOf(claims []v1.Assertion) (questions []question) {
	for i := range claims {
		if q := (question{claims[i].Subject, claims[i].Predicate}); !slices.Contains(questions, q) {
			questions = append(questions, q)
		}
	}
	return questions
}

// editable is the description of a predicate, or one that changes nothing if it has none.
func editable(p *v1.Predicate) *assertion.Predicate {
	switch {
	case p.Description != nil:
		return p.Description
	case assertion.ManyValued(p.Name, nil):
		return &assertion.Predicate{Name: p.Name, Values: assertion.ValuesMany}
	}
	return &assertion.Predicate{Name: p.Name, Values: assertion.ValuesOne}
}

func describePredicate(v *visit, form url.Values) error {
	field := func(name string) string { return strings.TrimSpace(form.Get(name)) }
	return v.describe(&assertion.Predicate{
		Name: form.Get("name"), Description: field("description"), Type: assertion.ValueType(field("type")),
		Unit: field("unit"), Values: field("values"), Tolerance: field("tolerance"), Decay: field("decay"),
		DecimalComma: form.Has("decimal_comma"), DateOrder: field("date_order"), Changes: form.Has("changes"), LooseText: form.Has("loose_text"),
		Aliases: strings.FieldsFunc(form.Get("aliases"), func(r rune) bool { return r == '\r' || r == '\n' }),
	})
}

func (v *visit) describe(d *assertion.Predicate) error {
	slices.Sort(d.Aliases)
	d.Aliases = slices.Compact(d.Aliases)
	_, err := v.api.DescribePredicate(v.ctx, d)
	return err
}
