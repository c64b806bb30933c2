package rows

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/table"
)

// An answer that an undo withdraws may have merged a row which the undone load had begun. That row's key must not
// stay with the other thing, and has to be free when the load is repeated.

// undoMerges frees the keys that a load has made for the records of withdrawn answers "same", unless another answer
// keeps the row merged. added are the load's aliases, and standing the answers that stay.
func undoMerges(ctx context.Context, node *client.Client, added []v1.ImportRecord, withdrawn, standing []storedAnswer) error {
	byName := map[string]v1.ImportRecord{}
	byKey := map[string][]v1.ImportRecord{}
	for _, a := range added {
		byName[a.Alias.Name] = a
		byKey[a.Alias.Canonical] = append(byKey[a.Alias.Canonical], a)
	}
	held := keysMergedBy(standing, byName)
	for _, key := range slices.Sorted(maps.Keys(keysMergedBy(withdrawn, byName))) {
		if held[key] {
			continue
		}
		isNew, err := isMadeFrom(ctx, node, key, byKey[key])
		if err == nil && isNew {
			err = freeKey(ctx, node, key, byKey[key])
		}
		if err != nil {
			return fmt.Errorf("free the key %s: %w", table.Name(key), err)
		}
	}
	return nil
}

// keysMergedBy returns the keys that a load has given to records which later answers have joined with other rows.
func keysMergedBy(given []storedAnswer, added map[string]v1.ImportRecord) map[string]bool {
	keys := map[string]bool{}
	for _, a := range given {
		first, second := added[a.A], added[a.B]
		if !a.Same || first.Alias != nil && second.Alias != nil && first.Alias.Canonical == second.Alias.Canonical {
			continue
		}
		for _, record := range []v1.ImportRecord{first, second} {
			if record.Alias != nil && a.logIndex > record.LogIndex {
				keys[record.Alias.Canonical] = true
			}
		}
	}
	return keys
}

// isMadeFrom reports whether a row began with the records that a load has put into it.
func isMadeFrom(ctx context.Context, node *client.Client, key string, added []v1.ImportRecord) (bool, error) {
	var row []member
	for _, record := range added {
		then := member{name: record.Alias.Name}
		var newest uint64
		q := client.Query{Subject: then.name, Predicate: assertion.RecordPredicate, NoAliases: true, IncludeSuperseded: true, IncludeRetracted: true}
		for a, err := range node.All(ctx, q) {
			if err != nil {
				return false, err
			}
			if n, ok := readNote(a); ok && a.Subject == then.name && newest < a.LogIndex && a.LogIndex <= record.LogIndex {
				then.note = n
				newest = a.LogIndex
			}
		}
		row = append(row, then)
	}
	slices.SortFunc(row, byAge)
	prefix, round, _ := assertion.ParseRowKey(key)
	return key == newKey(prefix, round, row), nil
}

// freeKey takes a key out of a merged row, with those of its first records that are gone. If it is the key of that
// row, the oldest retired key takes its place.
func freeKey(ctx context.Context, node *client.Client, key string, added []v1.ImportRecord) error {
	l, members, err := readRows(ctx, node, []string{key})
	if err != nil {
		return err
	}
	leaving := map[string]bool{key: true}
	for _, record := range added {
		leaving[record.Alias.Name] = true
	}
	for _, m := range members {
		delete(leaving, m.name)
	}
	var heir string
	for _, name := range slices.Sorted(maps.Keys(l.keys)) {
		if assertion.IsRowKey(name) && l.keys[name] == key && (heir == "" || roundOf(name) < roundOf(heir)) {
			heir = name
		}
	}
	var c Changes
	for _, a := range l.aliases {
		leaves := leaving[a.Name] && a.Canonical == cmp.Or(l.keys[key], key)
		moves := heir != "" && a.Canonical == key && l.keys[a.Name] == key
		if leaves || moves {
			c.removed = append(c.removed, assertion.Alias{Name: a.Name, Canonical: a.Canonical, Removed: true})
		}
		if moves && !leaves && a.Name != heir {
			c.added = append(c.added, assertion.Alias{Name: a.Name, Canonical: heir})
		}
	}
	return c.store(ctx, node)
}
