package exports

import (
	"context"
	"fmt"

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
	var storing, first []*assertion.Schema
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
		storing = append(storing, merged)
		if known.Description == nil {
			first = append(first, merged)
		}
	}

	if len(storing) > len(first) {
		may, err := mayDescribe(ctx, to)
		if err != nil {
			return err
		}
		if !may { // the file's claims would be stored under the cluster's schemas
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
