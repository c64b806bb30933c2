package importer

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/importer/table"
)

// Consent accepts one kind of suspicious edition. Its text is the flag that gives it.
type Consent string

// The kinds of consent.
const (
	// AllowRemovals accepts an edition that removes more than half of what a source stated, or that renumbers matched records.
	AllowRemovals Consent = "allow-removals"
	// AllowEarlier accepts an edition whose timestamp is before that of the current one.
	AllowEarlier Consent = "allow-earlier"
	// AllowCutOff accepts a file whose last line lacks both its line end and some cells.
	AllowCutOff Consent = "allow-cut-off"
)

// doubt notes that the edition needs a consent. The first reason that lacks one stops it, once all
// has been compared.
func (e *edition) doubt(needed Consent, reason string) {
	if !slices.Contains(e.report.Needs, needed) {
		e.report.Needs = append(e.report.Needs, needed)
	}
	if e.stopped == nil && !slices.Contains(e.Consents, needed) {
		e.stopped = fmt.Errorf("%w: %s", ErrNoEdition, reason)
	}
}

// checkUnmatched refuses an edition from elsewhere if a subject of the source is a record of a job that matches.
// The file's rows would stand beside those of the job, so no consent helps.
func (e *edition) checkUnmatched(ctx context.Context, s *sourceEdition, subject string) error {
	if e.plan.Mapping().Rename != nil || e.Within != nil && e.Within.Owned[s.hash] {
		return nil
	}
	notes, err := e.record.node.Query(ctx, client.Query{Subject: subject, Source: new(client.SourceHash(assertion.MatchesOf + s.name)), Limit: 1})
	if err != nil || len(notes.Assertions) == 0 {
		return err
	}
	return fmt.Errorf("%w: the source %s belongs to a job that matches records, and only that job can make its editions; "+
		"give it these rows as a file, with stemectl load JOB --file %s=FILE, or import them as another source", ErrNoEdition, table.Quote(s.name), table.Name(s.name))
}

// checkEnd doubts a file that looks like an interrupted download.
func (e *edition) checkEnd() {
	if place := e.plan.Table().CutOff(); place != "" {
		e.doubt(AllowCutOff, fmt.Sprintf("the file seems to be cut off, because %s lacks both its line end and some cells; "+
			"check that it is complete, and add --%s if it is", place, AllowCutOff))
	}
}

// checkDate doubts an edition that would take the place of a later one. A file's own time is no such
// sign, because chooseDate passes over it.
func (e *edition) checkDate(s *sourceEdition) {
	if s.latest == nil || e.keepsDates() || e.plan.FileTime.Timestamp != "" || e.plan.Timestamp() >= s.latest.Timestamp {
		return
	}
	moment := func(at uint64) string { return time.Unix(int64(at), 0).UTC().Format(time.RFC3339) }
	e.doubt(AllowEarlier, fmt.Sprintf("the timestamp %s is before %s, which is that of the current edition of the source %s; "+
		"check that this is the right file, and add --%s if it is to replace that edition",
		moment(e.plan.Timestamp()), moment(s.latest.Timestamp), table.Quote(s.name), AllowEarlier))
}

// checkRemovals doubts an edition that removes more than half of the values that a source had before.
// emptied are the removed ones whose rows are still there. A handful of these are ordinary edits to a
// small file, and no sign that it was cut short, so they do not count while anything is left.
func (e *edition) checkRemovals(s *sourceEdition, before, emptied int) {
	const handful = 5
	removed := int(s.counts[Removed])
	if emptied > handful || removed == before || 2*emptied > before {
		emptied = 0
	}
	if 2*(removed-emptied) > before {
		e.doubt(AllowRemovals, fmt.Sprintf("the file lacks %d of the %s that the source %s has stated, which is more than half; "+
			"check that it is complete, and add --%s if it is", removed, table.Count(before, "value"), table.Quote(s.name), AllowRemovals))
	}
}

// checkScope comes before asking for a consent. A file with subjects that the API key may not write is
// probably the wrong one, and nobody should be told to accept it.
func (e *edition) checkScope(ctx context.Context) error {
	if e.stopped == nil || e.record.team == "" {
		return nil
	}
	problem, err := FirstOutsideScope(ctx, e.plan, e.record.team, "the file")
	if problem != nil {
		return fmt.Errorf("%w: %w", ErrNoEdition, problem)
	}
	return err
}
