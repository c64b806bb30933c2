package importer

import (
	"context"

	"github.com/stemedb/stemedb/importer/delivery"
	"github.com/stemedb/stemedb/importer/mapping"
)

// ErrQuota means that an import did not start, because a quota would have stopped it.
var ErrQuota = delivery.ErrQuota

// checkQuota checks the quotas for those claims of a plan that keep selects, apart from those in its first rows.
func checkQuota(ctx context.Context, to any, o Options, keys signers, plan *mapping.Plan, keep func(mapping.Unsigned) bool, skippedRows int) error {
	return delivery.CheckQuota(ctx, to, o.IgnoreQuota, o.Warned, func(d *delivery.Demand) error {
		if o.Budget != nil {
			d = o.Budget.demand
		}
		agentOf, rows := existingAgents(ctx, keys), 0
		return plan.EachFiltered(ctx, keep, func(row mapping.MappedRow) error {
			rows++
			if rows > skippedRows {
				for _, u := range row.Claims {
					d.Add(u.Claim, agentOf(u.Source))
				}
			}
			return nil
		})
	})
}

// Budget adds up the claims of editions that follow each other, since these share the quota of
// the API key.
type Budget struct{ demand *delivery.Demand }

// NewBudget returns an empty Budget, for Options.
func NewBudget() *Budget { return &Budget{delivery.NewDemand()} }

// Check returns ErrQuota if a quota is sure to stop one of the editions.
func (b *Budget) Check(ctx context.Context, node delivery.Metered) error {
	if b.demand.Empty() { // nothing changes, or no quota applies
		return nil
	}
	return delivery.CheckQuota(ctx, node, false, nil, func(d *delivery.Demand) error { *d = *b.demand; return nil })
}
