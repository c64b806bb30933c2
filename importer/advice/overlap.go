package advice

import (
	"context"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/mapping"
)

// What CheckOverlap may read of the cluster.
const (
	checkedPredicates = 200
	checkedQuestions  = 300
	listedClaims      = 10_000
	claimsPerQuestion = 50
)

// Overlap says whether the questions of a table get more than one source.
type Overlap struct {
	Questions int
	// Sources are the table's sources, in the order of the rows.
	Sources []string
	// InFile counts the questions that have several sources within the table.
	InFile int
	// Stored is a question on which the cluster has another source. It is sought only if InFile is 0.
	Stored *assertion.Question
	// Checked counts the questions that were compared with the cluster, if none was found there.
	Checked int
}

// None reports whether no question was found to get a second source.
func (o *Overlap) None() bool { return o.Questions > 0 && o.InFile == 0 && o.Stored == nil }

// Reader is what CheckOverlap needs of a client.
type Reader interface {
	Query(ctx context.Context, q client.Query) (*v1.QueryResponse, error)
}

// CheckOverlap looks for questions of a plan that would have two sources. It holds the questions in
// memory. base has the consistency of the reads, and for a restricted API key its subject pattern.
func CheckOverlap(ctx context.Context, plan *mapping.Plan, node Reader, base client.Query) (*Overlap, error) {
	o, named := new(Overlap), map[assertion.Hash]bool{}
	sourceOf, shared := map[assertion.Question]assertion.Hash{}, map[assertion.Question]bool{}
	var questions []assertion.Question
	err := plan.Each(ctx, func(row mapping.MappedRow) error {
		for _, u := range row.Claims {
			q, source := assertion.Question{Subject: u.Claim.Subject, Predicate: u.Claim.Predicate}, u.Claim.SourceHash
			if !named[source] {
				named[source], o.Sources = true, append(o.Sources, u.Source)
			}
			if first, seen := sourceOf[q]; !seen {
				sourceOf[q], questions = source, append(questions, q)
			} else if first != source {
				shared[q] = true
			}
		}
		return nil
	})
	o.Questions, o.InFile = len(questions), len(shared)
	if err != nil || !o.None() {
		return o, err
	}
	return o, o.seekStored(ctx, node, base, questions, sourceOf)
}

// seekStored lists some claims of each predicate, which settles all its questions if the cluster has
// few or none. It then asks about a sample of the rest, which also finds the other names of a subject.
func (o *Overlap) seekStored(ctx context.Context, node Reader, base client.Query, questions []assertion.Question, sourceOf map[assertion.Question]assertion.Hash) error {
	var predicates []string
	for _, q := range questions {
		if len(predicates) < checkedPredicates && !slices.Contains(predicates, q.Predicate) {
			predicates = append(predicates, q.Predicate)
		}
	}
	unused := map[string]bool{}
	for _, predicate := range predicates {
		query := base
		query.Predicate, query.Limit = predicate, min(listedClaims/len(predicates), v1.MaxLimit)
		page, err := node.Query(ctx, query)
		if err != nil {
			return err
		}
		others := page.NextCursor != ""
		for i := range page.Assertions {
			a := &page.Assertions[i]
			q := assertion.Question{Subject: a.Subject, Predicate: predicate}
			source, asked := sourceOf[q]
			if asked && source != a.SourceHash {
				o.Stored = &q
				return nil
			}
			others = others || !asked
		}
		unused[predicate] = !others
	}
	open := slices.DeleteFunc(questions, func(q assertion.Question) bool { return unused[q.Predicate] })
	sample := min(len(open), checkedQuestions)
	for i := range sample {
		q, query := open[i*len(open)/sample], base
		query.Subject, query.Predicate, query.Limit = q.Subject, q.Predicate, claimsPerQuestion
		page, err := node.Query(ctx, query)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(page.Assertions, func(a v1.Assertion) bool { return a.SourceHash != sourceOf[q] }) {
			o.Stored = &q
			return nil
		}
	}
	o.Checked = o.Questions - len(open) + sample
	return nil
}
