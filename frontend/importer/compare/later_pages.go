package compare

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/importer/mapping"
	"github.com/stemedb/stemedb/frontend/importer/table"
)

// laterPages says what a source may still state, although a download that may be a first page lacks it.
type laterPages struct {
	// first is nil if the file counts as the whole table.
	first *mapping.FirstPage
	// complete are the subjects that cannot have a row on a later page, as refusedParts.question spells them.
	complete map[assertion.Question]bool
	// kept are the subjects that keep values, and keptOfOthers says that a take-over would have had to sign some.
	kept         map[string]bool
	keptOfOthers bool
}

func (c *comparer) readFirstPage(ctx context.Context) error {
	first, err := c.Plan.FirstPage(ctx)
	if first == nil || err != nil {
		return err
	}
	c.later = laterPages{first: first, complete: map[assertion.Question]bool{}, kept: map[string]bool{}}
	for subject := range first.Subjects {
		c.later.complete[c.refused.question(subject, "")] = !first.SplitsSubjects
	}
	return nil
}

// keepForLaterPages reports whether a cell has stored values that the file lacks and a later page may have.
// It notes the subject if so. several says that a value in the file does not simply replace the stored one.
func (c *comparer) keepForLaterPages(key cellKey, both *cell, several bool) bool {
	if c.later.first == nil || len(both.file) > 0 && !several || c.later.complete[c.refused.question(key.subject, "")] {
		return false
	}
	lacking := func(stored storedClaim) bool {
		return !slices.ContainsFunc(both.file, func(f fileClaim) bool { return f.Claim.Object == stored.value })
	}
	if !slices.ContainsFunc(both.stored, lacking) {
		return false
	}
	c.later.kept[key.subject] = true
	if slices.ContainsFunc(both.stored, func(stored storedClaim) bool { return stored.takenOver }) {
		c.later.keptOfOthers = true
	}
	return true
}

// reportLaterPages names the rows that are kept. A take-over fails, because it would leave them to the former signer.
func (c *comparer) reportLaterPages() error {
	if len(c.later.kept) == 0 {
		return nil
	}
	doubt := fmt.Sprintf("the download has exactly %d rows and may be only a first page", c.later.first.Rows)
	names := table.List(slices.Sorted(maps.Keys(c.later.kept)))
	const remedy = `if it is the whole table, remove them with "allow_partial: true" in the mapping`
	if c.later.keptOfOthers {
		return fmt.Errorf("%w: %s, and cannot take over the rows that it lacks: %s; get all pages, or, %s", ErrNoEdition, doubt, names, remedy)
	}
	c.result.Report.KeptRows = len(c.later.kept)
	c.remark("%s, so the rows that it lacks are kept: %s; %s", doubt, names, remedy)
	return nil
}
