package schemacheck

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/lens/descriptions"
)

// ErrChangesValues is wrapped in the refusals of this package.
var ErrChangesValues = errors.New("a schema would change what values mean")

// Node is what the checks need of a client.
type Node interface {
	Predicate(ctx context.Context, name string, want client.Consistency) (*v1.Predicate, error)
	CheckSchemas(ctx context.Context, req v1.SchemaCheckRequest) (*v1.SchemaCheckResponse, error)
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
	refusal, err := ask(ctx, node, req)
	if refusal == nil {
		return err
	}
	return fmt.Errorf("%w: %s; %s", ErrChangesValues, refusal.Detail, refusal.Fix)
}

// Foreign is Stored for the schemas of another database, and passes over the claims of some sources. It leaves out
// the node's advice, which is for a schema that was a mistake. Here both are right, so clearing ours would falsify our values.
func Foreign(ctx context.Context, node Node, schemas []*assertion.Schema, except []assertion.Hash) error {
	refusal, err := ask(ctx, node, v1.SchemaCheckRequest{Schemas: schemas, Strict: true, ExceptSources: except})
	if refusal == nil {
		return err
	}
	return fmt.Errorf("%w: %s", ErrChangesValues, refusal.Detail)
}

// ask returns the node's refusal of some schemas, or nil.
func ask(ctx context.Context, node Node, req v1.SchemaCheckRequest) (*client.Error, error) {
	if len(req.Schemas) == 0 {
		return nil, nil
	}

	_, err := node.CheckSchemas(ctx, req)
	refusal, refused := errors.AsType[*client.Error](err)
	switch {
	case err == nil, refused && refusal.Status == http.StatusForbidden: // such a key cannot store schemas either
		return nil, nil
	case refused && refusal.Code == assertion.CodePredicateInvalid:
		return refusal, nil
	case refused && refusal.Code == v1.CodeRouteNotFound:
		return nil, refuseOldNode(ctx, node, req, err)
	}
	return nil, fmt.Errorf("check the schemas: %w", err)
}

// refuseOldNode is for a node of version 0.10, which cannot check schemas. Those pass that could harm no value at all.
func refuseOldNode(ctx context.Context, node Node, req v1.SchemaCheckRequest, cause error) error {
	moves, err := descriptions.Moves(req.Schemas, Reading(ctx, node))
	if err != nil {
		return err
	}

	for _, m := range moves {
		if m.Harms(req.Strict) != nil || revives(m) {
			return fmt.Errorf("the new schema of %q reads values differently, and only a node of version 0.11 or later can check the stored ones: %w", m.Name, cause)
		}
	}
	return nil
}
