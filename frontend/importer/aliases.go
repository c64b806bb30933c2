package importer

import (
	"cmp"
	"context"
	"fmt"

	"golang.org/x/sync/errgroup"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/importer/table"
)

// aliasWriters is how many aliases are sent at a time, so that they share log entries.
const aliasWriters = 16

// ReadAliases returns all aliases that hold.
func ReadAliases(ctx context.Context, node *client.Client) (all []v1.Alias, _ error) {
	for q := (client.Query{Limit: v1.MaxLimit}); ; {
		page, err := node.Aliases(ctx, q)
		if err != nil {
			return nil, fmt.Errorf("read the aliases: %w", err)
		}
		if all, q.Cursor = append(all, page.Aliases...), page.NextCursor; q.Cursor == "" {
			return all, nil
		}
	}
}

// StoreAliases sets and removes aliases, in any order.
func StoreAliases(ctx context.Context, node *client.Client, aliases []assertion.Alias) error {
	group, sending := errgroup.WithContext(ctx)
	group.SetLimit(aliasWriters)
	for _, a := range aliases {
		if sending.Err() != nil {
			break
		}
		group.Go(func() error {
			if _, err := node.SetAlias(sending, &a); err != nil {
				return fmt.Errorf("alias %s of %s: %w", table.Quote(a.Name), table.Quote(a.Canonical), err)
			}
			return nil
		})
	}
	return cmp.Or(group.Wait(), ctx.Err())
}
