package job

import (
	"context"
	"errors"
	"fmt"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/importer/schemacheck"
)

// checkOutsideClaims refuses a load whose schemas would change a claim from outside the job, or a decision. A
// schema holds for the whole database, so 30 EUR in another job's table would become 30 USD.
func (l *load) checkOutsideClaims(ctx context.Context) error {
	req := v1.SchemaCheckRequest{Strict: true, ExceptSources: l.transaction.ComparedSources()}
	for _, change := range l.report.Predicates {
		req.Schemas = append(req.Schemas, change.After)
	}
	for source := range l.transaction.Owned {
		if l.options.Prune {
			req.ExceptSources = append(req.ExceptSources, source)
		}
	}

	err := schemacheck.Stored(ctx, l.node, req)
	if errors.Is(err, schemacheck.ErrChangesValues) {
		return fmt.Errorf(`%w; that value is from outside the job, whose own column can get another name with "fields"`, err)
	}
	return err
}
