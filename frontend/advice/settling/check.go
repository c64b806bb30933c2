package settling

import (
	"context"
	"fmt"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/text/display"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/measure"
)

// Node is what a check reads. *client.Client is one.
type Node interface {
	Predicate(ctx context.Context, name string, want client.Consistency) (*v1.Predicate, error)
}

// Objection says why a decision looks like a mistake, and is empty if it does not. now is the answer
// that the question has without it.
func Objection(ctx context.Context, node Node, s *assertion.Settlement, now *v1.AnswerResponse) (string, error) {
	p, err := node.Predicate(ctx, s.Predicate, client.Consistency{})
	if err != nil {
		return "", fmt.Errorf("look up the predicate %q: %w", s.Predicate, err)
	}
	if p.Claims == 0 && !p.More && p.Description == nil && now.Verdict == v1.VerdictNone {
		return fmt.Sprintf("no claim or description has the predicate %q%s", s.Predicate, DidYouMean(now)), nil
	}
	expected := typeOf(p)
	reader := measure.NewReader(&expected)
	if p.Description == nil || p.Description.Type == "" { // Y and 1 are booleans only where that type is declared
		reader = measure.NewVersion6Reader(&expected)
	}
	for _, v := range s.Named() {
		if !reader.Fits(v.Value) {
			kind := string(expected.Type)
			if expected.Unit != "" {
				kind += " in " + expected.Unit
			}
			return fmt.Sprintf("%.80q does not fit %q, whose values have the type %s", display.Value(v.Value), s.Predicate, kind), nil
		}
		if problem := measure.NewChecker(p.Description).Disallowed(v.Value); problem != "" && !v.Denied {
			return fmt.Sprintf("%.80q %s of %q", display.Value(v.Value), problem, s.Predicate), nil
		}
		if expected.Type == "" && p.Types[assertion.KindText.String()] == p.Claims && amongWords(v.Value, now) {
			return fmt.Sprintf("the %s %s does not fit %q, whose values have the type text", strings.ToLower(v.Value.Kind().String()), display.Value(v.Value), s.Predicate), nil
		}
	}
	return "", nil
}

// amongWords reports whether a value is a number or a boolean, although no text that the sources give for
// the question could be one. Files often have numbers and booleans as texts.
func amongWords(value assertion.ObjectValue, now *v1.AnswerResponse) bool {
	booleans := measure.NewReader(&assertion.Schema{Type: assertion.TypeBoolean})
	alike := map[assertion.ObjectKind]func(v1.AnswerValue) bool{
		assertion.KindNumber:  func(v v1.AnswerValue) bool { return strings.ContainsAny(display.Value(v.Value), "0123456789") },
		assertion.KindBoolean: func(v v1.AnswerValue) bool { return booleans.Fits(v.Value) },
	}[value.Kind()]
	stated := slices.DeleteFunc(slices.Concat(now.Shown, now.Against, now.Compatible), func(v v1.AnswerValue) bool {
		return measure.NewReader(nil).Unknown(v.Value) || measure.Says(v.Value, "none")
	})
	return alike != nil && len(stated) > 0 && !slices.ContainsFunc(stated, alike)
}

// Caution says what a decision that only denies takes out of the answer besides, and is empty if that is
// nothing. Unless the predicate has many values, a decision is the whole answer.
func Caution(ctx context.Context, node Node, s *assertion.Settlement, now *v1.AnswerResponse) (string, error) {
	named := s.Named()
	if slices.ContainsFunc(named, func(v assertion.DecidedValue) bool { return !v.Denied }) {
		return "", nil
	}
	p, err := node.Predicate(ctx, s.Predicate, client.Consistency{})
	if err != nil || assertion.ManyValued(s.Predicate, p.Description) {
		return "", err
	}
	in := lens.Input{Rules: lens.Rules{Description: p.Description}}
	for _, shown := range now.Shown {
		if !shown.Denied && !slices.ContainsFunc(named, func(v assertion.DecidedValue) bool {
			return in.SameValues([]lens.Value{{Object: v.Value}}, []lens.Value{{Object: shown.Value}})
		}) {
			return fmt.Sprintf("a decision is the whole answer, so this one also leaves out %.80q; to keep a value, accept it in the decision, "+
				"or describe the predicate as having many values", shown.Text), nil
		}
	}
	return "", nil
}

// Unstated names the first accepted value that no source states, and some that they do state. It is empty if
// there is none, if the question has no claims, or if the answer does not list all of its values.
func Unstated(ctx context.Context, node Node, s *assertion.Settlement, now *v1.AnswerResponse) (string, error) {
	const named = 5
	var stated []assertion.ObjectValue
	var texts []string
	for _, v := range slices.Concat(now.Shown, now.Against, now.Compatible, now.Previously) {
		if v.Denied || v.Voices == 0 { // a value without voices is that of an earlier decision
			continue
		}
		stated, texts = append(stated, v.Value), append(texts, fmt.Sprintf("%.40q", v.Text))
		for _, source := range v.Sources {
			stated = append(stated, source.Wrote)
		}
	}
	if len(stated) == 0 || now.Unlisted > 0 || now.Truncated {
		return "", nil
	}
	if len(texts) > named {
		texts = append(texts[:named], "…")
	}
	p, err := node.Predicate(ctx, s.Predicate, client.Consistency{})
	if err != nil {
		return "", err
	}
	in := lens.Input{Rules: lens.Rules{Description: p.Description}}
	for _, v := range s.Named() {
		if !v.Denied && !slices.ContainsFunc(stated, func(other assertion.ObjectValue) bool {
			return in.SameValues([]lens.Value{{Object: v.Value}}, []lens.Value{{Object: other}})
		}) {
			return fmt.Sprintf("no source states %.80q (they state %s)", display.Value(v.Value), strings.Join(texts, ", ")), nil
		}
	}
	return "", nil
}

// typeOf returns the description of a predicate. If that names no type, it gets the one of its claims,
// provided that they are all numbers or all booleans.
func typeOf(p *v1.Predicate) (d assertion.Schema) {
	if p.Description != nil {
		d = *p.Description
	}
	switch {
	case d.Type != "" || p.Claims == 0:
	case p.Types[assertion.KindNumber.String()] == p.Claims:
		d.Type = assertion.TypeNumber
	case p.Types[assertion.KindBoolean.String()] == p.Claims:
		d.Type = assertion.TypeBoolean
	}
	return d
}

// DidYouMean continues a sentence with the question that an answer suggests, if there is one.
func DidYouMean(now *v1.AnswerResponse) string {
	if len(now.DidYouMean) == 0 {
		return ""
	}
	return fmt.Sprintf(" (did you mean %q?)", now.DidYouMean[0])
}
