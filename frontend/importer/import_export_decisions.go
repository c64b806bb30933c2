package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// settle stores the whole history of a question when the line comes at which its last decision or reopening
// was first made. Settling in the usual way withdraws the decisions under the question's other names, which
// the file may contain too. So that way is only used if the cluster has another history, to replace its decision.
func (s *signedRun) settle(ctx context.Context, line int, d *assertion.Settlement) error {
	history := s.histories[assertion.Question{Subject: d.Subject, Predicate: d.Predicate}]
	decision := func(i int) *assertion.Settlement {
		d, _ := history[i].Entry.(*assertion.Settlement)
		return d
	}
	made := len(history) - 1
	last := decision(made)
	for made >= 2 && decision(made).Restores(decision(made-2)) { // between them is the one that was undone
		made -= 2
	}
	if history[made].Line != line {
		return nil
	}
	var records [][]byte
	room := v1.MaxBatchBytes
	for _, r := range slices.Backward(history) {
		record, err := restorable(r.Entry, assertion.Admission{})
		if err != nil {
			return err
		}
		const head = 4
		if room -= head + len(record); room < 0 || len(records) == v1.MaxBatchClaims {
			s.refuse(r.Line, errors.New("the question's history is too long for one request, so its oldest decisions are left out"))
			continue
		}
		records = append(records, record)
	}
	slices.Reverse(records)
	answer, err := s.to.Restore(ctx, records)
	if err != nil {
		return s.outcome(line, err, nil)
	}
	for _, refused := range answer.Refused {
		s.refuse(history[len(history)-len(records)+refused.Record].Line, fmt.Errorf("%s: %s", refused.Code, refused.Detail))
	}
	s.count(func(sum *SignedSummary) {
		sum.Created, sum.Exists = sum.Created+answer.Added, sum.Exists+answer.Existing
	})
	if answer.Added > 0 || len(answer.Refused) > 0 || last.Value == nil && !s.onlyChanges {
		return nil
	}
	if held, err := s.holds(ctx, last); held || err != nil {
		return s.outcome(line, err, func() {})
	}
	settled, err := s.to.Settle(ctx, last)
	s.count(func(sum *SignedSummary) { sum.Exists-- })
	return s.outcome(line, err, func() { s.stored(settled.Status) })
}

// holds reports whether the cluster has the same decision under exactly the same names. A reopening
// holds unless the question's last decision has its names, since it may only have made way for one under others.
func (s *signedRun) holds(ctx context.Context, d *assertion.Settlement) (bool, error) {
	if d.Value == nil {
		history, err := s.to.DecisionHistory(ctx, client.HistoryQuery{Query: client.Query{Subject: d.Subject, Predicate: d.Predicate}})
		return err == nil && !slices.ContainsFunc(history.Decisions, func(past v1.PastDecision) bool {
			return past.Last && past.Value != nil && past.Subject == d.Subject && past.Predicate == d.Predicate
		}), err
	}
	const pageSize = 20
	for after := (assertion.Question{Subject: d.Subject}); after.Subject == d.Subject; {
		page, err := s.to.Decisions(ctx, after, pageSize)
		if err != nil || len(page.Decisions) == 0 {
			return false, err
		}
		for _, held := range page.Decisions {
			if held.Subject == d.Subject && held.Predicate == d.Predicate {
				return reflect.DeepEqual(&held.Value, d.Value) && held.Reason == d.Reason &&
					held.By == cmp.Or(d.By, held.Authority) && slices.Equal(held.Evidence, d.Evidence), nil
			}
			after = assertion.Question{Subject: held.Subject, Predicate: held.Predicate}
		}
	}
	return false, nil
}
