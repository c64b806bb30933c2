package basis

import (
	"context"
	"maps"

	"github.com/stemedb/stemedb/importer/table"
)

// StoredDates is the part of a source's stored settings by which its next file is read, whatever the mapping is.
type StoredDates struct {
	// DateOrders has the order of day and month in each column that has proved one or was given one.
	DateOrders map[string]table.DateFormat `yaml:"date_orders,omitempty"`
}

// DateOrders returns the orders of day and month in a source's earlier files, by column.
func (b *ClusterLookup) DateOrders(ctx context.Context, source string) (map[string]table.DateFormat, error) {
	stored, err := b.storedSettings(ctx, source)
	maps.DeleteFunc(stored.DateOrders, func(_ string, order table.DateFormat) bool { return !order.IsOrder() })
	return stored.DateOrders, err
}
