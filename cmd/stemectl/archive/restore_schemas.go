package archive

import (
	"context"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/schemacheck"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/lens/descriptions"
)

// planSchemas chooses which schemas of another cluster's backup are added, which are those of names that have none here.
// It fails if they would change the cluster's values, or if the cluster's schemas would change the backup's.
func (r *restoreRun) planSchemas(ctx context.Context, db schemacheck.Node, backup *index.View) error {
	theirs, err := currentSchemas(backup)
	if err != nil {
		return err
	}

	read := schemacheck.Reading(ctx, db)
	merger := schemacheck.NewMerger(theirs, read)
	r.schemas = map[string]*assertion.Schema{}
	var added []*assertion.Schema
	for _, p := range theirs {
		own, err := merger.Own(p.Name)
		if err != nil {
			return err
		}
		write, err := descriptions.Prepare(p, read)
		if err != nil {
			return err
		}
		if own.Description != nil || write.Replaces != nil {
			continue
		}

		merged, err := merger.Merge(p)
		if err != nil {
			return err
		}
		r.schemas[p.Name], added = merged, append(added, merged)
	}

	file, err := schemacheck.NewFile(ctx, db, theirs, added)
	if err != nil || file.Safe() {
		return err
	}
	return walkLog(backup, func(e assertion.Event) error {
		if e.Kind != assertion.KindAssertion {
			return file.Check(ctx, e.Entry)
		}
		if e.Claim.Superseded || e.Claim.Review == assertion.ReviewRejected {
			return nil
		}
		return file.Check(ctx, &e.Claim.Assertion)
	})
}

// currentSchemas returns the newest schema of each name, in the order of the log.
func currentSchemas(view *index.View) (schemas []*assertion.Schema, _ error) {
	err := walkLog(view, func(e assertion.Event) error {
		p := e.Entry.(*assertion.Schema)
		schemas = slices.DeleteFunc(schemas, func(older *assertion.Schema) bool { return older.Name == p.Name })
		if !p.Removed {
			schemas = append(schemas, p)
		}
		return nil
	}, assertion.KindPredicate)
	return schemas, err
}
