package advice

import (
	"slices"
	"strings"

	"github.com/stemedb/stemedb/importer/table"
)

// Proposal says what the columns of a table seem to be for. Any part may be empty.
type Proposal struct {
	// Subject names what a row is about, together with SubjectPart if it does not suffice alone.
	Subject, SubjectPart string
	// MoreParts follow SubjectPart in a table with a row for each combination of three or more columns.
	MoreParts []string
	// The other columns that a mapping can name.
	Predicate, Source, SourceClass, Confidence, Timestamp, ValidFrom, ValidUntil string
	// Skipped are the columns that should give no claims, such as row numbers.
	Skipped []string
}

// sourceNames are the usual headings of a column of sources.
var sourceNames = []string{"source", "src", "source_name", "publisher", "reporter", "annotator"}

// Propose suggests a use for the offered columns. stored, if not nil, reports whether a name is a
// subject already: a column of such names is preferred, because its claims will meet others.
func (s *Survey) Propose(offered []string, stored func(subject string) bool) (p Proposal) {
	var free []*column
	for _, c := range s.columns {
		switch {
		case !slices.Contains(offered, c.name):
		case table.IsRejectColumn(c.name), c.numbersRows(), 2*c.unusable > c.filled, c.unnamed && c.filled == 0:
			p.Skipped = append(p.Skipped, c.name)
		default:
			free = append(free, c)
		}
	}
	take := func(role *string, needed bool, names ...string) *column {
		for _, name := range names {
			for i, c := range free {
				// Rows that lack a needed cell are refused, so a column of occasional notes will not do.
				if strings.EqualFold(c.name, name) && (!needed || s.rows < 20 || 5*c.filled >= 4*s.rows) {
					*role, free = c.name, slices.Delete(free, i, i+1)
					return c
				}
			}
		}
		return nil
	}
	search := subjectSearch{Survey: s, stored: stored}
	if !s.SourceGiven {
		search.source = take(&p.Source, true, sourceNames...)
	}
	take(&p.SourceClass, true, "source_class")
	take(&p.Confidence, true, "confidence")
	take(&p.ValidUntil, false, "valid_until")
	predicate := take(&p.Predicate, true, "predicate")
	if !s.TimeGiven {
		search.timestamp = take(&p.Timestamp, true, "timestamp", "date")
	}
	context := []*column{search.source, predicate, search.timestamp, take(&p.ValidFrom, false, "valid_from")}
	var object string
	if p.Predicate != "" {
		take(&object, false, "value", "object")
	}

	search.named = take(&p.Subject, true, "subject")
	search.free, search.context = free, slices.DeleteFunc(context, func(c *column) bool { return c == nil })
	if !search.proposeWithPeriod(&p) {
		search.propose(&p)
		search.completeGrid(&p)
	}

	used := append([]string{p.Subject, p.SubjectPart, p.Timestamp, p.ValidFrom, p.ValidUntil}, p.MoreParts...)
	for _, c := range free {
		if (object != "" || c.isIndex()) && !slices.Contains(used, c.name) {
			p.Skipped = append(p.Skipped, c.name)
		}
	}
	return p
}

// isIndex reports whether a column looks like the index of a data frame whose rows were filtered.
func (c *column) isIndex() bool {
	return c.unnamed && c.position == 0 && len(c.integers) == c.filled
}
