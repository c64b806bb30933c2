package delivery

import (
	"context"
	"errors"
	"net/http"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// Sender is what an import needs of a client.
type Sender interface {
	AssertBatchWithSources(ctx context.Context, claims []*assertion.Assertion, sources map[assertion.Hash]string) (*v1.BatchResponse, error)
}

// RefusalOf returns the cluster's refusal of one record, and false for an error that stops the import.
func RefusalOf(err error) (refusal *client.Error, refused bool) {
	refused = errors.As(err, &refusal) && refusal.Status/100 == 4 && refusal.Status != http.StatusUnauthorized && refusal.Status != http.StatusTooManyRequests && refusal.Status != http.StatusPreconditionRequired
	return refusal, refused
}
