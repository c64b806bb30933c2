package review

import (
	"fmt"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// rule is a lens for all predicates, or a source that is preferred for one.
type rule struct {
	lens      string
	predicate string
	source    assertion.Hash
}

// id is the same in every report, and safe to type into a shell.
func (x rule) id() string {
	if x.lens != "" {
		return x.lens
	}
	return fmt.Sprintf("%.4x", blake3.Sum256(append(x.source[:], x.predicate...)))
}

// addTo returns a copy of a predicate's description, which may be nil, with the rule.
func (x rule) addTo(predicate string, d *assertion.Schema, sourceName string) *assertion.Schema {
	with := assertion.DescriptionOf(predicate, d)
	if x.lens != "" {
		with.Lens = x.lens
	} else {
		with.PreferFirst(x.source, sourceName)
	}
	return with
}

// whatIfView is a view for answering one question several times. It reads the claims once, and can pretend
// that there is no decision, or that the predicate has another description.
type whatIfView struct {
	query.View
	reader query.Reader
	ask    query.Ask
	// undecided hides the decisions, and description replaces the stored one unless it is nil.
	undecided   bool
	description *assertion.Schema
	scans       map[scanKey]scan
}

type scanKey struct {
	assertion.Question
	most, scan int
}

type scan struct {
	claims    []*assertion.Claim
	read      int
	truncated bool
}

// answer is a question as one whatIfView has read and resolved it.
type answer struct {
	query.QuestionInput
	*lens.Judgement
	// learnt says that the lens may have learnt from gold labels.
	learnt bool
}

func newTrial(r query.Reader, q assertion.Question) *whatIfView {
	t := &whatIfView{View: r.View, reader: r, scans: map[scanKey]scan{},
		ask: query.Ask{Aliases: true, EverySource: true, Terse: true, Scan: query.ShortScan}.About(q.Subject, q.Predicate)}
	t.reader.View = t
	return t
}

// answer resolves the question by its standing rules, under another description unless that is nil.
func (t *whatIfView) answer(description *assertion.Schema) (*answer, error) {
	t.description = description
	q, resolution, err := t.reader.ResolveOneOfMany(t.ask, query.ParsedDefaultLens)
	if err != nil {
		return nil, err
	}
	return &answer{q, resolution.Judgement, resolution.Explanation.TruthHash != nil || resolution.Explanation.TrustHash != nil}, nil
}

func (t *whatIfView) Predicate(name string) (*assertion.Recorded[*assertion.Schema], error) {
	if t.description == nil || !t.description.Has(name) {
		return t.View.Predicate(name)
	}
	return &assertion.Recorded[*assertion.Schema]{Entry: t.description}, nil
}

func (t *whatIfView) SettlementAt(subject, predicate string, at uint64) (*assertion.Recorded[*assertion.Settlement], error) {
	if t.undecided {
		return nil, nil
	}
	return t.View.SettlementAt(subject, predicate, at)
}

// Claims remembers only the scans of all visible claims on a pair of names.
func (t *whatIfView) Claims(f assertion.Filter, most, limit int) (_ []*assertion.Claim, read int, truncated bool, err error) {
	if query.Narrowed(f) {
		return t.View.Claims(f, most, limit)
	}
	key := scanKey{assertion.Question{Subject: f.Subject, Predicate: f.Predicate}, most, limit}
	s, known := t.scans[key]
	if !known {
		if s.claims, s.read, s.truncated, err = t.View.Claims(f, most, limit); err != nil {
			return nil, 0, false, err
		}
		t.scans[key] = s
	}
	return s.claims, s.read, s.truncated, nil
}

// namesOf returns a question under all names of its subject and predicate, the main ones first.
func namesOf(r query.Reader, q assertion.Question) (all []assertion.Question, err error) {
	subjects, err := query.SubjectField.Joined(r, q.Subject)
	if err != nil {
		return nil, err
	}
	predicates, _, err := r.PredicateNames(q.Predicate)
	for _, subject := range subjects {
		for _, predicate := range predicates {
			all = append(all, assertion.Question{Subject: subject, Predicate: predicate})
		}
	}
	return all, err
}

// beforeAndAfter answers a question as a table does, by the present rules and under another description.
func beforeAndAfter(r query.Reader, q assertion.Question, with *assertion.Schema) (before, after *answer, err error) {
	t := newTrial(r, q)
	t.ask.Scan = 0 // as much as a table reads
	before, err = t.answer(nil)
	if err != nil {
		return nil, nil, err
	}
	after, err = t.answer(with)
	return before, after, err
}

// changesValue reports whether a table would show another value.
func changesValue(before, after *answer) bool {
	return !before.SameValues(before.Taken(before.Judgement), after.Taken(after.Judgement))
}

func exampleOf(q assertion.Question, before, after *answer) v1.RuleExample {
	return v1.RuleExample{Subject: q.Subject, Predicate: q.Predicate,
		Before: before.Rules.Text(before.Judgement, query.MaxWords), After: after.Rules.Text(after.Judgement, query.MaxWords)}
}
