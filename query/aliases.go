package query

import (
	"encoding/base64"
	"encoding/json"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// AliasesRequest asks for a page of the aliases.
type AliasesRequest struct {
	Limit int
	After *assertion.Alias // nil for the first page
}

// ParseAliasCursor reads the cursor of a page of aliases.
func ParseAliasCursor(text string) (after *assertion.Alias, _ error) {
	raw, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || json.Unmarshal(raw, &after) != nil || after == nil {
		return nil, cluster.ErrBadCursor
	}
	return after, nil
}

// Aliases lists the aliases that are in effect.
func (r Reader) Aliases(req AliasesRequest) (*v1.AliasesResponse, error) {
	stored, err := r.view.AliasPage(req.After, req.Limit+1)
	if err != nil {
		return nil, err
	}
	out := &v1.AliasesResponse{Index: r.index()}
	if out.Aliases, err = fillPage(fromAliases(stored), req.Limit, func(a v1.Alias) (v1.Alias, error) { return a, nil }); err != nil {
		return nil, err
	}
	if listed := len(out.Aliases); listed < len(stored) {
		raw, err := json.Marshal(stored[listed-1].Entry)
		if err != nil {
			return nil, err
		}
		out.NextCursor = base64.RawURLEncoding.EncodeToString(raw)
	}
	return out, nil
}

func fromAliases(stored []assertion.Recorded[*assertion.Alias]) []v1.Alias {
	out := make([]v1.Alias, len(stored))
	for i, a := range stored {
		out[i] = v1.Alias{Alias: *a.Entry, Commit: v1.FromCommit(a.Commit)}
	}
	return out
}
