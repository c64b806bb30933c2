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
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/internal/claims/recordname"
)

// Undo is importer.Undo for any import, which may be a load that has matched records. That restores
// aliases without regard to the answers, so the rows are then fitted to those.
func Undo(ctx context.Context, node *client.Client, id assertion.Hash, keys *client.Keyring, asAdmin bool) (importer.Undone, error) {
	undone, err := importer.Undo(ctx, node, id, keys, asAdmin)
	if err != nil {
		return undone, err
	}
	undone.Reopened, err = reopenOnReusedIDs(ctx, node, id)
	if err == nil {
		err = repair(ctx, node)
	}
	if err != nil && !isWriteOnly(ctx, node) {
		undone.Begun = true
		return undone, fmt.Errorf("the import is undone, but rows may not fit the answers on pairs until you undo it again with stemectl: %w", err)
	}
	return undone, nil
}

// isWriteOnly reports whether the client's API key can read no rows. Such a key sets no aliases, so its imports have made none.
func isWriteOnly(ctx context.Context, node *client.Client) bool {
	rights, err := importer.ReadRights(ctx, node)
	return err == nil && rights != nil && rights.WriteOnly
}

// reopenOnReusedIDs withdraws and counts the answers on the things to which an undone load had given the ids of others,
// where they would now join or part the rows of those others.
func reopenOnReusedIDs(ctx context.Context, node *client.Client, id assertion.Hash) (int, error) {
	all, err := readAnswers(ctx, node)
	if err != nil || len(all) == 0 {
		return 0, err
	}
	added, err := aliasesOfLoad(ctx, node, id)
	if err != nil {
		return 0, err
	}
	reused := map[string]v1.ImportRecord{}
	for _, a := range added {
		if record, _, isEarlier := recordname.Parse(a.Alias.Name); isEarlier {
			reused[record] = a
		}
	}
	var withdrawn []storedAnswer
	var reopenings []assertion.ConditionalSettlement
	for _, a := range all.given() {
		isOnNewcomer := func(name string) bool { return reused[name].Alias != nil && a.logIndex > reused[name].LogIndex }
		if !isOnNewcomer(a.A) && !isOnNewcomer(a.B) || (doubt{first: a.A, second: a.B, AboutKey: true}).isAboutOneID() {
			continue
		}
		shared, err := ShareARow(ctx, node, a.A, a.B)
		if err != nil {
			return 0, err
		}
		if shared != a.Same {
			reopenings = append(reopenings, assertion.ConditionalSettlement{Subject: assertion.PairSubject(a.A, a.B),
				Predicate: assertion.PairPredicate, LastDecision: a.logIndex})
			withdrawn = append(withdrawn, a)
			delete(all, assertion.PairSubject(a.A, a.B))
		}
	}
	// The answers go last, so that an undo which was interrupted finds them again.
	if err := undoMerges(ctx, node, added, withdrawn, all.given()); err != nil {
		return 0, err
	}
	_, err = storeAnswers(ctx, node, reopenings, Author{Reason: "the load that gave the id to this record was undone"})
	return len(reopenings), err
}

// aliasesOfLoad returns the records of the aliases by which a load has put names into rows.
func aliasesOfLoad(ctx context.Context, node *client.Client, id assertion.Hash) (added []v1.ImportRecord, _ error) {
	for record, err := range node.ImportRecords(ctx, id) {
		if err != nil {
			return nil, err
		}
		if a := record.Alias; a != nil && !a.Removed && leadsToRow(a) {
			added = append(added, *record)
		}
	}
	return added, nil
}

// undoneKeys returns the keys that undone loads have made from records which have the same values now, by the oldest of
// those records. Without answers there is no need for them. But an answer leaves aliases that outlast the undo and raise the round.
func (m *Matching) undoneKeys(ctx context.Context, rows [][]member) (map[string]string, error) {
	if !slices.ContainsFunc(slices.Collect(maps.Keys(m.answers)), func(pair string) bool { return m.sourceOf(pair) != nil }) {
		return nil, nil
	}
	loads, err := m.undoneLoads(ctx)
	if err != nil || len(loads) == 0 {
		return nil, err
	}
	members := map[string]member{}
	for _, record := range slices.Concat(rows...) {
		members[record.name] = record
	}
	inUse := map[string]bool{}
	for name, key := range m.layout.keys {
		if assertion.IsRowKey(name) {
			inUse[name] = true
		} else {
			inUse[key] = true
		}
	}
	keys := map[string]string{}
	for _, id := range loads {
		added, err := aliasesOfLoad(ctx, m.options.Node, id)
		if err != nil {
			return nil, err
		}
		made := map[string][]member{}
		for _, a := range added {
			made[a.Alias.Canonical] = append(made[a.Alias.Canonical], members[a.Alias.Name])
		}
		for key, row := range made {
			slices.SortFunc(row, byAge)
			if !inUse[key] && key == newKey(m.spec.Prefix, roundOf(key), row) {
				keys[row[0].name] = key
			}
		}
	}
	return keys, nil
}

// undoneLoads returns the ids of the job's loads that were undone, the oldest first.
func (m *Matching) undoneLoads(ctx context.Context) ([]assertion.Hash, error) {
	indexes := map[assertion.Hash]uint64{}
	for name := range m.sources {
		for _, source := range []string{name, assertion.MatchesOf + name} {
			_, err := basis.EachImport(ctx, m.options.Node, new(client.SourceHash(source)), func(made *v1.Import) (bool, error) {
				if made.State == v1.ImportUndone {
					indexes[made.ID] = max(indexes[made.ID], made.LogIndex)
				}
				return true, nil
			})
			if err != nil {
				return nil, err
			}
		}
	}
	return slices.SortedFunc(maps.Keys(indexes), func(a, b assertion.Hash) int { return cmp.Compare(indexes[a], indexes[b]) }), nil
}
