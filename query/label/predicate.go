package label

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/claims/recordname"
	"github.com/stemedb/stemedb/query"
)

// usualPredicates label the rows of a job that has noted no predicate, the preferred one first.
var usualPredicates = []string{"name", "title"}

// predicateOf returns the predicate that labels a row, or "" if none does.
func predicateOf(r query.Reader, row v1.LabelledRow) (string, error) {
	noted, err := notedPredicate(r, row.Records)
	if noted != "" || err != nil {
		return noted, err
	}
	stated, _, err := r.StatedPredicates(ask(row.Key, ""))
	if err != nil {
		return "", err
	}
	for _, usual := range usualPredicates {
		if slices.Contains(stated, usual) {
			return usual, nil
		}
		for _, predicate := range stated {
			names, _, err := r.PredicateNames(predicate)
			if err != nil {
				return "", err
			}
			if slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, usual) }) {
				return predicate, nil
			}
		}
	}
	return "", nil
}

// notedPredicate returns the predicate that the job's note on one of some records names, or "". A load
// gives all its notes the same one. If all the records are gone from their sources, their last notes count.
func notedPredicate(r query.Reader, records []string) (string, error) {
	for _, gone := range []bool{false, true} {
		for _, name := range records {
			record, _, _ := recordname.Parse(name) // what a record was before has no notes of its own
			var note *assertion.Claim
			notes := assertion.Filter{Subject: record, Predicate: assertion.RecordPredicate, Superseded: gone}
			_, err := r.Walk(notes, query.ShortScan, func(c *assertion.Claim) bool {
				note = c
				return false
			})
			if err != nil {
				return "", err
			}
			if note != nil {
				return predicateIn(note.SourceMetadata), nil
			}
		}
	}
	return "", nil
}

// predicateIn reads the metadata of a note. Any writer can make one, so it may have any form.
func predicateIn(metadata []byte) string {
	var fields map[string]any
	if json.Unmarshal(metadata, &fields) != nil {
		return ""
	}
	predicate, _ := fields[v1.MetaRowLabel].(string)
	if assertion.IsReserved(predicate) || len(predicate) > assertion.MaxNameBytes || strings.ContainsRune(predicate, 0) {
		return ""
	}
	return predicate
}
