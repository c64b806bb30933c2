package console

import (
	"cmp"
	"encoding/json"
	"net/url"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/descriptions"
)

type predicateView struct {
	*v1.Predicate
	Form *assertion.Schema
	// Answers is nil if the predicate is not among those that were counted.
	Answers *predicateRow
	Behind  *behind
	// Unlisted says that there are too many predicates to tell whether it has answers.
	Unlisted bool
}

// Shown is the schema that the form is filled with, so that only what the visitor edits is sent.
func (p predicateView) Shown() (string, error) {
	raw, err := json.Marshal(p.Form)
	return string(raw), err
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
func (v *visit) editable(p *v1.Predicate) (*assertion.Schema, error) {
	return descriptions.Editable(p, func(name string) (*v1.Predicate, error) { return v.api.Predicate(v.ctx, name, v.consistency()) })
}

func describePredicate(v *visit, form url.Values) error {
	field := func(name string) string { return strings.TrimSpace(form.Get(name)) }
	lines := func(name string) []string {
		return strings.FieldsFunc(form.Get(name), func(r rune) bool { return r == '\r' || r == '\n' })
	}
	d := &assertion.Schema{
		Name: form.Get("name"), Description: field("description"), Type: assertion.ValueType(field("type")),
		Unit: field("unit"), Values: field("values"), Tolerance: field("tolerance"), Decay: field("decay"),
		DecimalComma: form.Has("decimal_comma"), DateOrder: field("date_order"), Changes: form.Has("changes"), LooseText: form.Has("loose_text"),
		Aliases: lines("aliases"), RivalsWithin: field("rivals_within"), Allow: lines("allow"), Ordered: form.Has("ordered"),
		Prefer: lines("prefer"), Lens: field("lens"),
	}
	if len(d.Prefer) == 0 {
		d.Prefer = nil
	}

	var shown assertion.Schema
	if err := json.Unmarshal([]byte(cmp.Or(form.Get("shown"), "{}")), &shown); err != nil {
		return badRequest("The form is damaged. Open the page again.")
	}

	fields := descriptions.Difference(&shown, d)
	v.edited = func(name string) bool {
		_, edited := fields[name]
		return edited
	}
	return v.changeSchema(d.Name, fields)
}

func (v *visit) changeSchema(name string, fields descriptions.Fields) error {
	_, err := v.api.ChangePredicate(v.asSeen(), name, fields)
	return err
}
