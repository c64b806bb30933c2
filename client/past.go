package client

import (
	"fmt"
	"time"

	"github.com/stemedb/stemedb/internal/text/unixtime"
)

// SetPast sets AsOf and KnownAt from times as people write them: a year, a month, a date, an age such as 10d or
// "3 days ago", RFC 3339 or unix seconds. Four digits are a year, unless @ precedes them. A year, a month or a date
// means its end in UTC, and the current one means now. A later one is kept for AsOf, and means now for KnownAt.
// An empty text changes nothing.
func (q *Query) SetPast(asOf, knownAt string, now time.Time) error {
	if asOf != "" {
		at, err := unixtime.Read(asOf, now, unixtime.Span.AsOf)
		if err != nil {
			return fmt.Errorf("as_of: %w", err)
		}
		q.AsOf = &at
	}
	if knownAt != "" {
		span, err := unixtime.Parse(knownAt, now)
		if err != nil {
			return fmt.Errorf("known_at: %w", err)
		}
		at, present, err := span.End()
		if err != nil {
			return fmt.Errorf("known_at: %w", err)
		}
		q.KnownAt = &at
		if present { // a node whose clock is behind ours would refuse it
			q.KnownAt = nil
		}
	}
	return nil
}
