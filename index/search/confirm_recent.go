package search

import "github.com/stemedb/stemedb/assertion"

// recentClaims are tried first to confirm a candidate with over twice as many.
const recentClaims = 16

// readMatching reads as much of a candidate as tells how it matches the query. Most are found by their names or by
// a recent value, and their long histories then need not be read.
func (r *Result) readMatching(doc uint32, q assertion.Question) (*facts, error) {
	if r.neighbours[doc] != nil { // its embedding is checked against all values
		return r.reader.read(q)
	}

	recent, err := r.reader.readRecent(q)
	if err != nil {
		return nil, err
	}
	if recent != nil && r.explains(recent, doc) {
		return recent, nil
	}
	return r.reader.read(q)
}

// explains reports whether some of the texts of a question match each word as well as its whole document does. In a
// search by value, each value that matches is a result, so values explain a word only if none was omitted.
func (r *Result) explains(f *facts, doc uint32) bool {
	best := make(weights, len(r.matcher.words))
	for _, t := range f.texts {
		if t.field != fieldValue || !r.query.ByValue || f.omitted == 0 {
			best, _ = r.raise(best, t)
		}
	}

	for i, w := range r.matcher.words {
		for _, c := range w.clauses {
			if c.weight > best[i] && c.docs.Contains(doc) {
				return false
			}
		}
	}
	return true
}

// readRecent returns the names of a large question with its newest claims. It returns nil for a small one, and for
// one with values that the store does not count: those of periods, denials and decisions.
func (r *factReader) readRecent(q assertion.Question) (*facts, error) {
	large, err := r.view.HasMoreThan(q.Subject, q.Predicate, 2*recentClaims)
	if err != nil {
		return nil, err
	}
	if !large {
		return nil, nil
	}

	values, qualified, err := r.view.CountValues(q.Subject, q.Predicate)
	if err != nil {
		return nil, err
	}
	settlement, err := r.view.Settlement(q.Subject, q.Predicate)
	if err != nil {
		return nil, err
	}
	if qualified > 0 || settlement != nil {
		return nil, nil
	}

	f := &facts{Question: q, cut: values > maxValues}
	f.claims, f.partial, err = r.view.Newest(q.Subject, q.Predicate, recentClaims, maxScanned)
	if err != nil {
		return nil, err
	}
	if !f.partial || len(f.claims) == 0 { // the others are those of retracted sources
		return nil, nil
	}

	if err := r.readNames(f); err != nil {
		return nil, err
	}
	if err := r.addClaimTexts(f); err != nil {
		return nil, err
	}
	f.omitted = max(int(values)-len(f.values), 0)
	return f, nil
}
