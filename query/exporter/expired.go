package exporter

import "github.com/stemedb/stemedb/assertion"

// ExpiredNote is what a command says of an export that has every claim only after a position.
func ExpiredNote(completeFrom string) string {
	return "note: replaced claims up to position " + completeFrom + " have expired, and are not in this export"
}

// eachHorizon visits the selected questions that have lost claims. A mirror that has kept up has copied those
// claims before they expired, so it gets none.
func (x *exportRun) eachHorizon(visit func(assertion.Thinned) error) error {
	state := x.view.Expiry()
	if state.Last.Index <= x.Since && state.Imported == 0 {
		return nil
	}

	return x.view.WalkThinned(x.Since, func(t assertion.Thinned) error {
		if !x.about(t.Subject, t.Predicate) {
			return nil
		}
		return visit(t)
	})
}

func (x *exportRun) findHorizons() error {
	return x.eachHorizon(func(assertion.Thinned) error {
		x.needNewestFormat()
		return nil
	})
}

func (x *exportRun) horizons() error {
	commit := assertion.Commit{Position: assertion.Position{Index: x.header.Index}, At: x.header.CommittedAt}
	return x.eachHorizon(func(t assertion.Thinned) error {
		return x.add(&assertion.Event{Commit: commit, Kind: assertion.KindHorizon, Entry: &assertion.Expiry{Thinned: &t}})
	})
}
