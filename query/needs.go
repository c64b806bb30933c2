package query

import (
	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/lens"
)

// NeedSearch comes before each use of the search index, which an embedded node builds only when it is needed.
func (r Reader) NeedSearch() error { return demand.Need(r.Ctx, demand.Search, r.Index()) }

// NeedTruth makes an embedded node learn the truth model. TruthModel does that too, but a read that
// calls this before it begins its response lets the client show the progress.
func (r Reader) NeedTruth() error {
	if r.KnownAt != nil {
		return nil
	}
	return demand.Need(r.Ctx, demand.Truth, r.Index())
}

// NeedTruthFor is NeedTruth if a lens would use the model on one of some predicates, or on any if none is named.
func (r Reader) NeedTruthFor(l lens.Lens, predicates []string) (err error) {
	if r.KnownAt != nil || !demand.Gates(r.Ctx, demand.Truth) {
		return nil
	}
	if l.Needs()&lens.NeedsTruth != 0 {
		return r.NeedTruth()
	}
	if len(predicates) == 0 {
		predicates, err = r.View.PredicateNames("", MaxNames)
	}
	for _, predicate := range predicates {
		_, description, err := r.PredicateNames(predicate)
		if err != nil {
			return err
		}
		if own, _ := (Ask{lens: l}).lensAndRules(description); own.Needs()&lens.NeedsTruth != 0 {
			return r.NeedTruth()
		}
	}
	return err
}
