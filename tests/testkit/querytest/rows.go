package querytest

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// MatchedRow returns the key of a row, and what a job with a prefix stores for its records. A record is written
// as "atlas:1|name=Prague|people=9". label is the predicate that the job notes as the label, or "".
func MatchedRow(prefix, label string, records ...string) (key string, entries []assertion.Entry) {
	key = assertion.RowKey(prefix, 1, blake3.Sum256(fmt.Append(nil, records)))
	for _, record := range records {
		cells := strings.Split(record, "|")
		name := prefix + cells[0]
		source, _, _ := strings.Cut(cells[0], ":")
		note := Says(name, assertion.RecordPredicate, "1 0 r v -", assertion.MatchesOf+source)
		if label != "" {
			note.SourceMetadata, _ = json.Marshal(map[string]string{v1.MetaRowLabel: label}) // which are texts
		}
		entries = append(entries, note, &assertion.Alias{Name: name, Canonical: key})
		for _, cell := range cells[1:] {
			predicate, value, _ := strings.Cut(cell, "=")
			entries = append(entries, Says(name, predicate, value, source))
		}
	}
	return key, entries
}

// WriteRow stores a MatchedRow, and returns its key.
func (f *Fixture) WriteRow(prefix, label string, records ...string) string {
	f.Helper()
	key, entries := MatchedRow(prefix, label, records...)
	f.Write(entries...)
	return key
}
