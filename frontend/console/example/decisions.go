package example

import (
	"context"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// ReopenDecisions is called after an import was undone. If that was the example, it reopens the decisions that have no
// source left, each of which would keep a made-up town in the database.
func ReopenDecisions(ctx context.Context, api *client.Client, undone assertion.Hash) error {
	claims, _, err := sign()
	if err != nil {
		return err
	}

	made, err := api.Imports(ctx, &claims[0].SourceHash, "", 1)
	if err != nil || len(made.Imports) == 0 || made.Imports[0].ID != undone || made.Imports[0].File != File {
		return err
	}

	asked := map[assertion.Question]bool{}
	for _, claim := range claims {
		question := assertion.Question{Subject: claim.Subject, Predicate: claim.Predicate}
		if asked[question] {
			continue
		}

		asked[question] = true
		if err := reopen(ctx, api, question); err != nil {
			return err
		}
	}
	return nil
}

func reopen(ctx context.Context, api *client.Client, q assertion.Question) error {
	found, err := api.Answer(ctx, client.Query{Subject: q.Subject, Predicate: q.Predicate, NoAliases: true})
	if err != nil || found.Settled == nil || found.Voices > 0 {
		return err
	}

	reopening := &assertion.Settlement{Subject: q.Subject, Predicate: q.Predicate, Reason: "The example table was removed"}
	_, err = api.SettleIf(ctx, reopening, found.LastDecision)
	return err
}
