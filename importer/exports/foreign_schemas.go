package exports

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/stemedb/stemedb/api/export"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/schemacheck"
	"github.com/stemedb/stemedb/lens/descriptions"
)

// mergeSchemas works out what the schemas of another database make of the cluster's, by their names. It fails if a
// stored value, or one of the file, would then mean something else.
func (f *foreign) mergeSchemas(ctx context.Context, to Cluster, verified *spool) error {
	if len(f.schemas) == 0 {
		return nil
	}

	read := schemacheck.Reading(ctx, to)
	merger := schemacheck.NewMerger(f.schemas, read)
	var storing, first, changing []*assertion.Schema
	replaces := false
	for _, p := range f.schemas {
		merged, err := merger.Merge(p)
		if err != nil {
			return err
		}
		write, err := descriptions.Prepare(merged, read)
		if err != nil {
			return err
		}
		known, err := read(p.Name)
		if err != nil {
			return err
		}

		f.merged[p.Name] = merged
		if write.Unchanged {
			continue
		}
		storing, changing = append(storing, merged), append(changing, p)
		replaces = replaces || merged != p || known.Description != nil
		if known.Description == nil {
			first = append(first, merged)
		}
	}

	if replaces {
		may, err := mayDescribe(ctx, to)
		if err != nil {
			return err
		}
		if may {
			f.early = changing
		} else { // the file's claims would be stored under the cluster's schemas
			storing = first
		}
	}

	file, err := schemacheck.NewFile(ctx, to, f.schemas, storing)
	if err != nil || file.Safe() {
		return err
	}
	return verified.each(func(records []export.Record) error {
		for i := range records {
			if err := file.Check(ctx, records[i].Entry); err != nil {
				return err
			}
		}
		return nil
	})
}

// sendChangedSchemas comes before the claims if the file changes a schema of the cluster. An interrupted import would
// otherwise leave them with the wrong reading, and could not be repeated. The node checks these schemas once more.
func (r *run) sendChangedSchemas(ctx context.Context) error {
	for _, p := range r.foreign.early {
		line := r.foreign.lines[p]
		answer, err := r.to.ReplacePredicate(ctx, r.foreign.inPlaceOf(p))
		if err != nil {
			return fmt.Errorf("line %d: %w", line, err)
		}

		r.sentEarly[line] = true
		r.countStored(answer.Status)
	}
	return nil
}

// checkOtherSources fails if following the file's schemas would change a value from a source that the file does not have.
func (r *run) checkOtherSources(ctx context.Context) error {
	return schemacheck.Foreign(ctx, r.to, r.foreign.schemas, slices.Collect(maps.Keys(r.decisions.firstClaims)))
}

func mayDescribe(ctx context.Context, to Cluster) (bool, error) {
	page, err := to.Imports(ctx, nil, "", 1)
	if _, forbidden := asForbidden(err); forbidden {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("ask what the API key may do: %w", err)
	}
	return page.Rights == nil || page.Rights.Describe, nil
}
