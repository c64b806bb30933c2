package erasure

import (
	"bytes"
	"math"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// examineEntry adds a redaction for an entry other than a claim, if it needs one.
func (p *Planner) examineEntry(view View, e *assertion.Event) (err error) {
	r := assertion.Redaction{Position: e.Commit.Position}
	if !p.takesWhole(e.Entry) {
		if r.Fields, err = p.fieldsOf(view, e.Entry); err != nil || r.Fields == 0 {
			return err
		}
	}
	if r.Hash, err = assertion.EntryHash(e.Entry); err != nil {
		return err
	}
	p.plan.Redactions = append(p.plan.Redactions, r)
	p.Summary.Entries[e.Kind.String()]++
	return nil
}

func (p *Planner) takesWhole(entry assertion.Entry) bool {
	switch e := entry.(type) {
	case *assertion.Alias:
		return p.takesSubject(e.Name) || p.takesSubject(e.Canonical)
	case *assertion.Label:
		return p.takesSubject(e.Subject) || p.takesText(e.Predicate)
	case *assertion.Settlement:
		return p.takesSubject(e.Subject) || p.takesText(e.Predicate)
	case *assertion.Predicate:
		return p.takesText(e.Name)
	case *assertion.Epoch:
		return p.takesText(e.Name)
	case *assertion.Supersession: // the reason may quote the claim that took the other's place
		return e.By != nil && p.claims[*e.By] || p.takesText(e.Reason)
	case *assertion.Computed: // models name agents and predicates, but no subjects or values
		for predicate := range p.predicates {
			if bytes.Contains(e.Data, []byte(predicate)) {
				return true
			}
		}
	}
	return false
}

// fieldsOf selects the texts to blank in an entry that stays.
func (p *Planner) fieldsOf(view View, entry assertion.Entry) (fields uint64, err error) {
	requested := false
	switch e := entry.(type) {
	case *assertion.Source:
		requested = slices.Contains(p.request.Sources, e.Hash)
	case *assertion.Label:
		fields, err = p.valueFields(view, statement{e.Subject, e.Predicate, e.Object})
	case *assertion.Settlement:
		if e.Value != nil {
			fields, err = p.valueFields(view, statement{e.Subject, e.Predicate, *e.Value})
		}
		cites := slices.ContainsFunc(e.Evidence, func(h assertion.Hash) bool { return p.claims[h] })
		if (cites || fields != 0) && e.Reason != assertion.ErasedText {
			fields |= assertion.FieldReason
		}
	}
	for i, text := range assertion.Texts(entry) {
		if text != "" && text != assertion.ErasedText && (requested || p.takesText(text)) {
			fields |= 1 << i
		}
	}
	return fields, err
}

// valueFields selects the value of a label or settlement if it names the person, or if only
// erased claims have stated it.
func (p *Planner) valueFields(view View, s statement) (uint64, error) {
	if p.takesValue(s.value) {
		return assertion.FieldValue, nil
	}
	if !p.values[s] {
		return 0, nil
	}
	question := assertion.Filter{Subject: s.subject, Predicate: s.predicate, Lifecycles: assertion.Lifecycles(),
		Superseded: true, Retracted: true, Quarantined: true}
	stated := false
	_, err := view.Walk(question, math.MaxInt, func(c *assertion.Claim) bool {
		stated = c.Object == s.value && !p.claims[c.Hash]
		return !stated
	})
	if stated {
		return 0, err
	}
	return assertion.FieldValue, err
}
