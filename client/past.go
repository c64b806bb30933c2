package client

import (
	"fmt"
	"time"

	"github.com/stemedb/stemedb/internal/unixtime"
)

// SetPast sets AsOf and KnownAt from times as people write them: a date, an age such as 10d,
// RFC 3339 or unix seconds. A date means the end of that day in UTC, and today's means now. A later date
// is kept for AsOf, and means now for KnownAt. An empty text changes nothing.
func (q *Query) SetPast(asOf, knownAt string, now time.Time) error {
	if asOf != "" {
		at, err := unixtime.ParseAsOf(asOf, now)
		if err != nil {
			return fmt.Errorf("as_of: %w", err)
		}
		q.AsOf = &at
	}
	if knownAt != "" {
		at, present, err := unixtime.ParseEnd(knownAt, now)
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
