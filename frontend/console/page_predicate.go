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
	Form *assertion.Predicate
	// Answers is nil if the predicate is not among those that were counted.
	Answers *predicateRow
	Behind  *behind
	// Unlisted says that there are too many predicates to tell whether it has answers.
	Unlisted bool
}

func predicatePage(v *visit) (*page, error) {
	name := v.Param("name")
	if name == "" {
		return nil, badRequest("The address names no predicate.")
	}
	counts, err := v.counts("", v.consistency())
	if err != nil {
		return nil, err
	}
	view := predicateView{Behind: v.behind("Its answers", counts.Freshness), Unlisted: counts.NextCursor != ""}
	if view.Predicate, err = v.api.Predicate(v.ctx, name, v.consistency()); err != nil {
		return nil, err
	}
	view.Form = editable(view.Predicate)
	for _, row := range v.predicateRows(counts) {
		if row.Predicate == view.Form.Name {
			view.Answers = &row
		}
	}
	return &page{Template: "predicate", Title: name, Poll: view.Behind.poll(0), Data: view}, nil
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
