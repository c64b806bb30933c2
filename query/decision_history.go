package query

import (
	"cmp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
)

// scannedDecisions bounds the decisions that are read for one page of the history.
const scannedDecisions = 20_000

// DecisionHistoryRequest asks for a page of decisions and reopenings, newest first.
type DecisionHistoryRequest struct {
	// Filter may name a subject or a prefix, and a predicate. Their other names are selected too.
	Filter assertion.Filter
	// By is a part of the name of who decided, or the id of their API key.
	By string
	// Since and Until bound the time, and LogIndex names one log entry. 0 is no bound.
	Since, Until, LogIndex uint64
	// EndsBefore is as in DecisionsRequest, but also selects decisions that have ended or were replaced.
	EndsBefore *uint64
	// Grouped lists only one of the decisions that were made together.
	Grouped bool
	// Before is where the page begins, or the zero position for the first page.
	Before assertion.Position
	Limit  int
}

// DecisionHistory lists who decided what.
func (r Reader) DecisionHistory(req DecisionHistoryRequest) (*v1.DecisionHistoryResponse, error) {
	prefixes, wanted, err := r.decidedQuestions(req.Filter)
	if err != nil {
		return nil, err
	}
	before := cmp.Or(req.Before, assertion.EndOfLog())
	if req.LogIndex != 0 && req.LogIndex < before.Index {
		before = assertion.EndOf(req.LogIndex)
	}
	out := &v1.DecisionHistoryResponse{Decisions: []v1.PastDecision{}, Index: r.Index()}
	var previous settlement
	var group []decidedTogether
	budget, scanned := paging.NewBudget(req.Limit), 0
	err = r.View.WalkSettlements(prefixes, wanted, before, scannedDecisions+1, func(s assertion.Recorded[*assertion.Settlement]) (_ bool, err error) {
		if s.Commit.At < req.Since || s.Commit.Index < req.LogIndex {
			return false, nil
		}
		sameGroup := previous != nil && madeTogether(previous, &s)
		listed := req.selects(&s) && (!req.Grouped || !sameGroup)
		scanned++
		if scanned > scannedDecisions || listed && budget.Full() {
			out.NextCursor = v1.FormatPosition(before)
			return false, nil
		}
		before = s.Commit.Position
		if !listed {
			return true, r.Ctx.Err()
		}
		previous = &s
		if !sameGroup {
			if group, err = r.decidedTogether(&s); err != nil {
				return false, err
			}
		}
		past := pastDecision(&s)
		past.Together = len(group)
		for _, member := range group {
			if member.last {
				past.Undoable++
				past.Last = past.Last || member.Commit == s.Commit
			}
		}
		out.Decisions = append(out.Decisions, *past)
		budget.Add(paging.JSONSize(past))
		return true, r.Ctx.Err()
	})
	return out, err
}

func (req *DecisionHistoryRequest) selects(s settlement) bool {
	by := strings.ToLower(req.By)
	return (req.Until == 0 || s.Commit.At <= req.Until) && (req.EndsBefore == nil || s.Entry.EndedBy(*req.EndsBefore)) &&
		(strings.Contains(strings.ToLower(s.Entry.By), by) || strings.Contains(strings.ToLower(s.Authority), by))
}

// decidedQuestions turns a filter into the arguments of View.WalkSettlements.
func (r Reader) decidedQuestions(f assertion.Filter) (prefixes []string, wanted func(assertion.Question) bool, err error) {
	prefixes = []string{cmp.Or(f.Subject, r.Scope)}
	if f.Subject != "" && !f.SubjectPrefix {
		if prefixes, err = SubjectField.Joined(r, f.Subject); err != nil {
			return nil, nil, err
		}
		for i := range prefixes {
			prefixes[i] += "\x00"
		}
	}
	predicates, _, err := r.PredicateNames(f.Predicate)
	return prefixes, func(q assertion.Question) bool {
		return r.Sees(q.Subject) && (f.Predicate == "" || slices.Contains(predicates, q.Predicate))
	}, err
}

func pastDecision(s settlement) *v1.PastDecision {
	e := s.Entry
	return &v1.PastDecision{Subject: e.Subject, Predicate: e.Predicate, Value: e.Value, Denied: e.Denied, Also: e.Also, Erased: e.Reason == assertion.ErasedText,
		Reason: e.Reason, By: e.By, Authority: s.Authority, Evidence: e.Evidence, At: s.Commit.At, ValidUntil: e.ValidUntil, LogIndex: s.Commit.Index}
}

// madeTogether reports whether one author stored two decisions in one log entry for one reason.
// An erasure blanks the reason of single decisions, which stay in their group.
func madeTogether(a, b settlement) bool {
	return a.Commit.Index == b.Commit.Index && a.Authority == b.Authority && a.Entry.By == b.Entry.By &&
		(a.Entry.Reason == b.Entry.Reason || a.Entry.Reason == assertion.ErasedText || b.Entry.Reason == assertion.ErasedText)
}

// decidedTogether is what a group of decisions did to one question.
type decidedTogether struct {
	settlement
	// start is the position of the group's first entry.
	start assertion.Position
	// last says that nothing was decided on the question afterwards.
	last bool
}

