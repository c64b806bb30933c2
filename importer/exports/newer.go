package exports

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// topic is what an unsigned record is about. Only the newest record on a topic counts.
type topic struct {
	kind            assertion.Kind
	name, predicate string
}

// topicsOf returns none for a signed record. A schema is about all names of its predicate.
func topicsOf(entry assertion.Entry) (topics []topic) {
	one := func(name, predicate string) []topic { return []topic{{entry.Kind(), name, predicate}} }
	switch e := entry.(type) {
	case *assertion.Settlement:
		return one(e.Subject, e.Predicate)
	case *assertion.Alias:
		return one(e.Name, e.Predicate)
	case *assertion.Label:
		return one(e.Subject, e.Predicate)
	case *assertion.Source:
		return one(e.Hash.String(), "")
	case *assertion.SourceStatus:
		return one(e.Source.String(), "")
	case *assertion.QuarantineReview:
		return one(e.Claim.String(), "")
	case *assertion.Seeds:
		return one("", "")
	case *assertion.Schema:
		for _, name := range e.Names() {
			topics = append(topics, one("", name)...)
		}
	}
	return topics
}

// unsignedIn returns the entry of an event that has topics, or nil.
func unsignedIn(e *v1.Event) assertion.Entry {
	switch {
	case e.Settlement != nil:
		return e.Settlement
	case e.Alias != nil:
		return e.Alias
	case e.Label != nil:
		return e.Label
	case e.Source != nil:
		return e.Source
	case e.SourceStatus != nil:
		return e.SourceStatus
	case e.Decision != nil:
		return e.Decision
	case e.Seeds != nil:
		return e.Seeds
	case e.Predicate != nil:
		return e.Predicate
	}
	return nil
}

// compareLogs finds out whether the file is the cluster's own, and then returns what has changed since. The log
// indexes of any other file mean nothing here.
func (c *contents) compareLogs(ctx context.Context, to Cluster) (changed map[topic]bool, _ error) {
	own, index, err := isOwn(ctx, c.header, to)
	if err != nil || !own {
		return changed, err
	}

	c.own = true
	return changedSince(ctx, c.header, to, index)
}

// changedSince returns the topics on which a cluster at a log index has newer records than its own export.
func changedSince(ctx context.Context, header export.Header, to Cluster, index uint64) (changed map[topic]bool, err error) {
	if index <= header.Index {
		return changed, nil
	}

	changed, err = topicsAfter(ctx, to, header.Index, header.Index)
	if errors.Is(err, client.Code(v1.CodeHistoryMismatch)) { // the export is newer than the restored backup
		changed, err = topicsAfter(ctx, to, 0, header.Index)
	}
	if _, forbidden := asForbidden(err); err != nil && !forbidden {
		return nil, fmt.Errorf("read what has changed since the export: %w", err)
	}
	return changed, nil
}

// isOwn reports whether an export is of the cluster, or of one that it was restored from. index is the cluster's log index.
func isOwn(ctx context.Context, header export.Header, to Cluster) (own bool, index uint64, _ error) {
	now, err := to.NodeKeys(ctx, client.Consistency{})
	if _, forbidden := asForbidden(err); forbidden { // a key that may not read may not replace unsigned records either
		return false, 0, nil
	}
	if err != nil {
		return false, 0, fmt.Errorf("ask whether the export is the cluster's own: %w", err)
	}

	own = header.ClusterID != "" && header.ClusterID == now.ClusterID || slices.Contains(now.FormerClusterIDs, header.ClusterID)
	return own, now.Index, nil
}

// topicsAfter reads the feed from one log index on, and returns the topics of the events after another.
func topicsAfter(ctx context.Context, to Cluster, from, index uint64) (map[topic]bool, error) {
	topics := map[topic]bool{}
	for after, more := strconv.FormatUint(from, 10), true; more; {
		page, err := to.Feed(ctx, after, v1.MaxLimit, client.Consistency{})
		if err != nil {
			return nil, err
		}

		for i := range page.Events {
			position, err := v1.ParsePosition(page.Events[i].Position)
			if err != nil {
				return nil, err
			}
			if position.Index <= index {
				continue
			}
			for _, t := range topicsOf(unsignedIn(&page.Events[i])) {
				topics[t] = true
			}
		}
		after, more = page.Next, page.More
	}
	return topics, nil
}

// keepsNewer reports whether an entry must not be sent because the cluster has a newer one, and then counts it.
func (r *run) keepsNewer(e assertion.Entry) bool {
	for _, t := range topicsOf(e) {
		if r.changed[t] {
			r.count(func(sum *SignedSummary) { sum.Outdated++ })
			return true
		}
	}
	return false
}
