package compare

import (
	"fmt"
	"slices"
	"time"

	"github.com/stemedb/stemedb/importer/table"
)

// Consent accepts one kind of suspicious edition. Its text is the flag that gives it.
type Consent string

// The kinds of consent.
const (
	// AllowRemovals accepts an edition that removes more than half of what a source stated or the values of a
	// field that no record has, or that renumbers matched records.
	AllowRemovals Consent = "allow-removals"
	// AllowEarlier accepts an edition whose timestamp is before that of the current one.
	AllowEarlier Consent = "allow-earlier"
	// AllowCutOff accepts a file whose last line lacks both its line end and some cells.
	AllowCutOff Consent = "allow-cut-off"
	// Prune retracts the sources that the last edition had in its column of sources, and this one lacks.
	Prune Consent = "prune"
)

// handful is how many emptied cells are ordinary edits.
const handful = 5

// needConsent notes that the edition needs a consent. If the user has not given it, the first such reason
// becomes Comparison.MissingConsent.
func (c *comparer) needConsent(needed Consent, reason string) {
	if !slices.Contains(c.result.Report.Needs, needed) {
		c.result.Report.Needs = append(c.result.Report.Needs, needed)
	}
	if c.result.MissingConsent == nil && !slices.Contains(c.Consents, needed) {
		c.result.MissingConsent = fmt.Errorf("%w: %s", ErrNoEdition, reason)
	}
}

// checkPage fails if a download lacks stored rows, and may be only the first page of its table.
func (c *comparer) checkPage() error {
	rows := c.Plan.Table().PageSize()
	if rows == 0 || c.beyondPage == "" {
		return nil
	}
	return fmt.Errorf("%w: the download lacks values of %s, and has exactly %d rows, so it may be only a first page; get all pages, "+
		`or if it is the whole table, add --allow-partial or "allow_partial: true" in the mapping`, ErrNoEdition, table.Quote(c.beyondPage), rows)
}

// checkEnd asks for consent to a file that looks like an interrupted download.
func (c *comparer) checkEnd() {
	if line := c.Plan.Table().CutOff(); line != "" {
		c.needConsent(AllowCutOff, fmt.Sprintf("the file seems to be cut off, because %s lacks both its line end and some cells; "+
			"check that it is complete, and add --%s if it is", line, AllowCutOff))
	}
}

// checkDate asks for consent to an edition that would replace a later one. A file's own time needs
// none, because chooseDate does not use it if it is too early.
func (c *comparer) checkDate(s *source) {
	if s.Latest == nil || c.Plan.Dated() || c.hasFileTime() || c.Plan.Timestamp() >= s.Latest.Timestamp {
		return
	}
	moment := func(at uint64) string { return time.Unix(int64(at), 0).UTC().Format(time.RFC3339) }
	c.needConsent(AllowEarlier, fmt.Sprintf("the timestamp %s is before %s, which is that of the current edition of the source %s; "+
		"check that this is the right file, and add --%s if it is to replace that edition",
		moment(c.Plan.Timestamp()), moment(s.Latest.Timestamp), table.Quote(s.Name), AllowEarlier))
}

// checkRemovals asks for consent to a file that lacks more than half of the values that a source had.
// A handful of emptied cells in rows that are still there are ordinary edits to a small file, and no sign
// that it was cut short. They do not count, unless they alone are more than half or nothing is left.
func (c *comparer) checkRemovals(s *source) {
	before, lacking, emptied := s.storedCells, s.lackingCells, s.emptiedCells
	if emptied > handful || lacking == before || 2*emptied > before {
		emptied = 0
	}
	if 2*(lacking-emptied) <= before {
		return
	}
	reason := fmt.Sprintf("the file lacks %d of the %s that the source %s has stated, which is more than half; "+
		"check that it is complete, and add --%s if it is", lacking, table.Count(before, "value"), table.Quote(s.Name), AllowRemovals)
	c.needConsent(AllowRemovals, reason)
}

// checkEmptyFields asks for consent to a file in which more than a handful of values go because no record has their field.
func (c *comparer) checkEmptyFields() {
	predicates, values := c.Plan.EmptiedPredicates(), 0
	for stored, count := range c.emptied {
		isStored := func(name string) bool { return c.refused.question("", name) == c.refused.question("", stored) }
		if slices.ContainsFunc(predicates, isStored) {
			values += count
		}
	}

	if values > handful {
		c.needConsent(AllowRemovals, fmt.Sprintf("no record has %s, which would retract %s; check that the field was not renamed, and add --%s if it is empty",
			table.List(c.Plan.Mapping().File.Empty), table.Count(values, "value"), AllowRemovals))
	}
}
