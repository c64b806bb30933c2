package query

import (
	"errors"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/measure"
)

// receipt is the node's signed statement of an answer; nil if none is wanted.
func (r Reader) receipt(a Ask, l lens.Lens, q *QuestionInput, resolution *lens.Resolution) (*v1.Receipt, error) {
	if !a.Receipt {
		return nil, nil
	}
	if err := r.ApplySpellings(q, resolution.Judgement); err != nil {
		return nil, err
	}
	for _, claim := range paging.First(q.Stated, receipt.MaxClaims) { // as JSON, a claim may be several times its size
		if err := r.Meter.Keep(paging.JSONSize(&claim.Assertion)); err != nil {
			return nil, err
		}
	}

	applied := r.View.Applied()
	state := receipt.State{ClusterID: r.View.ClusterID(), Index: applied.Index, CommittedAt: applied.CommittedAt, Digest: r.View.Digest(),
		Format: r.View.Format(), Settled: q.Settled}
	signed, err := receipt.Make(r.forReceipt(q.Input), l, resolution, state, r.countedVotes, r.Engine.sign)
	if errors.Is(err, receipt.ErrTooManyClaims) {
		fix := "narrow the question by a filter, or ask without a receipt"
		if q.onlyLatest && a.WithSources && !a.OmitPrevious { // a receipt has the claims behind the earlier values too
			fix = "leave out the earlier values with previously=false, " + fix
		}
		return nil, fault.Invalid("receipt", err.Error(), fix)
	}
	return signed, err
}

// forReceipt keeps the names of other scopes out of a receipt. Aliases make values equal in every scope, and a
// receipt normally shows that by their common name. Here a number replaces that name, unless one of the question's
// own values reads like it.
func (r Reader) forReceipt(in lens.Input) lens.Input {
	common := in.Rules.Alias
	if r.Scope == "" || common == nil {
		return in
	}
	values, shown := measure.NewReader(in.Rules.Description), map[measure.Reading]string{}
	stated := map[measure.Reading]bool{}
	for _, c := range in.Stated {
		stated[values.Read(c.Object)] = true
	}
	for _, o := range in.Rules.Originals {
		stated[values.Read(o.Value)] = true
	}
	for _, ruling := range in.Rulings() {
		stated[values.Read(ruling.Value)] = true
	}
	unaliased := lens.Rules{Description: in.Rules.Description}
	in.Rules.Alias = func(value string) string {
		name := common(value)
		reading := values.Read(assertion.Text(name))
		if name == "" || stated[reading] || unaliased.IsUnknown(assertion.Text(name)) {
			return name
		}
		if shown[reading] == "" {
			shown[reading] = fmt.Sprintf("stemedb:alias:%d", len(shown)+1)
		}
		return shown[reading]
	}
	return in
}

// countedVotes are the votes on a claim that count at the time of the answer.
func (r Reader) countedVotes(claim assertion.Hash) ([]assertion.Vote, error) {
	votes, err := r.View.Votes(claim, r.At)
	var out []assertion.Vote
	for _, v := range votes {
		out = append(out, *v.Entry)
	}
	return out, err
}

// NodeKeys lists the keys with which the nodes sign receipts.
func (r Reader) NodeKeys(struct{}) (*v1.NodeKeysResponse, error) {
	keys, err := r.View.NodeKeys()
	if err != nil {
		return nil, err
	}
	out := &v1.NodeKeysResponse{ClusterID: r.View.ClusterID(), Keys: make([]v1.NodeKey, len(keys)), Index: r.Index()}
	if out.Revoked, err = r.voidKeysInside(); err != nil {
		return nil, err
	}
	for _, skipped := range r.View.SkippedRanges() {
		out.FormerClusterIDs = append(out.FormerClusterIDs, skipped.ClusterID)
	}
	out.FormerClusterIDs = slices.Compact(out.FormerClusterIDs) // an interrupted recovery may have left two skipped ranges
	for i, k := range keys {
		out.Keys[i] = v1.NodeKey{NodeKey: *k.Entry, Commit: v1.FromCommit(k.Commit)}
	}
	return out, nil
}
