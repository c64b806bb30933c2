package schemacheck

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"net/http"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/lens/descriptions"
)

// ErrChangesValues is wrapped in the refusals of this package.
var ErrChangesValues = errors.New("a schema would change what values mean")

// Node is what the checks need of a client.
type Node interface {
	Predicate(ctx context.Context, name string, want client.Consistency) (*v1.Predicate, error)
	CheckSchemas(ctx context.Context, req v1.SchemaCheckRequest) (*v1.SchemaCheckResponse, error)
	All(ctx context.Context, q client.Query) iter.Seq2[*v1.Assertion, error]
	Get(ctx context.Context, h assertion.Hash, want client.Consistency) (*v1.AssertionDetail, error)
	DecisionHistory(ctx context.Context, q client.HistoryQuery) (*v1.DecisionHistoryResponse, error)
}

// Reading returns a function for package descriptions that asks a node once for each name.
func Reading(ctx context.Context, node Node) func(name string) (*v1.Predicate, error) {
	known := map[string]*v1.Predicate{}
	return func(name string) (*v1.Predicate, error) {
		if known[name] != nil {
			return known[name], nil
		}

		p, err := node.Predicate(ctx, name, client.Consistency{})
		if err != nil {
			return nil, fmt.Errorf("read the schema of %q: %w", name, err)
		}
		known[name] = p
		return p, nil
	}
}

// Undescribed is the counterpart of Reading for an empty cluster.
func Undescribed(name string) (*v1.Predicate, error) { return &v1.Predicate{Name: name}, nil }

// Stored has the node check some schemas against what it has stored.
func Stored(ctx context.Context, node Node, req v1.SchemaCheckRequest) error {
	if len(req.Schemas) == 0 {
		return nil
	}

	_, err := node.CheckSchemas(ctx, req)
	refusal, refused := errors.AsType[*client.Error](err)
	switch {
	case err == nil, refused && refusal.Status == http.StatusForbidden: // such a key cannot store schemas either
		return nil
	case refused && refusal.Code == assertion.CodePredicateInvalid:
		return fmt.Errorf("%w: %s; %s", ErrChangesValues, refusal.Detail, refusal.Fix)
	case refused && refusal.Code == v1.CodeRouteNotFound:
		return checkClaims(ctx, node, req)
	}
	return fmt.Errorf("check the schemas: %w", err)
}

// checkClaims is for a node of version 0.10, which cannot check schemas. It reads the claims that count.
func checkClaims(ctx context.Context, node Node, req v1.SchemaCheckRequest) error {
	moves, err := descriptions.Moves(req.Schemas, Reading(ctx, node))
	if err != nil {
		return err
	}

	for _, m := range moves {
		harms := m.Harms(req.Strict)
		if harms == nil {
			continue
		}

		for claim, err := range node.All(ctx, client.Query{Predicate: m.Name, Limit: v1.MaxLimit}) {
			if err != nil {
				return fmt.Errorf("read the claims on %q: %w", m.Name, err)
			}
			if claim.Predicate == m.Name && claim.LogIndex > req.ExceptUntil && harms(claim.Object) && !slices.Contains(req.ExceptSources, claim.SourceHash) {
				refusal := m.Refusal(claim.Subject, claim.Object, cli.PredicateCommand)
				return fmt.Errorf("%w: %s; %s", ErrChangesValues, refusal.Detail, refusal.Fix)
			}
		}
	}
	return nil
}
