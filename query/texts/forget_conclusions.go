package texts

import (
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/records"
)

// nameConclusions adds the claims that were derived from the facts on this page, and that stay. Whatever stays of a
// whole scope is named already.
func (f *forgetPlan) nameConclusions() error {
	if f.All {
		return nil
	}

	var premises []assertion.Hash
	for _, h := range f.out.Claims {
		claim, err := f.View.Get(h)
		if err != nil {
			return err
		}
		if !assertion.IsPassage(claim.Predicate) {
			premises = append(premises, h)
		}
	}

	conclusions, truncated, err := records.Conclusions(f.Reader, premises, query.Forever)
	if err != nil {
		return err
	}
	f.out.ConclusionsTruncated = truncated

	for i := range conclusions {
		claim, err := f.View.Get(conclusions[i].Assertion.Hash)
		if err != nil {
			return err
		}

		stated, err := f.stillStated(claim)
		if err != nil {
			return err
		}
		f.out.Conclusions = append(f.out.Conclusions, stated)
	}
	return nil
}
