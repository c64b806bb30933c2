package importer

import (
	"context"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/importer/delivery"
	"github.com/stemedb/stemedb/frontend/importer/mapping"
)

// ErrQuota means that an import did not start, because a quota would have stopped it.
var ErrQuota = delivery.ErrQuota

// addRows counts the claims of a table, apart from those in its first rows.
func addRows(ctx context.Context, d *delivery.Demand, plan *mapping.Plan, keep func(mapping.Unsigned) bool, skipped int, signerOf func(source string) *assertion.AgentID) error {
	return plan.EachFiltered(ctx, keep, func(row mapping.MappedRow) error {
		skipped--
		if skipped < 0 {
			for _, u := range row.Claims {
				d.Add(u.Claim, signerOf(u.Source))
			}
		}
		return nil
	})
}

// checkQuota checks the quotas for the claims of a plan, apart from those in its first rows.
func (r *run) checkQuota(ctx context.Context, plan *mapping.Plan, to any, skipped int) error {
	return delivery.CheckQuota(ctx, to, r.options.IgnoreQuota, r.warn, func(d *delivery.Demand) error {
		if r.options.Budget != nil {
			d = r.options.Budget.demand
		}
		return addRows(ctx, d, plan, r.edition.filter(), skipped, existingAgents(r.keys))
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
