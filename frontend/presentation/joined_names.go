package presentation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// Node is what aliases are read from. *client.Client is one.
type Node interface {
	Aliases(ctx context.Context, q client.Query) (*v1.AliasesResponse, error)
	Concept(ctx context.Context, name string, q client.Query) (*v1.ConceptResponse, error)
}

// Joined has the subjects that have several names, under each of those names.
type Joined map[string]*v1.ConceptResponse

// Name returns the name under which a subject is shown.
func (j Joined) Name(subject string) string {
	if concept := j[subject]; concept != nil {
		return concept.Canonical
	}
	return subject
}

// ReadJoined finds out which of some subjects have several names. It reads one page of the aliases, and then asks
// about each subject that this page does not rule out.
func ReadJoined(ctx context.Context, node Node, subjects []string, at client.Consistency) (Joined, error) {
	joined := Joined{}
	if len(subjects) == 0 {
		return joined, nil
	}
	page, err := node.Aliases(ctx, client.Query{Limit: v1.MaxLimit, Consistency: at})
	if err != nil {
		return nil, fmt.Errorf("read the aliases: %w", err)
	}
	inAlias := map[string]bool{}
	for _, alias := range page.Aliases {
		inAlias[alias.Name] = true
		inAlias[alias.Canonical] = true
	}
	for _, subject := range slices.Compact(slices.Sorted(slices.Values(subjects))) {
		if joined[subject] != nil || page.NextCursor == "" && !inAlias[subject] {
			continue
		}
		concept, err := node.Concept(ctx, subject, client.Query{Consistency: at})
		switch {
		case errors.Is(err, client.Code(v1.CodeNotFound)): // it has only a decision, or has just been erased
		case err != nil:
			return nil, fmt.Errorf("read the names of %.80q: %w", subject, err)
		case len(concept.Names) > 1:
			for _, name := range concept.Names {
				joined[name] = concept
			}
		}
	}
	return joined, nil
}

// RenameHits gives the hits of a search, and the answers that were drawn from them, the names under which their subjects are shown.
func RenameHits(ctx context.Context, node Node, hits []v1.SearchHit, at client.Consistency) error {
	var fields []*string
	addDrawn := func(drawn []v1.Drawn) {
		for i := range drawn {
			fields = append(fields, &drawn[i].Answer.Subject)
		}
	}
	for i := range hits {
		hit := &hits[i]
		hit.Subject = cmp.Or(hit.RowKey, hit.Subject)
		if hit.RowKey == "" {
			fields = append(fields, &hit.Subject)
		}
		addDrawn(hit.Drawn)
		for _, reply := range hit.Reply {
			addDrawn(reply.Drawn)
		}
	}
	subjects := make([]string, len(fields))
	for i, field := range fields {
		subjects[i] = *field
	}
	joined, err := ReadJoined(ctx, node, subjects, at)
	if err != nil {
		return err
	}
	for _, field := range fields {
		*field = joined.Name(*field)
	}
	return nil
}
