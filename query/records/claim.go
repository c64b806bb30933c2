package records

import (
	"errors"
	"fmt"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
)

// ClaimRequest names one claim.
type ClaimRequest struct {
	Hash assertion.Hash
	// AsOf, if not nil, leaves out whatever has a later timestamp.
	AsOf *uint64
}

// Claim returns a claim with its signatures, votes, lifecycle, supersessions and source.
func Claim(r query.Reader, req ClaimRequest) (*v1.AssertionDetail, error) {
	claim, err := ClaimUntil(r, req.Hash, query.Until(req.AsOf))
	if err != nil {
		return nil, err
	}
	if !r.ShowsClaim(&claim.Assertion) {
		return nil, &fault.Error{Code: v1.CodeForbidden, Field: "hash", Detail: "the API key is write-only, and does not list the source of this claim",
			Fix: "use a key that may read, or have an administrator run stemectl keys update KEY --allow-reads"}
	}
	return detail(r, claim, query.Until(req.AsOf))
}

// ClaimInScope returns a claim if its subject begins with scope. Any other is not found.
func ClaimInScope(view query.View, h assertion.Hash, scope string) (*assertion.Claim, error) {
	return ClaimUntil(query.Reader{View: view, Scope: scope}, h, query.Until(nil))
}

// ClaimUntil is a claim that was made by then, within the scope of the key.
func ClaimUntil(r query.Reader, h assertion.Hash, until uint64) (*assertion.Claim, error) {
	claim, err := r.View.Get(h)
	if r.Scope != "" && errors.Is(err, cluster.ErrNotFound) || err == nil && !r.Sees(claim.Subject) {
		return nil, fmt.Errorf("%w: claim %s within the scope of the key", cluster.ErrNotFound, h)
	}
	if err == nil && claim.Timestamp > until {
		err = fmt.Errorf("%w: it was made later than as_of", cluster.ErrNotFound)
	}
	return claim, err
}

// detail is a claim with everything that bears on it and had happened by then.
func detail(r query.Reader, claim *assertion.Claim, until uint64) (*v1.AssertionDetail, error) {
	out := &v1.AssertionDetail{Index: r.Index()}
	past := *claim
	var err error
	if out.Votes, out.VoteWeight, err = votes(r, claim.Hash, until); err != nil {
		return nil, err
	}
	if out.Transitions, past.Stage, err = transitions(r, claim, until); err != nil {
		return nil, err
	}
	if out.Decisions, err = reviews(r, claim); err != nil {
		return nil, err
	}
	if past.Superseded, err = supersessions(r, out, claim.Hash, until); err != nil {
		return nil, err
	}
	out.Assertion = v1.FromClaim(&past)
	out.Source, err = r.KnownSource(claim.SourceHash)
	return out, err
}

// claimAt is a claim with the stage that it had at a time, and superseded only if it was by then.
func claimAt(r query.Reader, claim *assertion.Claim, until uint64) (_ *assertion.Claim, err error) {
	if until == query.Forever {
		return claim, nil
	}
	past := *claim
	if _, past.Stage, err = transitions(r, claim, until); err == nil {
		past.Superseded, err = supersessions(r, &v1.AssertionDetail{}, claim.Hash, until)
	}
	return &past, err
}

func votes(r query.Reader, claim assertion.Hash, until uint64) (votes []v1.Vote, weight float64, err error) {
	stored, err := r.View.Votes(claim, until)
	votes = make([]v1.Vote, len(stored))
	for i, v := range stored {
		votes[i] = v1.Vote{Hash: v.Entry.Hash(), Vote: *v.Entry, Commit: v1.FromCommit(v.Commit)}
		weight += v.Entry.Weight
	}
	return votes, weight, err
}

// transitions are a claim's until then, and the stage that they led to.
func transitions(r query.Reader, claim *assertion.Claim, until uint64) ([]v1.Transition, assertion.Lifecycle, error) {
	children, err := r.View.Transitions(claim.Hash)
	out, stage := make([]v1.Transition, 0, len(children)), claim.Lifecycle
	for _, child := range children {
		if child.Void || child.Timestamp > until {
			continue
		}
		stage = child.Lifecycle
		t := v1.Transition{Hash: child.Hash, Lifecycle: child.Lifecycle, Authority: child.Authority, Commit: v1.FromCommit(child.Commit)}
		for _, s := range child.Signatures {
			t.Signers = append(t.Signers, s.AgentID)
		}
		out = append(out, t)
	}
	return out, stage, err
}

// supersessions adds those of a claim until then, and reports whether they hide it.
func supersessions(r query.Reader, out *v1.AssertionDetail, claim assertion.Hash, until uint64) (hidden bool, err error) {
	stored, err := r.View.Supersessions(claim)
	out.Supersessions = make([]v1.Supersession, 0, len(stored))
	for _, s := range stored {
		if s.Entry.Timestamp > until {
			continue
		}
		one := v1.Supersession{Hash: s.Entry.Hash(), Supersession: *s.Entry, ByImport: s.Entry.ByImport(), Authority: s.Authority, Commit: v1.FromCommit(s.Commit)}
		if s.Entry.Type == assertion.Restores { // a type that older clients do not read
			hidden, out.Restorations = false, append(out.Restorations, one)
			continue
		}
		hidden, out.Supersessions = hidden || s.Entry.Type.Hides(), append(out.Supersessions, one)
	}
	return hidden, err
}
