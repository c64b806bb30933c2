package search

import (
	"cmp"
	"slices"

	"github.com/RoaringBitmap/roaring/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
)

// The index has one document for a question, however many values that has. Single values are
// ranked when they are searched for, by reading the best questions with several values from the
// store. A document scores at least as high as any of its values, so the best come first.
const (
	maxOpened      = 200     // questions
	maxOpenedBytes = 8 << 20 // of their values, each with claimBytes more
	claimBytes     = 128
	// listable is how many values an answer lists in any case.
	listable = 10
)

// divisible reports whether each value is a result of its own: if the values do not exclude each
// other, or if an answer might not list the one that matched.
func (f *facts) divisible() bool {
	values := len(f.values) + f.omitted
	return values > listable || values > 1 && assertion.ManyValued(f.Predicate, f.description)
}

// weights has, for each word of the query, the weight of the best way in which some texts match it.
type weights []float64

// valueMatch is a value that matches a word better than the rest of its question does.
type valueMatch struct {
	fieldText
	weights weights // together with the rest of the question
}

// questionMatch is how the texts of one question match the query.
type questionMatch struct {
	names  weights // of all texts but the values; nil if none matches
	values []valueMatch
	// asked says that the query names the predicate, and so may mean all its values.
	asked bool
}

// raise returns the weights with the matches of a text, in a copy if that changes them.
func (r *Result) raise(before weights, t fieldText) (after weights, raised bool) {
	after = before
	for _, term := range r.reader.termsOf(t) {
		for _, use := range r.matcher.byTerm[term] {
			at := slices.Index(r.matcher.words, use.word)
			if after != nil && after[at] >= use.weight {
				continue
			}
			if !raised {
				after, raised = make(weights, len(r.matcher.words)), true
				copy(after, before)
			}
			after[at] = use.weight
		}
	}
	return after, raised
}

// match compares each value of a question with the query. Conditions on claims apply to the values
// of a divisible question, since those are results by themselves.
func (r *Result) match(f *facts) (m questionMatch, err error) {
	for _, t := range f.texts {
		if t.field != fieldValue {
			m.names, _ = r.raise(m.names, t)
		}
		if t.field == fieldPredicate || t.field == fieldPredicateAlias {
			_, named := r.raise(nil, t)
			m.asked = m.asked || named
		}
	}
	var selected map[string]bool
	if f.divisible() && r.query.narrowsClaims() {
		claims, err := r.selectedClaims(f)
		if err != nil {
			return m, err
		}
		selected = map[string]bool{}
		for _, claim := range claims {
			selected[spell(claim.Object)] = true
		}
	}
	for _, t := range f.texts {
		if t.field == fieldValue && (selected == nil || selected[t.text]) {
			if with, raised := r.raise(m.names, t); raised {
				m.values = append(m.values, valueMatch{t, with})
			}
		}
	}
	return m, nil
}

// score adds up as matcher.rank does, so that values and documents can be compared.
func (m *matcher) score(of weights) float64 {
	var sum float64
	for i, weight := range of {
		if weight > 0 {
			sum += m.importance(m.words[i]) * weight
		}
	}
	return float64(float32(sum))
}

// bestValues sorts the values of a question. Of equals the shorter comes first, of which the match covers more.
func (m *matcher) bestValues(q questionMatch) []ranked {
	values := make([]ranked, len(q.values))
	for i := range q.values {
		values[i] = ranked{score: m.score(q.values[i].weights), value: &q.values[i].text}
	}
	slices.SortFunc(values, func(a, b ranked) int {
		return cmp.Or(cmp.Compare(b.score, a.score), cmp.Compare(len(*a.value), len(*b.value)), cmp.Compare(*a.value, *b.value))
	})
	seen := map[string]bool{}
	return slices.DeleteFunc(values, func(v ranked) bool {
		folded := foldText(*v.value)
		repeated := seen[folded]
		seen[folded] = true
		return repeated
	})
}

func foldText(text string) string { return measure.Fold(assertion.Text(text)) }

