package compare

import (
	"context"
	"fmt"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/table"
)

// readStored sorts the stored claims that the edition of a source replaces. It returns the latest date
// of those claims and of the source's latest edition.
func (c *comparer) readStored(ctx context.Context, s *source, sorted *sortedCells) (newest uint64, _ error) {
	q := client.Query{Source: &s.Hash, IncludeRetracted: true, Limit: v1.MaxLimit}
	if s.signedLatest && !c.TakeOver {
		q.Agent = s.agent
	}
	if s.Latest != nil {
		newest = s.Latest.Timestamp
	}
	checked := false
	err := c.eachStored(ctx, s, q, func(a *v1.Assertion) error {
		claim := a.Signed()
		own, err := c.isOwn(ctx, s, claim.HasSigner)
		if err != nil {
			return err
		}
		if !own && !s.takesAll && !slices.ContainsFunc(s.takenKeys, claim.HasSigner) {
			if c.TakeOver {
				sorted.addStored(&s.Source, a, claim, rivalRecord)
			}
			return c.noteOthersClaim(ctx, s, a)
		}
		kind, err := c.storedKind(ctx, s, claim, own)
		if err != nil {
			return err
		}
		s.takesClaims = s.takesClaims || !own
		sorted.addStored(&s.Source, a, claim, kind)
		newest = max(newest, a.Timestamp)
		if checked || !strings.Contains(a.Subject, s.Name+":") { // as in the names of a job's matched records
			return nil
		}
		checked = true
		return c.checkUnmatched(ctx, s, a.Subject)
	})
	return newest, err
}

// storedKind returns the kind of record for a stored claim, which depends on who has signed it.
func (c *comparer) storedKind(ctx context.Context, s *source, claim *assertion.Assertion, own bool) (byte, error) {
	switch {
	case !own && len(claim.Signatures) >= assertion.MaxSignatures:
		return fullRecord, nil
	case !own:
		return takenOverRecord, nil
	}
	for i := range claim.Signatures {
		isOwn, err := c.isOwnKey(ctx, s, claim.Signatures[i].AgentID)
		if err != nil || !isOwn {
			return sharedRecord, err
		}
	}
	return storedRecord, nil
}

// eachStored visits the claims of a query, newest first.
func (c *comparer) eachStored(ctx context.Context, s *source, q client.Query, visit func(*v1.Assertion) error) error {
	for {
		page, err := c.reader.Query(ctx, q)
		if err != nil {
			return fmt.Errorf("read the claims of the source %s: %w", table.Quote(s.Name), err)
		}
		c.storedClaims += len(page.Assertions)
		if c.MaxStored > 0 && c.storedClaims > c.MaxStored {
			return fmt.Errorf("%w: the sources have more than %d claims, which are too many to compare here; use stemectl import", ErrNoEdition, c.MaxStored)
		}
		for i := range page.Assertions {
			if err := visit(&page.Assertions[i]); err != nil {
				return err
			}
		}
		if page.NextCursor == "" {
			return nil
		}
		q.Cursor = page.NextCursor
	}
}

// checkUnmatched refuses an edition if the source belongs to a job that matches records, and the file is not
// loaded by that job. The file's rows would be stored beside the job's records, so no consent helps.
func (c *comparer) checkUnmatched(ctx context.Context, s *source, subject string) error {
	if c.Plan.Mapping().Rename != nil || c.Owned[s.Hash] {
		return nil
	}
	notes, err := c.reader.Query(ctx, client.Query{Subject: subject, Source: new(client.SourceHash(assertion.MatchesOf + s.Name)), Limit: 1})
	if err != nil || len(notes.Assertions) == 0 {
		return err
	}
	return fmt.Errorf("%w: the source %s belongs to a job that matches records, and only that job can make its editions; "+
		"give it these rows as a file, with stemectl load JOB --file %s=FILE, or import them as another source", ErrNoEdition, table.Quote(s.Name), table.Name(s.Name))
}

// rulesOfCell is rulesOf, except that it saves the request for a single value that is gone. That is
// withdrawn whatever the rules are, and its predicate may be one that the file no longer has.
func (c *comparer) rulesOfCell(ctx context.Context, key cellKey, both *cell) (valueRules, error) {
	if len(both.file) == 0 && len(both.stored) == 1 {
		return valueRules{}, nil
	}
	return c.rulesOf(ctx, key.predicate)
}

// rulesOf returns the rules of a predicate, and keeps them for the Memo.
func (c *comparer) rulesOf(ctx context.Context, predicate string) (valueRules, error) {
	if rules, known := c.rules[predicate]; known {
		return rules, nil
	}
	d, err := c.reader.Description(ctx, predicate)
	if err != nil {
		return valueRules{}, err
	}
	rules := valueRules{many: assertion.ManyValued(predicate, d)}
	if d != nil {
		rules.changes, rules.dates, rules.dateOrder = d.Changes, d.Type == assertion.TypeDate, d.DateOrder
	}
	c.rules[predicate] = rules
	return rules, nil
}
