package shell

import (
	"context"
	"fmt"
	"time"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/unixtime"
)

const PastTimes = unixtime.PastForms

// endTimes are the forms of a time up to which something counts.
const endTimes = PastTimes + "; a date means the end of that day in UTC"

// PastTime reads a flag that says how far to look back.
func PastTime(flag, text string) (uint64, error) {
	at, err := unixtime.ParsePast(text, time.Now())
	if err != nil {
		return 0, Usage(fmt.Errorf("--%s: %w", flag, err))
	}
	return at, nil
}

// StartOfFeed is the position that --after or --since names, "" if neither is given.
func StartOfFeed(ctx context.Context, c *client.Client, after, since string) (string, error) {
	if since == "" {
		return after, nil
	}
	if err := Required(after == "", "give --after or --since, not both"); err != nil {
		return "", err
	}
	at, err := PastTime("since", since)
	if err != nil {
		return "", err
	}
	return c.PositionBefore(ctx, at)
}
