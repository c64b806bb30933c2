package auditlog

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/load/paging"
)

const (
	// searchStep is how many entries are read at a time, since each may be large.
	searchStep = 32
	// maxSearched bounds the entries that one search compares with its filter.
	maxSearched = 10_000

	idsPerSecond = uint64(time.Second / time.Microsecond)
)

// Search asks a log for a page of its records. Nodes send it to each other as JSON.
type Search struct {
	Filter Filter `json:"filter"`
	// Agent, unless it is empty, selects the reads of one agent.
	Agent string `json:"agent,omitempty"`
	// Since and Until are Unix seconds, and both are included.
	Since uint64  `json:"since,omitempty"`
	Until *uint64 `json:"until,omitempty"`
	// Before is the Next of the page before, or 0.
	Before uint64 `json:"before,omitempty"`
	Limit  int    `json:"limit"`
}

// Found is a page of records, newest first. It may be short or empty although more follows.
type Found struct {
	Records []Record `json:"records"`
	// Next is the id of the oldest entry that was searched, or 0 if no older one is left.
	Next uint64       `json:"next,omitempty"`
	Node v1.AuditNode `json:"node"`
}

// Record is a decoded entry.
type Record struct {
	EntryID uint64         `json:"entry_id"`
	Read    v1.AuditRecord `json:"read"`
}

// Decode reads an entry of a node's log.
func (e Entry) Decode(node string) (v1.AuditRecord, error) {
	var record v1.AuditRecord
	if err := json.Unmarshal(e.Data, &record); err != nil {
		return record, fmt.Errorf("audit record %d: %w", e.ID, err)
	}

	record.Node = cmp.Or(record.Node, node) // a gap has none
	record.ID = record.Node + "-" + strconv.FormatUint(e.ID, 10)
	return record, nil
}

// Search returns a page of the records that pass a filter. node is the name of the log's node. reachOf
// tells what its route declares about a read, and is called only if the filter has subjects.
func (l *Log) Search(ctx context.Context, node string, s Search, reachOf func(*v1.AuditRecord) Reach) (found Found, err error) {
	found.Node, err = l.coverage(node)
	if err != nil {
		return found, err
	}

	before := s.Before
	if s.Until != nil && *s.Until < seconds(before-1) { // without a cursor, that is the end of time
		before = (*s.Until + 1) * idsPerSecond
	}

	matcher, budget := newMatcher(s.Filter, reachOf), paging.NewBudget(s.Limit)
	for searched := 0; ctx.Err() == nil; searched += searchStep {
		entries, err := l.Page(s.Agent, before, searchStep)
		if err != nil || len(entries) == 0 {
			return found, err
		}

		for _, e := range entries {
			if seconds(e.ID) < s.Since {
				return found, nil
			}

			read, err := e.Decode(node)
			if err != nil {
				return found, err
			}

			matches := matcher.mark(&read)
			if searched >= maxSearched || matches && budget.Full() {
				found.Next = before
				return found, nil
			}

			before = e.ID
			if matches {
				found.Records = append(found.Records, Record{e.ID, read})
				budget.Add(len(e.Data))
			}
		}
	}
	return found, ctx.Err()
}

// coverage says how far back the log reaches, and from when it has no gap.
func (l *Log) coverage(node string) (v1.AuditNode, error) {
	out := v1.AuditNode{Node: node, KeptFrom: seconds(l.opened)}
	gaps, err := l.Page(gapAgent, 0, 1)
	if err != nil {
		return out, err
	}

	if trimmed := l.trimmed.Load(); trimmed > 0 {
		out.KeptFrom = seconds(trimmed + idsPerSecond) // the first whole second
	}
	out.CompleteFrom = out.KeptFrom
	if len(gaps) == 0 {
		return out, nil
	}

	last, err := gaps[0].Decode(node)
	if err != nil {
		return out, err
	}
	out.CompleteFrom = max(out.CompleteFrom, last.Gap.Until+1)
	return out, nil
}

// Merge makes one page of those that several nodes have found for one Search. It ends where the first of them ends,
// so that a single cursor continues all. next is 0 at the end.
func Merge(pages []Found, limit int) (reads []v1.AuditRecord, next uint64) {
	var all []Record
	for _, page := range pages {
		all = append(all, page.Records...)
		next = max(next, page.Next)
	}
	slices.SortStableFunc(all, func(a, b Record) int { return cmp.Compare(b.EntryID, a.EntryID) })

	reads = []v1.AuditRecord{}
	budget := paging.NewBudget(limit)
	for i, r := range all {
		if r.EntryID < next {
			break
		}
		// Two nodes may have given out the same id, and a cursor cannot part those records.
		if i > 0 && budget.Full() && r.EntryID != all[i-1].EntryID {
			return reads, all[i-1].EntryID
		}

		reads = append(reads, r.Read)
		budget.Add(paging.JSONSize(&r.Read))
	}
	return reads, next
}
