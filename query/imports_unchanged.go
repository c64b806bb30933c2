package query

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/internal/cluster"
)

// maxSinceRecords bounds the entries, and the claims of other scopes, that unchangedSince looks into.
const maxSinceRecords = 100_000

// unchangedSince reports whether nothing has changed the claims of a source after a log index, apart
// from the import that made its latest edition. It says no if it cannot tell.
func (r Reader) unchangedSince(source assertion.Hash, since uint64) (bool, error) {
	if err := r.View.SkippedRanges().Check(since); err != nil {
		return false, err
	}
	if since > r.Index() {
		return false, nil
	}
	added, alone, err := r.addedByLatestEdition(source, since)
	if err != nil || !alone {
		return false, err
	}
	most, seen := added, 0
	var count func(*assertion.Claim)
	if r.Scope != "" {
		most, count = added+maxSinceRecords, func(c *assertion.Claim) {
			if r.Sees(c.Subject) {
				seen++
			}
		}
	}
	if all, err := r.Whole.WalkStored(source, since, math.MaxUint64, most, count); err != nil || !all || seen > added {
		return false, err
	}
	kinds := slices.DeleteFunc((effects.Claims | effects.Sources | effects.Keys | effects.Erasures).Kinds(), func(k assertion.Kind) bool {
		return k == assertion.KindAssertion || k == assertion.KindImportStep
	})
	for at, read := assertion.EndOf(since), 0; read < maxSinceRecords; {
		events, more, err := r.Whole.Feed(at, r.Engine.Limits.Events, kinds...)
		err = cmp.Or(err, r.Ctx.Err())
		if err != nil {
			return false, err
		}
		for _, e := range events {
			if bears, err := r.bearsOnSource(e.Entry, source); err != nil || bears {
				return false, err
			}
			at, read = e.Commit.Position, read+1
		}
		if !more {
			return true, nil
		}
	}
	return false, nil
}

// addedByLatestEdition counts the claims that the import of a source's latest edition has added after a log
// index, and reports whether no other import has a step on the source since then, and none was undone.
func (r Reader) addedByLatestEdition(source assertion.Hash, since uint64) (added int, alone bool, err error) {
	editions, err := r.View.Editions(source, Forever)
	if err != nil {
		return 0, false, err
	}
	latest, _ := editions.For(r.Scope)
	alone = true
	err = r.Whole.StepsSince(source, since, func(step *assertion.ImportStep) (bool, error) {
		if latest == nil || step.Import != latest.Entry.Import || step.Action == assertion.ImportUndo {
			seen, err := r.Inside.HasImport(step.Import)
			alone = !seen
			return alone, err
		}
		if step.Action == assertion.ImportAdded {
			added += len(step.Hashes)
		}
		return true, nil
	})
	return added, alone, err
}

// bearsOnSource reports whether an entry may change a claim of a source.
func (r Reader) bearsOnSource(e assertion.Entry, source assertion.Hash) (bool, error) {
	var about assertion.Hash
	switch e := e.(type) {
	case *assertion.SourceStatus:
		return e.Source == source, nil
	case *assertion.Cosignature:
		about = e.Hash
	case *assertion.Supersession:
		about = e.Superseded
	case *assertion.QuarantineReview:
		about = e.Claim
	default:
		return true, nil
	}
	claim, err := r.Whole.Get(about)
	if errors.Is(err, cluster.ErrNotFound) {
		return false, nil
	}
	return err == nil && claim.SourceHash == source && r.Sees(claim.Subject), err
}
