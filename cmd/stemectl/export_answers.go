package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

var answerColumns = []string{"subject", "predicate", "settled", "value", "type", "share", "voices", "status", "conflict_score", "lens", "verdict", "dissent"}

var errNoVerdicts = errors.New("this node is older than version 0.3 and gives no verdicts: name an upgraded one with --url")

// answers writes the answers on every entity once, under its canonical name if that is selected.
func (t *tableExport) answers(ctx context.Context) error {
	prefix, many := strings.CutSuffix(cmp.Or(t.query.Subject, "*"), "*")
	if !many {
		_, err := t.entity(ctx, prefix, func(string) string { return prefix })
		return err
	}
	written := map[string]bool{} // the other names of the entities so far
	return t.eachSubject(ctx, prefix, func(subject string) error {
		if written[subject] {
			delete(written, subject)
			return nil
		}
		aliases, err := t.entity(ctx, subject, func(canonical string) string {
			if strings.HasPrefix(canonical, prefix) {
				return canonical
			}
			return subject
		})
		for _, alias := range aliases {
			written[alias] = true
		}
		return err
	})
}

// eachSubject visits the subjects with a prefix that have a claim or a decision, in order.
func (t *tableExport) eachSubject(ctx context.Context, prefix string, visit func(string) error) error {
	decided, err := t.decidedSubjects(ctx, prefix)
	if err != nil {
		return err
	}
	page := client.Query{Limit: v1.MaxLimit, Consistency: t.query.Consistency}
	for more := true; more; more = page.Cursor != "" {
		listed, err := t.client.Subjects(ctx, prefix, page)
		if err != nil {
			return err
		}
		page.Cursor = listed.NextCursor
		var names []string
		for _, s := range listed.Subjects {
			names = append(names, s.Subject)
		}
		last := len(names) - 1
		for len(decided) > 0 && (page.Cursor == "" || last >= 0 && decided[0] <= names[last]) {
			names, decided = append(names, decided[0]), decided[1:]
		}
		slices.Sort(names)
		for _, name := range slices.Compact(names) {
			if err := visit(name); err != nil {
				return err
			}
		}
	}
	return nil
}

// decidedSubjects returns the subjects with a prefix that have a decision, in order.
func (t *tableExport) decidedSubjects(ctx context.Context, prefix string) (subjects []string, _ error) {
	for after := (assertion.Question{Subject: prefix}); ; {
		page, more, err := t.client.DecisionsPage(ctx, after, v1.MaxLimit)
		if errors.Is(err, client.Code(v1.CodeOutOfScope)) {
			fmt.Fprintln(t.log, "warning: this API key cannot list decisions, so any subject that has a decision but no claims is left out; export it with --subject")
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		for _, d := range page.Decisions {
			if !strings.HasPrefix(d.Subject, prefix) {
				return subjects, nil
			}
			if len(subjects) == 0 || d.Subject != after.Subject {
				subjects = append(subjects, d.Subject)
			}
			after = assertion.Question{Subject: d.Subject, Predicate: d.Predicate}
		}
		if !more {
			return subjects, nil
		}
	}
}

// entity writes the answers on one entity under the name that label chooses, and returns its other names.
func (t *tableExport) entity(ctx context.Context, name string, label func(canonical string) string) (aliases []string, err error) {
	q := t.query
	q.Subject, q.Predicate, q.OmitRelated = "", "", true
	if t.query.Predicate != "" {
		one, err := t.ask(ctx, name, t.query.Predicate)
		if err != nil || one.Verdict == v1.VerdictNone {
			return nil, err
		}
		q.Limit = 1
		got, err := t.client.Describe(ctx, name, q)
		if err != nil {
			return nil, err
		}
		return got.Aliases, t.answer(ctx, label(got.Canonical), one)
	}
	for {
		got, err := t.client.Describe(ctx, name, q)
		if refusal, ok := errors.AsType[*client.Error](err); ok && refusal.Code == v1.CodeUnknownParameter && refusal.Field == "related" {
			return nil, errNoVerdicts
		}
		if err != nil {
			return nil, err
		}
		for i := range got.Answers {
			one := &got.Answers[i]
			if one.Truncated { // a question that is asked by itself may read more claims
				if one, err = t.ask(ctx, name, one.Predicate); err != nil {
					return nil, err
				}
			}
			if err := t.answer(ctx, label(got.Canonical), one); err != nil {
				return nil, err
			}
		}
		if q.Cursor = got.NextCursor; q.Cursor == "" {
			if got.Truncated {
				fmt.Fprintf(t.log, "warning: %q has more predicates than a node lists, so some are missing; export them with --predicate\n", name)
			}
			return got.Aliases, nil
		}
	}
}

func (t *tableExport) ask(ctx context.Context, subject, predicate string) (*v1.Answer, error) {
	q := t.query
	q.Subject, q.Predicate, q.Limit = subject, predicate, 0
	got, err := ask(ctx, t.client, q)
	if err != nil {
		return nil, err
	}
	return &got.Answer, nil
}

// answer writes a row for each value of an answer.
func (t *tableExport) answer(ctx context.Context, subject string, a *v1.Answer) error {
	if a.Verdict == "" {
		return errNoVerdicts
	}
	values, err := t.allValues(ctx, subject, a)
	if err != nil {
		return err
	}
	var settled any
	if a.Settled != nil {
		settled, _ = cellOf(a.Settled.Value)
	}
	for _, v := range values {
		value, kind := cellOf(v.Value)
		if v.Denied {
			value, kind = v.Text, "denial"
		}
		if err := t.row(subject, a.Predicate, settled, value, kind, v.Share, v.Voices, a.Status, a.ConflictScore, a.Lens, a.Verdict, a.Dissent); err != nil {
			return err
		}
	}
	return nil
}

// mostShown is the number of values at which an Answer ends its list.
const mostShown = 100

// allValues returns the values of an answer. The lens's ranking has the rest of a longer list.
func (t *tableExport) allValues(ctx context.Context, subject string, a *v1.Answer) ([]v1.AnswerValue, error) {
	values := a.Shown
	if len(values) < mostShown || a.Unlisted == 0 {
		return values, nil
	}
	q := t.query
	q.Subject, q.Predicate = subject, a.Predicate
	r, err := t.client.Resolve(ctx, a.Lens, q)
	if err != nil {
		return nil, err
	}
	for _, c := range r.RunnersUp {
		if c.Holds && !slices.ContainsFunc(a.Shown, func(v v1.AnswerValue) bool { return v.Value == c.Object }) {
			values = append(values, v1.AnswerValue{Value: c.Object, Share: c.Share, Voices: c.Voices})
		}
	}
	if len(r.RunnersUp)+1 < a.Values {
		fmt.Fprintf(t.log, "warning: only %d of the %d values of %q %q are written; an export of the claims has all\n", len(values), a.Values, subject, a.Predicate)
	}
	return values, nil
}
