package delivery

import (
	"context"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// AliasSender is what SendAliases needs of a client.
type AliasSender interface {
	SetAliases(ctx context.Context, aliases []assertion.Alias) (*v1.BatchResponse, error)
}

// SendAliases stores aliases in batches, and tells done the status of each. The caller must send those that
// are refused again by themselves. That waits for a quota, and gives a full error.
func SendAliases(ctx context.Context, to AliasSender, aliases []assertion.Alias, done func(i int, status v1.Status) error) error {
	for start := 0; start < len(aliases); start += v1.MaxBatchClaims {
		batch := aliases[start:min(start+v1.MaxBatchClaims, len(aliases))]
		got, err := to.SetAliases(ctx, batch)
		if _, refused := RefusalOf(err); err != nil && !refused {
			return err
		}
		for i := range batch {
			status := v1.StatusRefused
			if err == nil && i < len(got.Results) {
				status = got.Results[i].Status
			}
			if err := done(start+i, status); err != nil {
				return err
			}
		}
	}
	return nil
}