// rankValues is matcher.rank with single values in the place of divisible questions.
func (r *Result) rankValues(s *Snapshot, docs *roaring.Bitmap, limit int) ([]ranked, error) {
	several := roaring.And(docs, s.with(flagDisputable))
	opened, matches, err := r.open(r.matcher.rank(several, maxOpened))
	if err != nil {
		return nil, err
	}
	var ranking []ranked
	for i, question := range opened {
		results := r.resultsOf(question, matches[i])
		r.Total += len(results) - 1
		ranking = append(ranking, results...)
	}
	// The questions that were not read may owe their scores to several values, so they come after those that were.
	unread := several.Clone()
	for _, question := range opened {
		unread.Remove(question.doc)
	}
	if rest := r.matcher.rank(unread, limit); len(rest) > 0 {
		scale := 1.0
		for _, read := range ranking {
			scale = min(scale, read.score/rest[0].score)
		}
		for _, question := range rest {
			question.score *= scale
			ranking = append(ranking, question)
		}
	}
	ranking = append(ranking, r.matcher.rank(roaring.AndNot(docs, several), limit)...)
	slices.SortStableFunc(ranking, bestFirst)
	return ranking[:min(len(ranking), limit)], nil
}

// open reads the first questions of a ranking, and lets each value of a divisible one count as a
// document in the frequencies of the words.
func (r *Result) open(ranking []ranked) (opened []ranked, matches []questionMatch, err error) {
	for size := 0; len(opened) < len(ranking) && size < maxOpenedBytes; {
		question := ranking[len(opened)]
		f, err := r.readMatching(question.doc, questionOf(string(question.id)))
		if err != nil {
			return nil, nil, err
		}
		var m questionMatch
		if f != nil {
			if m, err = r.match(f); err != nil {
				return nil, nil, err
			}
			size += f.valueBytes + claimBytes*max(len(f.values), len(f.claims))
			if f.divisible() {
				r.divided[question.doc] = f
				r.matcher.countValues(question.doc, m, min(len(f.values)+f.omitted, maxValues))
			}
			if f.cut {
				r.Cut = append(r.Cut, f.Question)
			}
		}
		opened, matches = append(opened, question), append(matches, m)
	}
	return opened, matches, nil
}

func (m *matcher) countValues(doc uint32, q questionMatch, values int) {
	m.moreDocs += values - 1
	for i, w := range m.words {
		matching := values
		if q.names == nil || q.names[i] == 0 {
			matching = 0
			for _, v := range q.values {
				if v.weights[i] > 0 {
					matching++
				}
			}
		}
		if w.docs.Contains(doc) {
			w.moreDocs += max(matching-1, 0)
		}
	}
}

// resultsOf returns the matching values of a divisible question, and the question as a whole if
// that is what matches. Any other question is one result with the score of its best value.
func (r *Result) resultsOf(question ranked, m questionMatch) (results []ranked) {
	values := r.matcher.bestValues(m)
	if r.divided[question.doc] == nil && len(values) > 0 {
		question.score = values[0].score
		return []ranked{question}
	}
	for _, v := range values {
		v.doc, v.id = question.doc, question.id
		results = append(results, v)
	}
	if m.names != nil && (m.asked || len(values) == 0) {
		question.score = r.matcher.score(m.names)
		results = append(results, question)
	}
	return results
}

// matchedValue says which value a confirmed candidate stands for, if any.
func (r *Result) matchedValue(c Candidate, f *facts, hit *Hit) error {
	text := c.value
	if r.divided[c.doc] == nil {
		m, err := r.match(f)
		if err != nil || len(m.values) == 0 || f.divisible() && m.asked {
			return err
		}
		values := r.matcher.bestValues(m)
		text, hit.MoreValues = values[0].value, f.divisible() && len(values) > 1
	}
	if text != nil {
		at := slices.IndexFunc(f.values, func(v assertion.ObjectValue) bool { return spell(v) == *text })
		hit.Value, hit.Alone = &f.values[at], f.divisible()
	}
	return nil
}
