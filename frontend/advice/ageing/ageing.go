package ageing

import (
	"context"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/process/cli"
)

// Node is the part of a client that Advise needs.
type Node interface {
	Answer(ctx context.Context, q client.Query) (*v1.AnswerResponse, error)
	Predicate(ctx context.Context, name string, want client.Consistency) (*v1.Predicate, error)
}

// Advice says what an answer would be without ageing, and how to choose.
type Advice struct {
	Without *v1.Answer
	// Lasting is the command for a fact that never changes.
	Lasting string
	// Changing is the one for a fact that changes. It is empty if the predicate has many values, which rules that out.
	Changing string
}

// Advise returns the advice on the answer to a query. It is nil if the answer would be the same without ageing, or if
// the query or the schema has chosen. Only an answer with rivals takes a request.
func Advise(ctx context.Context, node Node, q client.Query, answer *v1.Answer) (*Advice, error) {
	hasRivals := len(answer.Against) > 0 || answer.Verdict == v1.VerdictTied
	if !hasRivals || q.Decay != "" || assertion.IsReserved(answer.Predicate) {
		return nil, nil
	}

	q.Subject, q.Predicate = answer.Subject, answer.Predicate
	q.Decay, q.Receipt = assertion.NoDecay().String(), false
	without, err := node.Answer(ctx, q)
	if err != nil {
		return nil, err
	}
	if !overturns(answer, &without.Answer) && !overturns(&without.Answer, answer) {
		return nil, nil
	}

	known, err := node.Predicate(ctx, answer.Predicate, q.Consistency)
	if err != nil {
		return nil, err
	}
	schema := assertion.DescriptionOf(known.Name, known.Description)
	if schema.Decay != "" || schema.Changes {
		return nil, nil
	}

	advice := &Advice{Without: &without.Answer, Lasting: cli.PredicateCommand(schema.Name, "--ageing none")}
	if !assertion.ManyValued(schema.Name, schema) {
		advice.Changing = cli.PredicateCommand(schema.Name, "--changes")
	}
	return advice, nil
}

// overturns reports whether one answer shows a value that is only a rival in another. Comparing their texts would not do,
// since the weights also choose the order of values and their spellings.
func overturns(one, other *v1.Answer) bool {
	for _, shown := range one.Shown {
		if isAmong(shown, other.Against) && !isAmong(shown, other.Shown) {
			return true
		}
	}
	return false
}

// isAmong reports whether a value is listed, as it is or in another spelling that rests on one of the same claims.
func isAmong(value v1.AnswerValue, listed []v1.AnswerValue) bool {
	backsValue := func(source v1.AnswerSource) bool {
		return slices.ContainsFunc(value.Sources, func(own v1.AnswerSource) bool { return own.Claim == source.Claim })
	}
	return slices.ContainsFunc(listed, func(other v1.AnswerValue) bool {
		return other.Denied == value.Denied && (other.Value == value.Value || slices.ContainsFunc(other.Sources, backsValue))
	})
}
