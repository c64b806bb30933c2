package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/schemacheck"
	"github.com/stemedb/stemedb/importer/table"
)

// NoDescription is the record that removes the description of a predicate.
func NoDescription(name string) *assertion.Schema {
	return &assertion.Schema{Name: name, Values: assertion.ValuesOne, Removed: true}
}

// discard removes an import that is only staged, and reports whether it was. One that is being published
// is waited for, and can then be undone like any other.
func (u *undoing) discard(ctx context.Context) (discarded bool, _ error) {
	page, err := u.node.Imports(ctx, nil, "", v1.MaxLimit/10)
	if err != nil {
		return false, err
	}
	i := slices.IndexFunc(page.Imports, func(one v1.Import) bool {
		return one.ID == u.id && (one.State == v1.ImportStaged || one.State == v1.ImportPublishing)
	})
	if i < 0 {
		return false, nil
	}
	what, of := v1.StageRequest{Action: v1.StageDiscard}, page.Imports[i].Sources[0]
	if by, _ := u.signer(ctx, of.AgentID, of.SourceHash); by != nil && by.key != nil { // without the signing key, the API key may still be allowed to discard it
		what.Proof = new(by.step(assertion.ImportStep{Import: u.id, Source: of.SourceHash, Action: assertion.ImportUndo, Hashes: []assertion.Hash{u.id}}))
	}
	for {
		got, err := u.node.DecideStage(ctx, u.id, what)
		if errors.Is(err, client.Code(v1.CodeStageClosed)) {
			return false, fmt.Errorf("%w: the import is staged; use its keyring, its API key or that of an administrator", ErrNotUndone)
		}
		if err != nil || got.State != v1.ImportPublishing {
			return err == nil && got.State != v1.StagePublished, err
		}
	}
}

// readRecords finds the aliases and descriptions of a load, and the claims of an interrupted import that
// no step lists. For those it makes steps, which are then undone like the others.
func (u *undoing) readRecords(ctx context.Context) error {
	unlisted := map[v1.ImportSource][]assertion.Hash{}
	for record, err := range u.node.ImportRecords(ctx, u.id) {
		u.noted = true
		switch {
		case err != nil:
			return err
		case record.Alias != nil, record.ValueAlias != nil, record.Description != nil:
			u.names = append(u.names, *record)
		case !record.Claim.IsZero() && !u.listed[record.Claim]:
			unlisted[*record.Source] = append(unlisted[*record.Source], record.Claim)
			u.since[record.Source.SourceHash] = cmp.Or(u.since[record.Source.SourceHash], record.LogIndex)
		}
	}
	for of, claims := range unlisted {
		by, err := u.signer(ctx, of.AgentID, of.SourceHash)
		if err != nil {
			return err
		}
		for some := range slices.Chunk(claims, assertion.MaxStepClaims) {
			step := by.step(assertion.ImportStep{Import: u.id, Source: of.SourceHash, Action: assertion.ImportAdded, Hashes: some, Timestamp: uint64(time.Now().Unix())})
			u.unrecorded = append(u.unrecorded, step)
			u.steps = append(u.steps, undoableStep{hash: step.Hash(), source: of.SourceHash, agent: of.AgentID, claims: len(some)})
		}
	}
	return nil
}

// checkSchemas refuses to put schemas back that would change what others have stored since the load.
func (u *undoing) checkSchemas(ctx context.Context) error {
	req := v1.SchemaCheckRequest{ExceptSources: slices.Collect(maps.Keys(u.since))}
	for _, record := range slices.Backward(u.names) {
		if d := record.Description; d != nil && !record.Changed {
			req.Schemas = append(req.Schemas, cmp.Or(record.Before, NoDescription(d.Name)))
			req.ExceptUntil = max(req.ExceptUntil, record.LogIndex)
		}
	}
	return schemacheck.Stored(ctx, u.node, req)
}

// restoreNames puts the aliases and descriptions back as they were before the load, apart from those
// that somebody has changed since.
func (u *undoing) restoreNames(ctx context.Context, out *Undone) error {
	var aliases []assertion.Alias
	for _, record := range slices.Backward(u.names) {
		switch a, d := cmp.Or(record.Alias, record.ValueAlias), record.Description; {
		case record.Changed && a != nil:
			out.Kept = append(out.Kept, "the alias "+AliasText(a))
		case record.Changed:
			out.Kept = append(out.Kept, "the description of "+table.Name(d.Name))
		case a != nil:
			aliases = append(aliases, assertion.Alias{Name: a.Name, Canonical: a.Canonical, Predicate: a.Predicate, Removed: !a.Removed})
		default:
			before := cmp.Or(record.Before, NoDescription(d.Name))
			if !before.Removed && before.Prefer == nil && d.Prefer != nil { // an empty list clears the rule, while nil would keep it
				before.Prefer = []string{}
			}
			if !before.Removed && d.Lens != "" {
				before.Lens = cmp.Or(before.Lens, assertion.DefaultLens)
			}
			answer, err := u.node.DescribePredicate(client.Verbatim(ctx), before)
			if err != nil {
				return fmt.Errorf("describe %s as before: %w", table.Name(d.Name), err)
			}
			out.Descriptions++
			out.Warnings = append(out.Warnings, u.overlaps(before, answer.Warnings)...)
		}
	}
	out.Aliases = len(aliases)
	return StoreAliases(ctx, u.node, aliases)
}

// overlaps words the node's warnings of names that a restored description shares with others. As the newest
// description it gets those names, even if it did not have them before the load.
func (u *undoing) overlaps(restored *assertion.Schema, warnings []v1.NameWarning) []string {
	var texts []string
	for _, w := range warnings {
		for _, other := range w.Existing {
			if w.Field == "aliases" && !u.removesName(other, w.Name) {
				texts = append(texts, fmt.Sprintf("%s is a name of both the restored predicate %s and %s, and may not belong to the same one as before the load; list it in only one schema",
					table.Quote(w.Name), table.Quote(restored.Name), table.Quote(other)))
			}
		}
	}
	return texts
}

// removesName reports whether the undo leaves the description of a predicate without a name.
func (u *undoing) removesName(predicate, name string) bool {
	for _, record := range u.names {
		if d := record.Description; d != nil && d.Name == predicate && !record.Changed {
			return record.Before == nil || !record.Before.Has(name)
		}
	}
	return false
}
