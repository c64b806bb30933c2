package rows

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/table"
)

const (
	// fewLookups is up to how many names are looked up one by one, however short the list of all may be.
	fewLookups = 32
	// listedPerLookup is about how many entries of a list cost as much as one request for a name.
	listedPerLookup = 32
)

// listBudget is how many entries of a list are worth reading in order to spare some lookups.
func listBudget(lookups int) int {
	if lookups <= fewLookups {
		return 0
	}
	return lookups * listedPerLookup
}

// readLayout returns a layout that has at least the rows with some names.
func readLayout(ctx context.Context, node *client.Client, names []string) (*layout, error) {
	var stored []v1.Alias
	for q := (client.Query{Limit: v1.MaxLimit}); len(stored) < listBudget(len(names)); {
		page, err := node.Aliases(ctx, q)
		if err != nil {
			return nil, fmt.Errorf("read the aliases: %w", err)
		}
		stored, q.Cursor = append(stored, page.Aliases...), page.NextCursor
		if q.Cursor == "" {
			return newLayout(stored), nil
		}
	}
	l, _, err := lookUpRows(ctx, node, names)
	return l, err
}

// lookUpRows returns the layout of the rows that have some names, and the main names of their entities.
func lookUpRows(ctx context.Context, node *client.Client, names []string) (_ *layout, entities []string, _ error) {
	var stored []v1.Alias
	seen := map[string]bool{}
	for _, name := range names {
		if seen[name] {
			continue
		}
		entity, err := node.Concept(ctx, name, client.Query{})
		if errors.Is(err, client.Code(v1.CodeNotFound)) {
			continue
		}
		if err != nil {
			return nil, nil, fmt.Errorf("read the row of %s: %w", table.Name(name), err)
		}
		for _, other := range entity.Names {
			seen[other] = true
		}
		stored, entities = append(stored, entity.Aliases...), append(entities, entity.Canonical)
	}
	return newLayout(stored), entities, nil
}

// readAnswers returns at least the answers on the pairs of the layout's records.
func (l *layout) readAnswers(ctx context.Context, node *client.Client) (answers, error) {
	records := slices.DeleteFunc(slices.Sorted(maps.Keys(l.keys)), assertion.IsRowKey)
	found := answers{}
	if complete, err := found.read(ctx, node, "", listBudget(len(records))); complete || err != nil {
		return found, err
	}
	clear(found)
	for _, record := range records {
		if len(record) > assertion.MaxRecordNameBytes {
			continue
		}
		if _, err := found.read(ctx, node, assertion.PairsOf(record)+"*", math.MaxInt); err != nil {
			return nil, err
		}
	}
	return found, nil
}

// readLastRound returns the highest round of the keys with a prefix, retired ones included.
func readLastRound(ctx context.Context, node *client.Client, prefix string) (int, error) {
	newest, err := node.NewestRowAlias(ctx, prefix)
	if err != nil {
		return 0, fmt.Errorf("read the newest key of a row: %w", err)
	}
	return lastRound(newest.Aliases, prefix), nil
}
