package ingest_test

import (
	"context"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
)

// busyStore applies one more entry each time that somebody waits, and times out once it has none left.
type busyStore struct {
	ingest.Store
	coming []assertion.Entry
}

func (s *busyStore) WaitApplied(ctx context.Context, index uint64) error {
	if len(s.coming) == 0 {
		return cluster.ErrMinIndex
	}
	written, err := s.Write(ctx, cluster.Caller{}, s.coming[0])
	s.coming = s.coming[1:]
	if written.Index != index {
		return cluster.ErrMinIndex
	}
	return err
}

func batchOfOne(claim *assertion.Assertion) []ingest.Line {
	return []ingest.Line{{Number: 1, Text: claim.AppendLine(nil, ""), Canonical: true}}
}

func TestABatchIsStoredOnlyAfterItsPredecessor(t *testing.T) {
	type entries = []assertion.Entry
	other, predecessor := says("ben", "air", "clear"), says("ben", "sea", "green")
	const refused = v1.CodeTargetNotFound + " after"
	for name, c := range map[string]struct {
		earlier, since, coming entries
		prefix                 string
		refusal, log           string
	}{
		"it has arrived":        {since: entries{predecessor}, log: "sea:green | sky:blue"},
		"it is on its way":      {coming: entries{other, predecessor}, log: "air:clear | sea:green | sky:blue"},
		"it never arrives":      {coming: entries{other}, refusal: refused, log: "air:clear"},
		"it was there before":   {earlier: entries{predecessor}, coming: entries{other}, refusal: refused},
		"the key cannot see it": {since: entries{predecessor}, prefix: "sky", refusal: refused, log: "sea:green"},
	} {
		f := newFixture(t, func(config *ingest.Config) { config.Store = &busyStore{config.Store, c.coming} })
		f.holds(c.earlier...)
		request := with(assertion.RoleWrite, c.prefix)
		request.After = &ingest.Predecessor{Claim: predecessor.ContentHash(), EarlierIndex: f.Entries}
		f.holds(c.since...)
		_, err := f.AssertBatch(t.Context(), request, batchOfOne(says("ann", "sky", "blue")))
		if log := f.loggedWords(request.After.EarlierIndex); refusal(err) != c.refusal || log != c.log {
			t.Errorf("%s: %v, and the log has %q", name, err, log)
		}
	}
}

func TestABatchMayDoWithoutHints(t *testing.T) {
	for _, noHints := range []bool{false, true} {
		f := newFixture(t).holds(says("ann", "sky", "blue"))
		later := says("ann", "sky", "grey", func(a *assertion.Assertion) { a.Timestamp++ })
		answer, err := f.AssertBatch(t.Context(), ingest.Request{NoHints: noHints}, batchOfOne(later))
		f.must(err)
		if result := answer.Results[0]; result.Status != v1.StatusCreated || (result.Replaced == nil) != noHints {
			t.Errorf("without hints %t: %+v", noHints, result)
		}
	}
}
