package client

import (
	"context"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// QuestionNames checks the claims in a node's plan against a question. It remembers the aliases that it has read.
type QuestionNames struct {
	client               *Client
	subjects, predicates map[string][]string
}

// QuestionNames begins the check of one plan.
func (c *Client) QuestionNames() *QuestionNames {
	return &QuestionNames{c, map[string][]string{}, map[string][]string{}}
}

// IsOn reports whether a claim is on a question. Another name must be an alias that ordinary reads follow too.
func (n *QuestionNames) IsOn(ctx context.Context, claim *assertion.Assertion, subject, predicate string) (bool, error) {
	if _, read := n.subjects[subject]; !read && claim.Subject != subject {
		answer, err := n.client.Skeptic(ctx, Query{Subject: subject, Predicate: predicate, Limit: 1})
		if err != nil {
			return false, err
		}
		n.subjects[subject] = answer.Explanation.Aliases
	}
	if _, read := n.predicates[predicate]; !read && claim.Predicate != predicate {
		known, err := n.client.Predicate(ctx, predicate, Consistency{})
		if err != nil {
			return false, err
		}
		n.predicates[predicate] = assertion.PredicateNames(predicate, known.Description)
	}

	sameSubject := claim.Subject == subject || slices.Contains(n.subjects[subject], claim.Subject)
	samePredicate := claim.Predicate == predicate || slices.Contains(n.predicates[predicate], claim.Predicate)
	return sameSubject && samePredicate, nil
}