// decidedTogether returns the group of a decision, with one entry for each question.
func (r Reader) decidedTogether(s settlement) (group []decidedTogether, err error) {
	stored, err := r.View.SettlementsIn(s.Commit.Index)
	if err != nil {
		return nil, err
	}
	indexes := map[assertion.Question]int{}
	for i := range stored {
		member := &stored[i]
		if !madeTogether(s, member) || !r.Sees(member.Entry.Subject) {
			continue
		}
		main, last, err := r.lastSettlements(member.Entry.Subject, member.Entry.Predicate, assertion.EndOfLog())
		if err != nil {
			return nil, err
		}
		at, known := indexes[main]
		if !known {
			at, indexes[main] = len(group), len(group)
			group = append(group, decidedTogether{settlement: member, start: member.Commit.Position})
		}
		if len(last) > 0 && last[0].Commit == member.Commit {
			group[at].settlement, group[at].last = member, true
		}
	}
	return group, nil
}

// lastSettlements returns the main names of a question, and View.LastSettlements under all its names.
func (r Reader) lastSettlements(subject, predicate string, before assertion.Position) (main assertion.Question, last []assertion.Recorded[*assertion.Settlement], err error) {
	subjects, err := SubjectField.Joined(r, subject)
	if err != nil {
		return main, nil, err
	}
	predicates, _, err := r.PredicateNames(predicate)
	if err != nil {
		return main, nil, err
	}
	last, err = r.View.LastSettlements(subjects, predicates, before)
	return assertion.Question{Subject: subjects[0], Predicate: predicates[0]}, last, err
}

// LastDecision returns the last decision or reopening on a question, under any of its names, or nil.
func (r Reader) LastDecision(subject, predicate string) (*v1.PastDecision, error) {
	_, last, err := r.lastSettlements(subject, predicate, assertion.EndOfLog())
	if err != nil || len(last) == 0 {
		return nil, err
	}
	past := pastDecision(&last[0])
	past.Last = true
	return past, nil
}

// LastDecisionSeen is the log index of the last decision or reopening that an answer rests on, or 0.
func (r Reader) LastDecisionSeen(a Ask, q *QuestionInput) (uint64, error) {
	subjects := q.Aliases
	if subjects == nil {
		subjects = []string{a.Filter.Subject}
	}
	for before := assertion.EndOfLog(); ; {
		last, err := r.View.LastSettlements(subjects, assertion.PredicateNames(a.Filter.Predicate, q.Rules.Description), before)
		if err != nil || len(last) == 0 {
			return 0, err
		}
		if last[0].Commit.At <= Until(a.Filter.AsOf) {
			return last[0].Commit.Index, r.Ctx.Err()
		}
		before = assertion.Position{Index: last[0].Commit.Index}
	}
}

// StoredIn returns the decisions and reopenings that a log entry has stored.
func (r Reader) StoredIn(logIndex uint64) ([]assertion.Recorded[*assertion.Settlement], error) {
	return r.View.SettlementsIn(logIndex)
}

// UndoDecisions returns the decisions that undo one, together with those that were made with it: each
// question gets back the decision that stood before, or is reopened. It returns none if there is no such decision.
// If there is just one question and it gets a decision back, earlierReason is the reason of that.
func (r Reader) UndoDecisions(q assertion.Question, logIndex uint64) (undoing []assertion.ConditionalSettlement, earlierReason string, err error) {
	_, named, err := r.lastSettlements(q.Subject, q.Predicate, assertion.EndOf(logIndex))
	if err != nil || len(named) == 0 || named[0].Commit.Index != logIndex {
		return nil, "", err
	}
	group, err := r.decidedTogether(&named[0])
	if err != nil {
		return nil, "", err
	}
	for _, member := range group {
		d := assertion.ConditionalSettlement{Subject: member.Entry.Subject, Predicate: member.Entry.Predicate}
		if member.last { // otherwise the condition stays "none", and fails
			d.LastDecision = logIndex
		}
		_, earlier, err := r.lastSettlements(d.Subject, d.Predicate, member.start)
		if err != nil {
			return nil, "", err
		}
		if i := slices.IndexFunc(earlier, func(s assertion.Recorded[*assertion.Settlement]) bool { return s.Entry.Value != nil }); i >= 0 {
			s := earlier[i].Entry
			d.Value, d.Denied, d.Also, d.ValidUntil, d.Basis, d.Evidence = s.Value, s.Denied, s.Also, s.ValidUntil, s.Basis, s.Evidence
			if len(group) == 1 {
				earlierReason = s.Reason
			}
		}
		undoing = append(undoing, d)
	}
	return undoing, earlierReason, nil
}

// originalDecision returns a decision as it was first made. That is the decision itself, unless an undo has
// brought it back: then it repeats the value and the reason of the decision before the undone one.
// Each step shortens the reason.
func (r Reader) originalDecision(s settlement) (settlement, error) {
	for s.Entry.Restored() {
		_, undone, err := r.lastSettlements(s.Entry.Subject, s.Entry.Predicate, assertion.Position{Index: s.Commit.Index})
		earlier := undone
		for err == nil && len(earlier) > 0 && madeTogether(&undone[0], &earlier[0]) {
			_, earlier, err = r.lastSettlements(s.Entry.Subject, s.Entry.Predicate, earlier[0].Commit.Position)
		}
		i := slices.IndexFunc(earlier, func(e assertion.Recorded[*assertion.Settlement]) bool { return s.Entry.Restores(e.Entry) })
		if err != nil || i < 0 {
			return s, err
		}
		s = &earlier[i]
	}
	return s, nil
}
