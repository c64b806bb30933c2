package ingest

import (
	"cmp"
	"math"
	"slices"

	"go.opentelemetry.io/otel/trace"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/process/tracing"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/query/texts"
)

// readForHints calls look with this node's current state, to add hints to the response to a
// write. The write has succeeded, so a failure is only logged.
func (w *write) readForHints(look func(query.Reader) error) { w.readForHintsAt(0, look) }

// readForHintsAt is readForHints once this node has applied a log index.
func (w *write) readForHintsAt(index uint64, look func(query.Reader) error) {
	ctx := trace.ContextWithSpan(w.waitContext(), tracing.None()) // a local view is no step of a write
	err := w.config.Engine.With(ctx, query.Options{Consistency: cluster.Consistency{Level: cluster.Local, MinIndex: index}, Scope: cmp.Or(w.Scope, auth.Scope(w.Key)), Own: w.ownSources()}, look)
	if err != nil {
		w.config.Logger.Warn("a write succeeded, but its warnings could not be read", "error", err)
	}
}

// ownSources selects the only sources whose values the response may name. It is nil if that may name those of all.
func (w *write) ownSources() query.OwnSources {
	if w.Key == nil || !w.Key.WriteOnly {
		return nil
	}
	return w.sourceLimits().Covers
}

// addHints adds to the response to one claim what its author may want to know.
func (w *write) addHints(claim *assertion.Assertion, answer *v1.AssertResponse) {
	mayOverrule := texts.StatedByMemory(claim)
	w.readForHints(func(r query.Reader) (err error) {
		if answer.Status == v1.StatusExists {
			if _, answer.Hint, err = r.Existing(claim, answer.Hash); err != nil {
				return err
			}
		}
		unpreferred, err := w.unpreferred(r, claim)
		if err != nil {
			return err
		}
		answer.Warnings = unpreferred[claim]

		contradictsAssistant, err := w.addEarlierValues(r, claim, answer)
		if err != nil || answer.Status != v1.StatusCreated {
			return err
		}
		mayOverrule = mayOverrule || contradictsAssistant // MCP does not name its agent in a claim that has a time

		warnings, err := r.NameWarnings(claim)
		answer.Warnings = append(answer.Warnings, warnings[claim]...)
		return err
	})
	if mayOverrule {
		answer.Overruled = w.readOverruled(answer.Index, claim)[claim]
	}
}

// addEarlierValues adds to the response to one claim the values of its signers that it contradicts or replaces.
func (w *write) addEarlierValues(r query.Reader, claim *assertion.Assertion, answer *v1.AssertResponse) (contradictsAssistant bool, _ error) {
	if w.plainUpdate != nil {
		answer.Replaced = w.plainUpdate.Replaced
		return false, nil
	}

	own, err := r.OwnClaims(claim, answer.Index, w.corrected)
	answer.OwnClaims = own.Claims
	if err != nil || answer.Status != v1.StatusCreated {
		return false, err
	}

	names, err := r.AllNames(claim.Subject, claim.Predicate)
	if err != nil || !own.Several && names == nil {
		return own.ByAssistant, err
	}

	replaced, err := r.Replaced(answer.Index, claim)
	answer.Replaced = replaced[claim]
	return own.ByAssistant, err
}

// addOverruled adds to the results of a batch the claims from an assistant that those of a memory take the place
// of. indexes are those of claims in results.
func (w *write) addOverruled(index uint64, claims []*assertion.Assertion, indexes []int, results []v1.BatchResult) {
	if !slices.ContainsFunc(claims, texts.StatedByMemory) {
		return
	}
	overruled := w.readOverruled(index, claims...)
	for i, claim := range claims {
		results[indexes[i]].Overruled = overruled[claim]
	}
}

// readOverruled returns the claims from an assistant that some claims take the place of. It waits until this node
// has applied their write, which has the given log index.
func (w *write) readOverruled(index uint64, claims ...*assertion.Assertion) (overruled map[*assertion.Assertion][]v1.OwnClaim) {
	if w.staged() { // no state has them yet
		return nil
	}
	w.readForHintsAt(index, func(r query.Reader) (err error) {
		overruled, err = texts.Overruled(r, claims)
		return err
	})
	return overruled
}

// warnStillJoined says in the response to the removal of an alias which others still join its names.
func (w *write) warnStillJoined(removed *assertion.Alias, answer *v1.AssertResponse) {
	w.readForHintsAt(answer.Index, func(r query.Reader) (err error) {
		answer.StillJoinedBy, answer.Warnings, err = r.StillJoined(removed)
		return err
	})
}

