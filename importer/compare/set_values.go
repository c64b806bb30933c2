package compare

import (
	"context"
	"fmt"
	"iter"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/display"
)

// A service may sign both its sets and its imports with one key. An edition withdraws whatever that key says beside
// the file, so a sheet would delete the values of a form. It stops instead, unless the sheet has the same value.

// noteSetValues notes a cell whose change would retract a value that was set and still counts.
func (s *source) noteSetValues(key cellKey, change *cellChange, rules valueRules) {
	if len(change.withdraw) == 0 {
		return
	}

	for _, stored := range standing(change.before, rules) {
		if !stored.wasSet || !slices.Contains(change.withdraw, stored.hash) {
			continue
		}

		value := display.Value(stored.value)
		if slices.ContainsFunc(change.after, func(claim fileClaim) bool { return claim.Value() == value }) {
			continue
		}

		if s.setCells == 0 {
			s.firstSet = fmt.Sprintf("%s for %s of %s", table.Quote(value), table.Quote(key.predicate), table.Quote(key.subject))
		}
		s.setCells++
		return
	}
}

// standing returns those of a cell's stored claims, newest first, that no later one has replaced.
func standing(stored []storedClaim, rules valueRules) []storedClaim {
	lastComplete := slices.IndexFunc(stored, func(h storedClaim) bool { return h.complete })
	switch {
	case !rules.many:
		return newestValue(stored)
	case lastComplete < 0:
		return stored
	}
	return slices.Concat(stored[:lastComplete], newestValue(stored[lastComplete:]))
}

// checkSetValues refuses an edition that would retract values that were set.
func (s *source) checkSetValues() error {
	if s.setCells == 0 {
		return nil
	}
	return fmt.Errorf("%w: the edition would retract what a writer has set for the source %s in %s, such as %s; put those values into the file, "+
		"or unset them, or import the file as another source; only if the file is to replace them all, have an administrator add --take-over",
		ErrNoEdition, table.Quote(s.Name), table.Count(s.setCells, "cell"), s.firstSet)
}

// ToPrune returns the hashes of a source's claims, which come newest first, for an empty edition to withdraw. Like any
// edition, it fails at a value that was set and that is still standing.
func ToPrune(ctx context.Context, source string, claims iter.Seq2[*v1.Assertion, error], cluster Describer) (hashes []assertion.Hash, _ error) {
	hasComplete := map[cellKey]bool{} // for each cell so far, whether one of its claims is complete
	for a, err := range claims {
		if err != nil {
			return nil, fmt.Errorf("read its claims: %w", err)
		}
		hashes = append(hashes, a.Hash)

		claim := a.Signed()
		key := keyOf(claim)
		replaced, hasLater := hasComplete[key]
		hasComplete[key] = replaced || claim.Complete()
		if replaced || !mapping.WasSet(claim) {
			continue
		}

		d, err := cluster.Description(ctx, a.Predicate)
		if err != nil {
			return nil, err
		}
		if !hasLater || assertion.ManyValued(a.Predicate, d) {
			return nil, fmt.Errorf("that would retract the value that was set for %s of %s; unset it first, or keep the source, or run: stemectl source retract %s --reason TEXT",
				table.Quote(a.Predicate), table.Quote(a.Subject), table.ShellWord(source))
		}
	}
	return hashes, nil
}
