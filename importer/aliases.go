package importer

import (
	"context"
	"fmt"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/delivery"
	"github.com/stemedb/stemedb/importer/table"
)

// AliasText names an alias in a message.
func AliasText(a *assertion.Alias) string {
	text := table.Name(a.Name) + " for " + table.Name(a.Canonical)
	if a.Predicate != "" {
		text += " in " + table.Name(a.Predicate)
	}
	return text
}

// ReadAliases returns the aliases that hold for all subjects and predicates.
func ReadAliases(ctx context.Context, node *client.Client) ([]v1.Alias, error) {
	return ReadAliasesOf(ctx, node, "")
}

// ReadAliasesOf returns the aliases that hold for only one predicate. Without one, it is ReadAliases.
func ReadAliasesOf(ctx context.Context, node *client.Client, predicate string) (all []v1.Alias, _ error) {
	for q := (client.Query{Predicate: predicate, Limit: v1.MaxLimit}); ; {
		page, err := node.Aliases(ctx, q)
		if err != nil {
			return nil, fmt.Errorf("read the aliases: %w", err)
		}
		all, q.Cursor = append(all, page.Aliases...), page.NextCursor
		if q.Cursor == "" {
			return all, nil
		}
	}
}

// StoreAliases sets and removes aliases, and stops at the first that is refused.
func StoreAliases(ctx context.Context, node *client.Client, aliases []assertion.Alias) error {
	return delivery.SendAliases(ctx, node, aliases, func(i int, status v1.Status) error {
		if status != v1.StatusRefused {
			return nil
		}
		if _, err := node.SetAlias(ctx, &aliases[i]); err != nil {
			return fmt.Errorf("alias %s of %s: %w", table.Quote(aliases[i].Name), table.Quote(aliases[i].Canonical), err)
		}
		return nil
	})
}
