package console

import (
	"net/http"
	"net/url"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/presentation"
)

// recurringEntry is two values that stand against each other in several disputes.
type recurringEntry struct {
	v1.RecurringPair
	ID, Back string
	// Choices are the buttons, each with the alias that it makes.
	Choices []assertion.Alias
}

// pairID names two values or records in a page, in either order.
func pairID(a, b string) string { return "p-" + digest(min(a, b), max(a, b)) }

func (w *workView) recurringValues(string) (string, error) {
	v, query := w.v, w.Filter.query(w.v)
	query.Limit = v1.MaxLimit
	found, err := v.api.Recurring(v.ctx, query)
	if err != nil {
		return "", err
	}
	w.LeftOut = presentation.KeepJoinable(found, entriesPerPage)
	w.Total, w.Index, w.Recurring = found.Total, found.Index, found
	for _, p := range found.Pairs {
		predicate := p.Predicates[0]
		e := recurringEntry{RecurringPair: p, ID: pairID(p.Values[0], p.Values[1]) + digest(predicate), Back: w.Here}
		if v.Reviewer() {
			e.Choices = []assertion.Alias{
				{Name: p.Values[1], Canonical: p.Values[0], Predicate: predicate},
				{Name: p.Values[0], Canonical: p.Values[1], Predicate: predicate},
			}
		}
		w.Values = append(w.Values, e)
	}
	predicate := v.Param(predicateOfPair)
	if predicate == "" {
		return "", nil
	}
	err = w.notePair(func(alias, shown string) (bool, error) {
		return v.hasAlias(assertion.Alias{Name: alias, Canonical: shown, Predicate: predicate})
	})
	if w.Answered != nil {
		w.Answered.ID += digest(predicate)
		w.Answered.Predicate = predicate
	}
	return "", err
}

// predicateOfPair is the parameter that names the predicate of the two values in a page's address.
// The parameter "predicate" is the desk's filter.
const predicateOfPair = "of"

// hasAlias reports whether an alias for one predicate holds.
func (v *visit) hasAlias(alias assertion.Alias) (bool, error) {
	found, err := v.aliasesOfValues(alias)
	return slices.ContainsFunc(found, func(a v1.Alias) bool { return a.Alias == alias }), err
}

// aliasesOfValues returns the aliases for a predicate that name one of the two values of a pair.
func (v *visit) aliasesOfValues(pair assertion.Alias) (found []v1.Alias, _ error) {
	values := []string{pair.Name, pair.Canonical}
	query := client.Query{Predicate: pair.Predicate, Limit: v1.MaxLimit, Consistency: v.consistency()}
	for {
		page, err := v.api.Aliases(v.ctx, query)
		if err != nil {
			return nil, err
		}

		for _, a := range page.Aliases {
			if slices.Contains(values, a.Name) || slices.Contains(values, a.Canonical) {
				found = append(found, a)
			}
		}
		if page.NextCursor == "" {
			return found, nil
		}
		query.Cursor = page.NextCursor
	}
}

// pairOutcome is the notice of what a form has made of two values or records.
type pairOutcome struct {
	ID, A, B string
	Joined   bool
	// Predicate is that of two values.
	Predicate string
}

// notePair asks how the pair in the page's address stands now, so that a link cannot make the page say anything untrue.
func (w *workView) notePair(joined func(a, b string) (bool, error)) (err error) {
	if a, b := w.v.Param("a"), w.v.Param("b"); a != "" && b != "" {
		w.Answered = &pairOutcome{ID: pairID(a, b), A: a, B: b}
		w.Answered.Joined, err = joined(a, b)
	}
	return err
}

// pairForm serves a form about two values or records, and returns to the desk, which then says how they stand.
func pairForm(do func(v *visit, form url.Values) (a, b string, err error)) func(*visit, url.Values) (*page, error) {
	return func(v *visit, form url.Values) (*page, error) {
		a, b, err := do(v, form)
		if err != nil {
			return nil, err
		}
		back, err := url.Parse(v.Here())
		if err != nil {
			return nil, badRequest("The form does not say where to return.")
		}
		params := back.Query()
		params.Set("a", a)
		params.Set("b", b)
		if form.Has("predicate") {
			params.Set(predicateOfPair, form.Get("predicate"))
		}
		back.RawQuery = params.Encode()
		return v.redirect(back.String())
	}
}

// makeEqual makes one value an alias of the one to show, for one predicate, or takes that back.
func makeEqual(v *visit, form url.Values) (alias, shown string, err error) {
	alias, shown = form.Get("alias"), form.Get("canonical")
	predicate := form.Get("predicate")
	if predicate == "" {
		return alias, shown, badRequest("The form names no predicate. Reload the page and try again.")
	}
	if form.Has("removed") {
		return alias, shown, separateNames(v, form)
	}

	equal := assertion.Alias{Name: alias, Canonical: shown, Predicate: predicate}
	others, err := v.aliasesOfValues(equal)
	if err != nil {
		return "", "", err
	}
	// A further spelling of the value to show is no rival.
	if err := v.checkAliases(others, func(a assertion.Alias) bool { return a.Canonical == shown }); err != nil {
		return "", "", err
	}

	_, err = v.api.SetAlias(v.ctx, &equal)
	if err == nil && len(v.warnings) > 0 { // the desk's outcome would say that it works
		err = &refusal{http.StatusConflict, "The alias is stored, but " + v.warnings[0]}
	}
	return alias, shown, err
}
