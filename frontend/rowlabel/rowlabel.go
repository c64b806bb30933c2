package rowlabel

import (
	"context"
	"errors"
	"fmt"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// Node is what labels are read from. *client.Client is one.
type Node interface {
	Spellings(ctx context.Context, req v1.SpellingsRequest) (*v1.SpellingsResponse, error)
}

const (
	// keysPerRequest keeps a request within the size of a body, however long the keys are.
	keysPerRequest = 100
	// shownLength is where Text cuts a label, in characters.
	shownLength = 60
)

// Text is a subject as lists show it: "Cedar Works (row:1-4x26epve3ode)", or only the subject if it has no label.
func Text(subject, label string) string {
	if label == "" {
		return subject
	}
	if runes := []rune(label); len(runes) > shownLength {
		label = string(runes[:shownLength-1]) + "…"
	}
	return label + " (" + subject + ")"
}

// Of returns the labels of those among some subjects that are the keys of rows. It sends no request if none is.
func Of(ctx context.Context, node Node, subjects []string) (map[string]string, error) {
	keys := slices.DeleteFunc(slices.Clone(subjects), func(subject string) bool { return !assertion.IsRowKey(subject) })
	return ForPeople(ctx, node, keys)
}

// ForPeople is Of, with the labels of rows that have ids of their own too. Those belong in no file or pipe.
// A label that only repeats its id is left out.
func ForPeople(ctx context.Context, node Node, subjects []string) (map[string]string, error) {
	keys := slices.Sorted(slices.Values(subjects))
	labels := map[string]string{}
	for part := range slices.Chunk(slices.Compact(keys), keysPerRequest) {
		got, err := node.Spellings(ctx, v1.SpellingsRequest{Subjects: part, Exact: true, Labels: v1.LabelsForRead})
		if err != nil {
			return labels, fmt.Errorf("read the labels of rows: %w", err)
		}
		for _, s := range got.Subjects {
			if !s.Changed && s.Label != s.Given { // a changed name is itself the label of another subject
				labels[s.Given] = s.Label
			}
		}
	}
	return labels, nil
}

// WorthFinding reports whether the outcome of a question leaves open that its subject is a label. That includes
// a refusal for the scope, because a label does not begin with the prefix of an API key.
func WorthFinding(got *v1.AnswerResponse, err error) bool {
	if err != nil {
		return errors.Is(err, client.Code(v1.CodeOutOfScope))
	}
	hasOtherAnswers := slices.ContainsFunc(got.DidYouMean, func(s v1.Suggestion) bool { return s.Subject == got.Subject })
	return got.Verdict == v1.VerdictNone && !hasOtherAnswers
}

// MayHideRow reports whether some answers on a subject rest on decisions alone. Those may have been meant for a row
// that has the subject as its label.
func MayHideRow(answers ...v1.Answer) bool {
	for _, a := range answers {
		if a.Settled == nil || a.Voices > 0 || assertion.IsRowKey(a.Subject) {
			return false
		}
	}
	return len(answers) > 0
}

// Find looks for the rows that a name is the label of, unless it has claims itself. purpose is
// v1.LabelsForRead or v1.LabelsForWrite.
func Find(ctx context.Context, node Node, name, purpose string) (v1.Spelling, error) {
	unchanged := v1.Spelling{Given: name, Use: name}
	got, err := node.Spellings(ctx, v1.SpellingsRequest{Subjects: []string{name}, Exact: true, Labels: purpose})
	if err != nil {
		return unchanged, fmt.Errorf("look for rows with the label %.80q: %w", name, err)
	}
	if len(got.Subjects) == 0 {
		return unchanged, nil
	}
	return got.Subjects[0], nil
}
