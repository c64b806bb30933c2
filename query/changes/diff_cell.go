package changes

import (
	"cmp"
	"reflect"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/pass"
	"github.com/stemedb/stemedb/query/table"
)

// shownName returns the name under which the diff lists a subject in one state: the main one, or else the
// first that has the prefix. It is "" if none has.
func (d *DiffRequest) shownName(r query.Reader, subject string) (string, error) {
	names := []string{subject}
	var err error
	if d.Aliases {
		names, err = query.SubjectField.Joined(r, subject)
	}
	for _, name := range names {
		if !d.Paged() || strings.HasPrefix(name, d.Filter.Subject) {
			return name, err
		}
	}
	return "", err
}

// comparedAnswer is the answer to a question at one of the two times.
type comparedAnswer struct {
	query.FullOutcome
	input lens.Input
	// cell is what the table has for it, and address names the row and the column in which it has that.
	cell    *v1.TableCell
	address assertion.Question
}

func (d *DiffRequest) answerAt(r query.Reader, q assertion.Question) (a comparedAnswer, err error) {
	a.input, a.FullOutcome, err = r.Outcome(d.askAt(r, q.Subject, q.Predicate), d.Lens, lens.NeedsClaims)
	if err != nil {
		return a, err
	}
	a.address = q
	if described := a.input.Rules.Description; described != nil && d.Filter.Predicate == "" {
		a.address.Predicate = described.Name
	}
	columns, unread := pass.WithoutAgentName(r, d.Filter.Subject, q.Subject, []string{q.Predicate})
	if len(columns) > 0 {
		a.cell = table.CellOf(&a.input.Rules, a.FullOutcome)
	}
	a.address.Subject, err = d.shownName(r, q.Subject)
	return a, cmp.Or(err, unread)
}

// compareAnswers fills in all of a QuestionDiff but its label and its claims.
func compareAnswers(q assertion.Question, then, now *comparedAnswer) *v1.QuestionDiff {
	out := &v1.QuestionDiff{Subject: q.Subject, Predicate: q.Predicate, Before: *then.Outcome, After: *now.Outcome,
		Cell: &v1.CellDiff{Before: then.cell, After: now.cell}, Added: []v1.Assertion{}, Removed: []v1.Assertion{}}
	switch {
	case then.address != q && now.address == q:
		out.Cell.Before = nil
	case then.address == q && now.address != q:
		out.Cell.After = nil
		if now.address.Subject != q.Subject {
			out.Successor = now.address.Subject
		}
	}
	sameValues := query.SameValues(&now.input, then.FullOutcome, now.FullOutcome)
	out.Changed = !sameValues || !sameValue(out.Cell.Before, out.Cell.After)
	out.HistoryExpired = cmp.Or(out.After.Answer.HistoryExpired, out.Before.Answer.HistoryExpired)
	out.TableOnly = out.Changed && sameValues && out.Before.SameVerdict(&out.After) && out.HistoryExpired == nil
	return out
}

func sameValue(a, b *v1.TableCell) bool {
	if a == nil || b == nil {
		return a == b
	}
	return reflect.DeepEqual(a.Value, b.Value)
}

// leaveOnlyRemoval is for a cell whose row or column has been merged into another. A diff of many subjects
// has the later answer under that one's name, so it must not give it here too.
func leaveOnlyRemoval(d *v1.QuestionDiff) {
	d.Changed = d.Cell.Before != nil
	d.TableOnly = d.Changed
	if !d.Changed {
		d.After = d.Before
		return
	}
	status := string(lens.NoClaims)
	d.After = v1.Outcome{Status: status, Answer: &v1.Answer{Subject: d.Subject, Predicate: d.Predicate, Verdict: v1.VerdictNone, Status: status,
		Value: assertion.Reference(lens.UnknownValue),
		Lens:  d.After.Answer.Lens, Reason: "The answer is listed under another name, of which this one is an alias.", Shown: []v1.AnswerValue{}}}
}
