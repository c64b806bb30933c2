package imports

import (
	"context"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// countChallenged returns how many decisions are challenged. Without any decision, it does not wait
// for the node to count its verdicts.
func countChallenged(ctx context.Context, c *client.Client) (int, error) {
	decided, err := c.Decisions(ctx, assertion.Question{}, 1)
	if err != nil || len(decided.Decisions) == 0 {
		return 0, err
	}
	verdicts, err := c.Verdicts(ctx, client.Query{Limit: 1})
	if err != nil {
		return 0, err
	}
	return verdicts.Counts.Challenged, nil
}
