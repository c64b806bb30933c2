package ingest

import (
	"errors"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/text/display"
	"github.com/stemedb/stemedb/lens/measure"
)

// A writer's set, whose claims are marked as complete, is refused if its value does not fit the predicate's schema.
// So are the correction of such a value, and a cell of a plain import. Plain claims are not, and neither are those of an imported
// export, which is sent without hints. A stage may bring its own schemas, so only the importer checks the cells of an edition.

// FixOfMisfit is the advice in such a refusal, whose claim is well formed.
const FixOfMisfit = "set a value that fits, change the schema, or record it as a plain claim with assert"

// findMisfits returns the refusal of each claim of a set with a misfit. A list is refused as a whole, since a part
// of it would replace the earlier list.
func (w *write) findMisfits(claims ...*assertion.Assertion) (map[*assertion.Assertion]*fault.Error, error) {
	if w.Verbatim || w.NoHints || w.Staged || w.corrected == nil && !slices.ContainsFunc(claims, w.mustFit) {
		return nil, nil
	}

	misfits, err := w.misfitsAt(cluster.Local, claims)
	if err == nil && len(misfits) > 0 { // the schema may have been changed through another node a moment ago
		misfits, err = w.misfitsAt(cluster.Linearizable, claims)
	}
	if err != nil || len(misfits) == 0 {
		return nil, err
	}

	lists := map[listID]*fault.Error{}
	for _, claim := range claims {
		if misfits[claim] != nil && claim.List() != "" {
			lists[listOf(claim)] = misfits[claim]
		}
	}
	for _, claim := range claims {
		if refusal := lists[listOf(claim)]; refusal != nil {
			misfits[claim] = refusal
		}
	}
	return misfits, nil
}

// mustFit reports whether a claim of the request is held to its schema.
func (w *write) mustFit(claim *assertion.Assertion) bool {
	return w.isComplete(claim) && claim.ParentHash == nil && !claim.Qualifiers().Denies
}

// correctsSet reports whether the request is a correction that puts a value in the place of one that was set.
func (w *write) correctsSet(v View) (bool, error) {
	if w.corrected == nil || w.corrected.Claim.Qualifiers().Denies {
		return false, nil
	}

	for _, s := range w.corrected.Supersessions {
		target, err := v.Get(s.Superseded)
		if errors.Is(err, cluster.ErrNotFound) {
			continue
		}
		if err != nil {
			return false, err
		}
		if target.Complete() && w.mustFit(&target.Assertion) {
			return true, nil
		}
	}
	return false, nil
}

// refuseMisfit is findMisfits for one claim. Its refusal is the error.
func (w *write) refuseMisfit(claim *assertion.Assertion) error {
	misfits, err := w.findMisfits(claim)
	if misfits[claim] != nil {
		return misfits[claim]
	}
	return err
}

// listID is the same for all claims of one list.
type listID struct {
	subject, predicate, mark string
	source                   assertion.Hash
	timestamp                uint64
}

func listOf(claim *assertion.Assertion) listID {
	return listID{claim.Subject, claim.Predicate, claim.List(), claim.SourceHash, claim.Timestamp}
}

// misfitsAt leaves out the claims that are stored already, so that a retry is never refused.
func (w *write) misfitsAt(level cluster.Level, claims []*assertion.Assertion) (misfits map[*assertion.Assertion]*fault.Error, _ error) {
	err := w.config.Open.With(w.waitContext(), cluster.Consistency{Level: level}, func(v View) error {
		checkers := map[string]*measure.Checker{}
		for _, claim := range claims {
			checker, known := checkers[claim.Predicate]
			if !known {
				described, err := v.Predicate(claim.Predicate)
				if err != nil {
					return err
				}
				if described != nil {
					checker = measure.NewChecker(described.Entry)
				}
				checkers[claim.Predicate] = checker
			}
			if checker == nil {
				continue
			}

			problem := checker.Misfit(claim.Object)
			if problem == "" {
				continue
			}

			correctsSet, err := w.correctsSet(v)
			if err != nil {
				return err
			}
			if !w.mustFit(claim) && !correctsSet {
				continue
			}

			_, err = v.Get(claim.ContentHash())
			if err == nil || errors.Is(err, cluster.ErrErased) {
				continue
			}
			if !errors.Is(err, cluster.ErrNotFound) {
				return err
			}

			if misfits == nil {
				misfits = map[*assertion.Assertion]*fault.Error{}
			}
			misfits[claim] = &fault.Error{Code: assertion.CodeObjectInvalid, Field: "object",
				Detail: fmt.Sprintf("%q %s, so it does not fit the schema of %.80q", fault.Excerpt(display.Value(claim.Object)), problem, claim.Predicate),
				Fix:    FixOfMisfit}
		}
		return nil
	})
	return misfits, err
}

// refuseMisfits refuses the misfits of a batch in results, and returns the other claims with their indexes there.
func (w *write) refuseMisfits(claims []*assertion.Assertion, indexes []int, results []v1.BatchResult) (others []*assertion.Assertion, at []int, _ error) {
	misfits, err := w.findMisfits(claims...)
	if err != nil || len(misfits) == 0 {
		return claims, indexes, err
	}

	for i, claim := range claims {
		if refusal := misfits[claim]; refusal != nil {
			result := &results[indexes[i]]
			result.Hash = new(claim.ContentHash())
			refuse(result, refusal)
			continue
		}
		others, at = append(others, claim), append(at, indexes[i])
	}
	return others, at, nil
}
