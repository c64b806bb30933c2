package exports

import (
	"context"
	"errors"
	"fmt"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// identity returns the database and selection under which the cluster records the import of a file.
func (c *contents) identity() v1.ImportedExport {
	file := v1.ImportedExport{Database: c.header.ClusterID}
	if s := c.header.Selection; s != nil {
		file.Subject, file.Predicate = s.Subject, s.Predicate
	}
	return file
}

// keepsNoRecord reports whether an error comes from a node of version 0.10, or is for an API key that may not write.
func keepsNoRecord(err error) bool {
	_, forbidden := asForbidden(err)
	return forbidden || errors.Is(err, client.Code(assertion.CodeUnknownField))
}

// lastImportOf asks what the cluster has recorded of earlier files from the same database.
func lastImportOf(ctx context.Context, to Cluster, file *contents) (v1.EarlierExports, error) {
	if file.header.ClusterID == "" {
		return v1.EarlierExports{}, nil
	}

	answer, err := to.RecordExport(ctx, file.identity())
	if keepsNoRecord(err) {
		return v1.EarlierExports{}, nil
	}
	if err != nil {
		return v1.EarlierExports{}, fmt.Errorf("look for the last import from the export's database: %w", err)
	}
	if answer.Earlier == nil {
		return v1.EarlierExports{}, errors.New("the node did not say what it has imported from the export's database")
	}
	return *answer.Earlier, nil
}

// recordDigest comes before the claims of a selection, because an interrupted import leaves some of them stored.
func (r *run) recordDigest(ctx context.Context) error {
	if r.catchUp.digest == nil || r.header.ClusterID == "" {
		return nil
	}

	file := r.identity()
	file.Index, file.Refresh, file.Digest = r.header.Index, true, r.catchUp.digest

	_, err := r.to.RecordExport(ctx, file)
	if err != nil && !keepsNoRecord(err) {
		return fmt.Errorf("record the digest of the export: %w", err)
	}
	return nil
}

// recordIndex notes that the cluster has the file's database up to the file's log index.
// Refused records do not hold it back, since the erasures have all been applied.
func (r *run) recordIndex(ctx context.Context) error {
	if !r.catchUp.advances || r.header.ClusterID == "" {
		return nil
	}

	file := r.identity()
	file.Index = r.header.Index

	_, err := r.to.RecordExport(ctx, file)
	if err != nil && !keepsNoRecord(err) {
		return fmt.Errorf("record the log index of the export: %w", err)
	}
	if err != nil && r.options.Warned != nil {
		r.options.Warned("this import is not recorded, so nothing will notice if the next file from its database misses an erasure; " +
			"that takes a node of version 0.11, and an API key that may write")
	}
	return nil
}
