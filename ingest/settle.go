package ingest

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
)

// settle stores a decision, and withdraws those on the same question under its other names,
// which would otherwise outlive it.
func (w *write) settle(decision *assertion.Settlement) (*v1.AssertResponse, error) {
	var settled []assertion.Question
	err := w.config.Engine.With(w.bounded(), query.Options{Scope: w.scope()}, func(r query.Reader) (err error) {
		settled, err = r.SettledAs(assertion.Question{Subject: decision.Subject, Predicate: decision.Predicate})
		return err
	})
	if err != nil {
		return nil, err
	}
	var entries []assertion.Entry
	for _, other := range settled {
		if other.Subject != decision.Subject || other.Predicate != decision.Predicate {
			entries = append(entries, &assertion.Settlement{Subject: other.Subject, Predicate: other.Predicate, Reason: decision.Reason, By: decision.By})
		}
	}
	if decision.Value == nil && len(entries) > 0 { // report on an entry that really reopens something
		return w.put(entries[0], append(entries[1:], decision)...)
	}
	return w.put(decision, entries...)
}