// warnOfAlias says in the response to a new alias where it may do more or less than was meant.
func (w *write) warnOfAlias(alias *assertion.Alias, answer *v1.AssertResponse) {
	w.readForHintsAt(answer.Index, func(r query.Reader) (err error) {
		answer.Warnings, err = find.AliasWarnings(r, alias)
		return err
	})
}

// warnOfAliases is warnOfAlias for the first aliases that a batch has set. It leaves out those of
// matched rows, which are meant to join subjects. A staged batch gets no warnings, because the
// claims that come with it cannot be read yet.
func (w *write) warnOfAliases(index uint64, entries []assertion.Entry, results []*v1.BatchResult) {
	var examined []int
	for i, entry := range entries {
		alias := entry.(*assertion.Alias)
		isSet := !alias.Removed && results[i].Status != v1.StatusRefused
		if isSet && !assertion.IsRowKey(alias.Canonical) && len(examined) < v1.MaxExaminedAliases {
			examined = append(examined, i)
		}
	}
	if len(examined) == 0 || w.staged() {
		return
	}
	w.readForHintsAt(index, func(r query.Reader) (err error) {
		for _, i := range examined {
			results[i].Warnings, err = find.AliasWarnings(r, entries[i].(*assertion.Alias))
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// warnOfDescription says in the response to a description which of its preferred sources are not in use, and
// which of its names other descriptions list too.
func (w *write) warnOfDescription(d *assertion.Schema, answer *v1.AssertResponse) {
	w.readForHintsAt(answer.Index, func(r query.Reader) (err error) {
		answer.Warnings, err = r.PreferWarnings(d)
		if err != nil {
			return err
		}

		findOverlaps := r.OverlapWarnings
		if w.staged() {
			findOverlaps = r.StagedOverlapWarnings
		}
		overlaps, err := findOverlaps(d)
		answer.Warnings = append(answer.Warnings, overlaps...)
		return err
	})
}

// warnBatch adds warnings and replaced values to the results of a batch, which was written at a log
// index; indexes are those of claims in results.
func (w *write) warnBatch(index uint64, claims []*assertion.Assertion, indexes []int, results []v1.BatchResult) {
	created := make([]*assertion.Assertion, 0, len(claims))
	for i, claim := range claims {
		if results[indexes[i]].Status == v1.StatusCreated {
			created = append(created, claim)
		}
	}
	if len(created) == 0 {
		return
	}
	if w.staged() { // no state has them yet
		index = math.MaxUint64
	}
	w.readForHints(func(r query.Reader) error {
		replaced, err := r.Replaced(index, created...)
		if err != nil {
			return err
		}
		warnings, err := r.NameWarnings(created...)
		for i, claim := range claims {
			results[indexes[i]].Warnings, results[indexes[i]].Replaced = warnings[claim], replaced[claim]
		}
		if err != nil {
			return err
		}

		unpreferred, err := w.unpreferred(r, created...)
		for i, claim := range claims {
			results[indexes[i]].Warnings = append(results[indexes[i]].Warnings, unpreferred[claim]...)
		}
		return err
	})
}

// unpreferred returns warnings for the claims that a standing rule ignores because of their value or signer. Staged claims
// get none, since their own edition may take the source over.
func (w *write) unpreferred(r query.Reader, claims ...*assertion.Assertion) (map[*assertion.Assertion][]v1.NameWarning, error) {
	if w.staged() {
		return nil, nil
	}
	return r.UnpreferredWarnings(claims...)
}

// hintBatch adds to the results of a batch the present state of the claims that were stored already. It waits
// until this node has applied the batch. indexes are those of claims in results.
func (w *write) hintBatch(index uint64, claims []*assertion.Assertion, indexes []int, results []v1.BatchResult) {
	existed := func(r v1.BatchResult) bool {
		return r.Status == v1.StatusExists || r.Status == v1.StatusCosigned || r.Status == v1.StatusQuarantined
	}
	if !slices.ContainsFunc(results, existed) {
		return
	}
	w.readForHintsAt(index, func(r query.Reader) error {
		unpreferred, err := w.unpreferred(r, claims...)
		for i := 0; i < len(claims) && err == nil; i++ {
			if result := &results[indexes[i]]; existed(*result) {
				result.Warnings = unpreferred[claims[i]]
				result.Existing, result.Hint, err = r.Existing(claims[i], *result.Hash)
			}
		}
		return err
	})
}
