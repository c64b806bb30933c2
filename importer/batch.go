package importer

import (
	"maps"
	"slices"
	"sync/atomic"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/delivery"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/internal/text/spelling"
)

// A batch also ends at these sizes, which bound rows that give few claims or none.
const (
	maxBatchRows     = 2000
	maxBatchRowBytes = 1 << 20
)

// batch is some consecutive rows.
type batch struct {
	rows                         []mapping.MappedRow
	claims, claimBytes, rowBytes int
	orderKeys                    map[orderKey]bool
	sameSubject                  sameSubject
	spellings                    map[nameKey]string
	// through is how far the table has been read with its last row, and last says that no rows follow.
	through checkpoint
	last    bool

	sent    chan struct{} // closed once the claims are answered, or failed is set
	failed  atomic.Bool   // some of them may be missing
	done    chan struct{} // closed once results and err are set
	results []v1.BatchResult
	err     error
}

func newBatch() *batch { return &batch{sent: make(chan struct{}), done: make(chan struct{})} }

func (b *batch) add(row mapping.MappedRow) {
	const bytesPerCell = 40
	b.rows = append(b.rows, row)
	b.sameSubject.add(&row)
	b.rowBytes += len(row.Raw)
	for _, cell := range row.Cells {
		b.rowBytes += bytesPerCell + len(cell.Text)
	}
	b.claims += len(row.EmptyLists)
	for _, u := range row.Claims {
		b.claims++
		b.claimBytes += delivery.WireSize(u.Claim)
	}
}

// full reports whether the batch has a number of claims, or as many rows as it may.
func (b *batch) full(claims int) bool {
	return b.claims >= claims || len(b.rows) >= maxBatchRows || b.rowBytes >= maxBatchRowBytes
}

func (b *batch) sources() []string {
	names := map[string]bool{}
	for _, row := range b.rows {
		if len(row.Claims) > 0 { // all have one source
			names[row.Claims[0].Source] = true
		}
	}
	return slices.Collect(maps.Keys(names))
}

// noteSpellings records the names that a lookup may change.
func (b *batch) noteSpellings(adopt bool) {
	b.spellings = map[nameKey]string{}
	note := func(field nameField, key func(string) string, name string) {
		at := nameKey{field, key(name)}
		if known, ok := b.spellings[at]; ok && known != name {
			name = "" // the batch has several spellings, so it differs from any other batch
		}
		b.spellings[at] = name
	}
	var last client.Names
	for _, row := range b.rows {
		for _, u := range row.Claims {
			if adopt && u.Claim.Subject != last.Subject {
				note(subjectField, spelling.Same, u.Claim.Subject)
			}
			if adopt {
				note(predicateField, spelling.Same, u.Claim.Predicate)
			}
			if u.Source != last.Source {
				note(sourceField, spelling.SameSource, u.Source)
			}
			last = client.Names{Subject: u.Claim.Subject, Source: u.Source}
		}
	}
}

// spellsDifferently reports whether b may write a name of another batch differently. The cluster can only
// say which spelling to use once that batch is stored.
func (b *batch) spellsDifferently(other *batch) bool {
	for at, name := range b.spellings {
		if theirs, ok := other.spellings[at]; ok && (theirs != name || name == "") {
			return true
		}
	}
	return false
}
