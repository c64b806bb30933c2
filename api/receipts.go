package api

import (
	"errors"

	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/lens"
)

// receipt is the node's signed statement of an answer; nil if none is wanted.
func (r reader) receipt(a ask, l lens.Lens, in lens.Input, resolution *lens.Resolution) (*v1.Receipt, error) {
	if !a.receipt {
		return nil, nil
	}
	applied := r.view.Applied()
	state := receipt.State{ClusterID: r.view.ClusterID(), Index: applied.Index, CommittedAt: applied.CommittedAt, Digest: r.view.Digest()}
	store, err := r.server.store()
	if err != nil {
		return nil, err
	}
	signed, err := receipt.Make(in, l, resolution, state, r.counted, store.Sign)
	if errors.Is(err, receipt.ErrTooManyClaims) {
		return nil, fault.Invalid("receipt", err.Error(), "narrow the question by a filter, or ask without a receipt")
	}
	return signed, err
}

// counted are the votes on a claim that count at the time of the answer.
func (r reader) counted(claim assertion.Hash) ([]assertion.Vote, error) {
	votes, err := r.view.Votes(claim, r.at)
	var out []assertion.Vote
	for _, v := range votes {
		out = append(out, *v.Entry)
	}
	return out, err
}
