package records

import (
	"errors"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
)

// Epoch returns an epoch, and which one has superseded it.
func Epoch(r query.Reader, hash assertion.Hash) (*v1.Epoch, error) {
	epoch, err := r.View.Epoch(hash)
	has := true
	if err == nil {
		has, err = r.Inside.HasEpoch(hash)
	}
	if errors.Is(err, cluster.ErrNotFound) || err == nil && !has {
		return nil, &fault.Error{Code: v1.CodeNotFound, Field: "hash", Detail: "there is no epoch of this hash", Fix: "check the hash"}
	}
	if err != nil {
		return nil, err
	}
	out := &v1.Epoch{Hash: hash, Epoch: *epoch.Entry, Authority: epoch.Authority, Commit: v1.FromCommit(epoch.Commit)}
	superseded, err := r.View.SupersededEpochs(query.Forever)
	if by, ok := superseded[hash]; ok {
		out.SupersededBy = &by
	}
	return out, err
}
