package exports

import (
	"context"
	"fmt"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/claims/history"
)

// decidedLater returns the file's questions on which the cluster has decided by itself, and no earlier than the
// file's database. A decision that an import has copied is dated by that import, so it does not count.
func (f *foreign) decidedLater(ctx context.Context, to Cluster) (map[topic]bool, error) {
	newest, err := f.newestOwnDecision(ctx, to)
	if err != nil || newest == nil {
		return nil, err
	}

	later := map[topic]bool{}
	for q, at := range f.decidedAt {
		if at > newest.At {
			continue
		}

		names := f.namesOf(q)
		for _, name := range names {
			at = max(at, f.decidedAt[name])
		}
		for _, name := range names {
			own, err := f.lastOwnDecision(ctx, to, name)
			if err != nil {
				return nil, err
			}
			if own != nil && own.At >= at {
				later[topic{assertion.KindSettlement, q.Subject, q.Predicate}] = true
			}
		}
	}
	return later, nil
}

// newestOwnDecision returns the cluster's newest one that is not in the file, or nil. It saves most imports a
// request for each question.
func (f *foreign) newestOwnDecision(ctx context.Context, to Cluster) (*v1.PastDecision, error) {
	q := client.HistoryQuery{Query: client.Query{Limit: v1.MaxLimit}}
	for more := len(f.histories) > 0; more; more = q.Cursor != "" {
		page, err := to.DecisionHistory(ctx, q)
		if _, forbidden := asForbidden(err); forbidden { // a key that may not read decisions may not replace them either
			return nil, nil
		}
		if err != nil {
			return nil, fmt.Errorf("read the cluster's decisions: %w", err)
		}

		for i := range page.Decisions {
			if !f.hasDecision(&page.Decisions[i]) {
				return &page.Decisions[i], nil
			}
		}
		q.Cursor = page.NextCursor
	}
	return nil, nil
}

// lastOwnDecision returns the cluster's last decision or reopening on a question under any of its names, or nil if
// that came from the file. A decision shares its log entry with the reopenings that it causes under other names.
func (f *foreign) lastOwnDecision(ctx context.Context, to Cluster, q assertion.Question) (*v1.PastDecision, error) {
	page, err := to.DecisionHistory(ctx, client.HistoryQuery{Query: client.Query{Subject: q.Subject, Predicate: q.Predicate}})
	if _, forbidden := asForbidden(err); forbidden { // the subject is another team's
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the cluster's decisions: %w", err)
	}
	if len(page.Decisions) == 0 {
		return nil, nil
	}

	last := &page.Decisions[0]
	if slices.ContainsFunc(page.Decisions, func(d v1.PastDecision) bool { return d.LogIndex == last.LogIndex && f.hasDecision(&d) }) {
		return nil, nil
	}
	return last, nil
}

func (f *foreign) hasDecision(d *v1.PastDecision) bool {
	inFile := f.histories[assertion.Question{Subject: d.Subject, Predicate: d.Predicate}]
	return slices.ContainsFunc(inFile, func(s *assertion.Settlement) bool { return history.Repeats(s, d) })
}

// namesOf returns the names that a question has by the file's aliases, which the cluster does not know yet.
func (f *foreign) namesOf(q assertion.Question) (names []assertion.Question) {
	subjects := []string{q.Subject}
	for i := 0; i < len(subjects); i++ {
		for _, other := range f.joined[subjects[i]] {
			if !slices.Contains(subjects, other) {
				subjects = append(subjects, other)
			}
		}
	}

	predicates := []string{q.Predicate}
	for _, p := range f.schemas {
		if p.Has(q.Predicate) {
			predicates = p.Names()
		}
	}

	for _, subject := range subjects {
		for _, predicate := range predicates {
			names = append(names, assertion.Question{Subject: subject, Predicate: predicate})
		}
	}
	return names
}
