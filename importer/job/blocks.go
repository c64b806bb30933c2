package job

import (
	"context"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/delivery"
)

// leaveOutErased drops the new aliases that would bring an erased name back.
func (c *AliasChanges) leaveOutErased(ctx context.Context, node delivery.Checker) error {
	var request v1.BlockCheckRequest
	for _, a := range c.Added {
		hash, err := assertion.EntryHash(&a)
		if err != nil {
			return err
		}
		request.Claims = append(request.Claims, v1.CheckedClaim{Subject: a.Name, Hash: &hash}, v1.CheckedClaim{Subject: a.Canonical})
	}
	blocked, err := (&delivery.Screen{Node: node}).Blocked(ctx, request)
	kept := c.Added[:0]
	for i, a := range c.Added {
		if blocked[2*i].Why == "" && blocked[2*i+1].Why == "" {
			kept = append(kept, a)
		}
	}
	c.Added, c.LeftOut = kept, len(c.Added)-len(kept)
	return err
}
