package basis

import (
	"context"
	"fmt"
	"maps"

	"go.yaml.in/yaml/v3"

	"github.com/stemedb/stemedb/importer/table"
)

// StoredDates is the part of a source's stored settings by which its next file is read, whatever the mapping is.
type StoredDates struct {
	// DateOrders has the order of day and month in each column that has proved one or was given one.
	DateOrders map[string]table.DateFormat `yaml:"date_orders,omitempty"`
}

// DateOrders returns the orders of day and month in a source's earlier files, by column.
func (b *ClusterLookup) DateOrders(ctx context.Context, source string) (map[string]table.DateFormat, error) {
	if b.Node == nil || source == "" {
		return nil, nil
	}
	text, _, err := SettingsText(ctx, b, source)
	err = unlessRefused(err)
	if err != nil {
		return nil, fmt.Errorf("look up how the dates of the source %s were last read: %w", table.Quote(source), err)
	}
	var stored StoredDates
	_ = yaml.Unmarshal([]byte(text), &stored) // settings that were erased have no orders
	maps.DeleteFunc(stored.DateOrders, func(_ string, order table.DateFormat) bool { return !order.IsOrder() })
	return stored.DateOrders, nil
}
