package query

import (
	"cmp"
	"encoding/base64"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/paging"
)

type settlement = *assertion.Recorded[*assertion.Settlement]

// Settlements are the last decisions on a question at a time, under each name of its subject and predicate. They may have ended.
func (r Reader) Settlements(subjects []string, predicate string, described *assertion.Schema, at uint64) (stored []*assertion.Recorded[*assertion.Settlement], err error) {
	predicates := assertion.PredicateNames(predicate, described)
	for _, subject := range subjects {
		for _, predicate := range predicates {
			one, err := r.View.SettlementAt(subject, predicate, at)
			if err != nil {
				return nil, err
			}
			if one != nil {
				stored = append(stored, one)
			}
		}
	}
	return stored, nil
}

// settled is a decision as answers show it at a time, given the names that its subject is read under.
func (r Reader) settled(stored settlement, subjects []string, at uint64) (*v1.Settled, error) {
	s := stored.Entry
	made, err := r.originalDecision(stored)
	if err != nil {
		return nil, err
	}
	out := &v1.Settled{Value: *s.Value, Denied: s.Denied, Also: append([]assertion.DecidedValue(nil), s.Standing()[1:]...), Itemized: s.Itemized(),
		Reason: s.Reason, By: cmp.Or(s.By, stored.Authority), Authority: stored.Authority, Evidence: s.Evidence, At: stored.Commit.At, LogIndex: made.Commit.Index,
		ValidUntil: s.ValidUntil}
	predicates, _, err := r.PredicateNames(s.Predicate)
	if err != nil {
		return nil, err
	}
	for _, subject := range subjects {
		for _, predicate := range predicates {
			since, err := r.View.CountSince(subject, predicate, made.Commit.Position, at, v1.MaxSince-out.Since)
			if err != nil {
				return nil, err
			}
			out.Since += since
		}
	}
	return out, nil
}

// EachDecision visits the questions of subjects with a prefix that were settled at a time, even if the decision has ended.
func (r Reader) EachDecision(prefix string, at uint64, visit func(assertion.Question) error) error {
	for after := (assertion.Question{}); ; {
		decisions, err := r.View.Settlements(prefix, after, at, v1.DefaultLimit)
		err = cmp.Or(err, r.Ctx.Err())
		if err != nil || len(decisions) == 0 {
			return err
		}
		for _, d := range decisions {
			after = assertion.Question{Subject: d.Entry.Subject, Predicate: d.Entry.Predicate}
			if assertion.IsMatching(after.Predicate) {
				continue
			}
			if err := visit(after); err != nil {
				return err
			}
		}
	}
}

// DecisionsRequest asks for the decisions on the questions after one.
type DecisionsRequest struct {
	Limit int
	After assertion.Question
	// EndsBefore, if not nil, selects the decisions that no longer hold at that time.
	EndsBefore *uint64
	// Paged lets a page of large decisions end before Limit. Clients of version 0.2 know no
	// cursor here, and would take a short page for the last one.
	Paged bool
}

// ParseDecisionCursor reads the cursor of a page of decisions.
func ParseDecisionCursor(text string) (assertion.Question, error) {
	raw, err := base64.RawURLEncoding.DecodeString(text)
	subject, predicate, ok := strings.Cut(string(raw), "\x00")
	if err != nil || !ok {
		return assertion.Question{}, cluster.ErrBadCursor
	}
	return assertion.Question{Subject: subject, Predicate: predicate}, nil
}

// Decisions lists the settled questions, in the order of their names.
func (r Reader) Decisions(req DecisionsRequest) (*v1.DecisionsResponse, error) {
	after := req.After
	out := &v1.DecisionsResponse{Decisions: []v1.SettledQuestion{}, Index: r.Index()}
	for budget := paging.NewBudget(req.Limit); ; {
		stored, err := r.View.Settlements(r.Scope, after, Forever, 1)
		if err != nil || len(stored) == 0 {
			return out, err
		}

		previous := after
		after = assertion.Question{Subject: stored[0].Entry.Subject, Predicate: stored[0].Entry.Predicate}
		names, listed, err := r.listsDecision(req, &stored[0])
		if err != nil {
			return nil, err
		}
		if !listed {
			continue
		}
		if len(out.Decisions) == req.Limit || req.Paged && budget.Full() {
			out.NextCursor = base64.RawURLEncoding.EncodeToString([]byte(previous.Subject + "\x00" + previous.Predicate))
			return out, nil
		}

		settled, err := r.settled(&stored[0], names, Forever)
		if err != nil {
			return nil, err
		}
		out.Decisions = append(out.Decisions, v1.SettledQuestion{Subject: after.Subject, Predicate: after.Predicate, Settled: *settled})
		budget.Add(paging.JSONSize(settled))
	}
}

// listsDecision reports whether a stored decision is in force and selected. It then returns all names of its subject.
func (r Reader) listsDecision(req DecisionsRequest, s settlement) (names []string, listed bool, err error) {
	if err := r.Step(); err != nil {
		return nil, false, err
	}
	if req.EndsBefore != nil && !s.Entry.EndedBy(*req.EndsBefore) {
		return nil, false, nil
	}

	names, err = SubjectField.Joined(r, s.Entry.Subject)
	if err != nil {
		return nil, false, err
	}
	_, described, err := r.PredicateNames(s.Entry.Predicate)
	if err != nil {
		return nil, false, err
	}

	ended, err := r.hasEnded(s, Ask{}.About(s.Entry.Subject, s.Entry.Predicate), names, described)
	return names, !ended, err
}

// SettledAs returns the names under which a question is settled: every pair of a name of its
// subject and a name of its predicate that has a decision, even one that has ended.
func (r Reader) SettledAs(q assertion.Question) ([]assertion.Question, error) {
	subjects, _, err := r.SubjectNames(Ask{Aliases: true}.About(q.Subject, q.Predicate))
	if err != nil {
		return nil, err
	}
	_, description, err := r.PredicateNames(q.Predicate)
	if err != nil {
		return nil, err
	}
	decisions, err := r.Settlements(subjects, q.Predicate, description, Forever)
	names := make([]assertion.Question, len(decisions))
	for i, d := range decisions {
		names[i] = assertion.Question{Subject: d.Entry.Subject, Predicate: d.Entry.Predicate}
	}
	return names, err
}
