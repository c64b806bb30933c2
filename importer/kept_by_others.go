package importer

import (
	"cmp"
	"context"
	"crypto/rand"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/mapping"
)

// KeptByOthers counts the cells of a plain import that the API key may write, but that another signing key is in the
// way of. The rule is the node's: countKept applies it to a batch, whose signatures have only their agents.
func (k *Remote) KeptByOthers(ctx context.Context, plan *mapping.Plan, o Options, countKept func([]*assertion.Assertion) (int, error)) (kept int, failed error) {
	if err := k.begin(ctx, &o); err != nil {
		return 0, err
	}

	rights, err := ReadRights(ctx, o.Node)
	if err != nil {
		return 0, err
	}

	var newKey assertion.AgentID // stands for those that the owner has yet to make
	rand.Read(newKey[:])

	var batch []*assertion.Assertion
	ask := func() {
		if failed == nil && len(batch) > 0 {
			var n int
			n, failed = countKept(batch)
			kept += n
		}
		batch = nil
	}

	check := newClaimCheck(o.Node, cmp.Or(rights, new(v1.KeyRights)))
	adapted := &adopter{plan: plan, options: o, keys: k, earlier: o.Node}
	err = adapted.each(ctx, nil, func(row *mapping.MappedRow) {
		for _, u := range row.Claims {
			if failed != nil || check.claim(ctx, &u) != nil {
				continue
			}

			var agent *assertion.AgentID
			agent, failed = k.agentFor(ctx, u.Source)
			claim := *u.Claim
			claim.Signatures = []assertion.Signature{{AgentID: *cmp.Or(agent, &newKey)}}
			batch = append(batch, &claim)
		}
		if len(batch) >= o.BatchSize {
			ask()
		}
	})

	ask()
	return kept, cmp.Or(err, failed, check.failed)
}
