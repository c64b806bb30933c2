package importer

import (
	"context"
	"fmt"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/importer/delivery"
	"github.com/stemedb/stemedb/frontend/importer/table"
)

// ReadAliases returns all aliases that hold.
func ReadAliases(ctx context.Context, node *client.Client) (all []v1.Alias, _ error) {
	for q := (client.Query{Limit: v1.MaxLimit}); ; {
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
