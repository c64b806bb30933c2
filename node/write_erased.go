package node

import (
	"context"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// writeUnerased writes the entries that have no result in erased. Proposing the others
// would put erased content back into every node's log.
func (c *committer) writeUnerased(
	ctx context.Context, caller cluster.Caller, entries []assertion.Entry, erased map[int]cluster.Result,
) (written cluster.WriteResult, err error) {
	var rest []assertion.Entry
	for i, e := range entries {
		if _, refused := erased[i]; !refused {
			rest = append(rest, e)
		}
	}
	written.Index = c.fsm.AppliedIndex()
	if len(rest) > 0 {
		if written, err = c.write(ctx, caller, rest...); err != nil {
			return written, err
		}
	}
	results := make([]cluster.Result, len(entries))
	for i := range results {
		var refused bool
		if results[i], refused = erased[i]; !refused {
			results[i] = written.Results[0]
			written.Results = written.Results[1:]
		}
	}
	return cluster.WriteResult{Index: written.Index, Results: results}, nil
}
