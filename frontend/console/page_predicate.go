package console

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/descriptions"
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
	view.Form, err = v.editable(view.Predicate)
	if err != nil {
		return nil, err
	}
	for _, row := range v.predicateRows(counts) {
		if row.Predicate == view.Form.Name {
			view.Answers = &row
		}
	}
	return &page{Template: "predicate", Title: name, Poll: view.Behind.poll(0), Data: view}, nil
}

// editable is the description from which a change to a predicate starts.
func (v *visit) editable(p *v1.Predicate) (*assertion.Predicate, error) {
	return descriptions.Editable(p, func(name string) (*v1.Predicate, error) { return v.api.Predicate(v.ctx, name, v.consistency()) })
}

func describePredicate(v *visit, form url.Values) error {
	field := func(name string) string { return strings.TrimSpace(form.Get(name)) }
	lines := func(name string) []string {
		return strings.FieldsFunc(form.Get(name), func(r rune) bool { return r == '\r' || r == '\n' })
	}
	d := &assertion.Predicate{
		Name: form.Get("name"), Description: field("description"), Type: assertion.ValueType(field("type")),
		Unit: field("unit"), Values: field("values"), Tolerance: field("tolerance"), Decay: field("decay"),
		DecimalComma: form.Has("decimal_comma"), DateOrder: field("date_order"), Changes: form.Has("changes"), LooseText: form.Has("loose_text"),
		Aliases: lines("aliases"), RivalsWithin: field("rivals_within"),
	}
	// A rule is sent only if the visitor has edited it, because somebody else may have set it since.
	if prefer := lines("prefer"); !slices.Equal(prefer, form["preferred"]) {
		d.Prefer = append([]string{}, prefer...)
	}
	if field("lens") != field("lens_before") {
		d.Lens = cmp.Or(field("lens"), assertion.DefaultLens)
	}
	return v.describe(d)
}

func (v *visit) describe(d *assertion.Predicate) error {
	slices.Sort(d.Aliases)
	d.Aliases = slices.Compact(d.Aliases)
	answer, err := v.api.DescribePredicate(v.ctx, d)
	if err != nil {
		return err
	}

	for _, warning := range answer.Warnings {
		if warning.Field != "prefer" {
			v.warnings = append(v.warnings, warning.Message)
		}
	}
	return nil
}
