package importer

import (
	"context"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/basis"
)

// readState reads the cluster's id and log index, and the rights of the API key. They come with the first
// page of any source's imports, so a caller that needs such a page anyway names its source.
func readState(ctx context.Context, node basis.ImportLister, source assertion.Hash) (*v1.ImportsResponse, error) {
	return node.Imports(ctx, &source, "", basis.ImportsPerPage)
}

// ReadRights returns the rights of the client's API key, or nil if the cluster needs no key.
func ReadRights(ctx context.Context, node *client.Client) (*v1.KeyRights, error) {
	state, err := readState(ctx, node, assertion.Hash{})
	if err != nil {
		return nil, err
	}
	return state.Rights, nil
}

// teamOf returns the prefix that the API key is restricted to, if any.
func teamOf(state *v1.ImportsResponse) string {
	if state.Rights == nil {
		return ""
	}
	return state.Rights.SubjectPrefix
}
