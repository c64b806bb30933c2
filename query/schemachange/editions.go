package schemachange

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/internal/text/display"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/descriptions"
	"github.com/stemedb/stemedb/query"
)

// An edition withdraws the values that it replaces, except those of a fact that changes, which it keeps as history.
// Under many values that history would count again. It stays until the source has an edition without "changes".
//
//	step                                 stored      with many values
//	set changes, import blue, then red   blue, red   refused
//	clear changes                        blue, red   refused
//	import red again                     red         red

// cell names what one source says on one subject.
type cell struct {
	subject string
	source  assertion.Hash
}

// checkEditions refuses a move that brings back a value which an edition has replaced.
func (c checker) checkEditions(m descriptions.Move) error {
	if !m.AllowsMany() || !c.View.HasEditions() {
		return nil
	}

	until, err := c.changesUntil(m.Name)
	if err != nil {
		return err
	}
	if m.Before.Changes {
		until = math.MaxUint64
	}
	if until == 0 {
		return nil
	}

	cells, err := c.cellsWithHistory(m.Name, until)
	if err != nil {
		return err
	}
	for _, one := range cells {
		if err := c.checkCell(m, one, until); err != nil {
			return err
		}
	}
	return nil
}

// changesUntil returns the log index up to which a name has last been a fact that changes, or 0 if it never was.
func (c checker) changesUntil(name string) (until uint64, _ error) {
	history, err := c.View.SchemaHistory(name)
	if err != nil {
		return 0, err
	}

	changing := "" // the predicate as which it changes
	for _, version := range history {
		switch p := version.Entry; {
		case p.Has(name) && p.Changes && !p.Removed:
			changing, until = p.Name, math.MaxUint64
		case changing != "" && (p.Has(name) || p.Name == changing):
			changing, until = "", version.Commit.Index
		}
	}
	return until, nil
}

// walkKept visits the claims of the editions that may have kept history, because they were made up to a log index.
// One whose rows have dates of their own has only the values of its file.
func (c checker) walkKept(filter assertion.Filter, until uint64, visit func(*assertion.Claim)) error {
	var unread error
	filter.Retracted = true
	_, err := c.View.Walk(filter, math.MaxInt, func(claim *assertion.Claim) bool {
		var editions assertion.Editions
		editions, unread = c.View.Editions(claim.SourceHash, query.Forever)

		edition := editions.Of(claim)
		keeps := edition != nil && !edition.Entry.KeepsDates && edition.Commit.Index <= until
		if keeps && edition.Commit.Index > c.exceptUntil && !c.exceptSources[claim.SourceHash] {
			visit(claim)
		}
		return unread == nil && c.Step() == nil
	})
	return cmp.Or(err, unread, c.Step())
}

// cellsWithHistory returns those whose claims have several dates.
func (c checker) cellsWithHistory(predicate string, until uint64) (cells []cell, _ error) {
	dates, listed := map[cell]uint64{}, map[cell]bool{}
	err := c.walkKept(assertion.Filter{Predicate: predicate}, until, func(claim *assertion.Claim) {
		at := cell{claim.Subject, claim.SourceHash}
		if date, seen := dates[at]; seen && date != claim.Timestamp && !listed[at] {
			cells, listed[at] = append(cells, at), true
		}
		dates[at] = claim.Timestamp
	})
	return cells, err
}

// checkCell asks the lens what a source would say, and refuses if a later edition has replaced any of that.
func (c checker) checkCell(m descriptions.Move, at cell, until uint64) error {
	var claims []*assertion.Claim
	now := c.View.Applied().CommittedAt
	err := c.walkKept(assertion.Filter{Subject: at.subject, Predicate: m.Name, Source: &at.source}, until, func(claim *assertion.Claim) {
		claims, now = append(claims, claim), max(now, claim.Timestamp)
	})
	if err != nil {
		return err
	}

	for _, voice := range lens.Said(m.Name, claims, now, lens.Rules{Description: m.After}) {
		old := voice.Claim
		later := slices.IndexFunc(claims, func(other *assertion.Claim) bool {
			return other.Timestamp > old.Timestamp && reflect.DeepEqual(other.Qualifiers(), old.Qualifiers())
		})
		if later >= 0 {
			return c.refuseMany(m, old, claims[later])
		}
	}
	return nil
}

func (c checker) refuseMany(m descriptions.Move, old, later *assertion.Claim) error {
	source, err := c.View.SourceName(old.SourceHash)
	if err != nil {
		return err
	}

	fix := "import the source's file again as an edition, which retracts the earlier values; if that finds nothing to change, give it a later --timestamp"
	if m.Before.Changes {
		fix = "first run: " + cli.PredicateCommand(m.Before.Name, "--changes=false") + "; then " + fix
	}
	return &fault.Error{Code: assertion.CodePredicateInvalid, Field: "values",
		Detail: fmt.Sprintf("an edition of the source %.80q has replaced %s by %s for %.80q of %.80q, and with many values both would count",
			cmp.Or(source, old.SourceHash.Short()), fault.Excerpt(display.Value(old.Object)), fault.Excerpt(display.Value(later.Object)), m.Name, old.Subject),
		Fix: fix}
}
