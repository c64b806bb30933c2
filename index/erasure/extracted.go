package erasure

import (
	"bytes"
	"errors"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// isExtracted reports whether a claim was drawn from the passages that it is derived from. A conclusion that
// merely cites a passage has a source of its own, or does not name the text.
func isExtracted(c *assertion.Claim) bool {
	return len(c.DerivedFrom) > 0 && bytes.Contains(c.SourceMetadata, []byte(`"`+assertion.MetaText+`":"`+assertion.TextID(c.SourceHash)+`"`))
}

// takeIfExtracted takes a claim that was drawn from a passage which goes, since it says the same in other words.
func (p *Planner) takeIfExtracted(view View, c *assertion.Claim) error {
	goes := func(passage assertion.Hash) bool { return p.passages[passage] == c.SourceHash }
	if !slices.ContainsFunc(c.DerivedFrom, goes) || !isExtracted(c) {
		return nil
	}
	err := p.takeFamily(view, c)
	p.values[statement{c.Subject, c.Predicate, c.Object}] = true
	return err
}

// listTextBehind lists the text of a fact that goes, if its passage stays. That may speak of the person without a name.
func (p *Planner) listTextBehind(view View, fact *assertion.Claim) error {
	if len(p.request.Subjects) == 0 || !isExtracted(fact) {
		return nil
	}
	for _, h := range fact.DerivedFrom {
		if p.claims[h] {
			continue
		}
		passage, err := view.Get(h)
		if err == nil {
			list(&p.Summary.Kept, passage.Subject)
		} else if !errors.Is(err, cluster.ErrErased) && !errors.Is(err, cluster.ErrNotFound) {
			return err
		}
	}
	return nil
}

// takeFactsOfRequested finds the facts of the passages that were named by their hashes, without reading all claims.
func (p *Planner) takeFactsOfRequested(view View) error {
	read := map[assertion.Hash]bool{}
	for _, h := range p.request.Claims {
		source, isPassage := p.passages[h]
		if !isPassage || read[source] {
			continue
		}
		read[source] = true
		var failure error
		failed, err := anyClaim(view, assertion.Filter{Source: &source}, func(c *assertion.Claim) bool {
			failure = p.takeIfExtracted(view, c)
			return failure != nil
		})
		if failed {
			return failure
		}
		if err != nil {
			return err
		}
	}
	return nil
}
