package job

import (
	"context"
	"fmt"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/display"
	"github.com/stemedb/stemedb/lens/measure"
)

// checkOutsideClaims refuses a load that changes a described type or unit so that a claim from outside the job reads
// differently. A description holds for the whole database, so 30 EUR in another job's table would become 30 USD.
func (l *load) checkOutsideClaims(ctx context.Context) error {
	for _, change := range l.report.Predicates {
		for _, name := range change.After.Names() { // an alias may have had a description of its own
			if err := l.checkClaimsOn(ctx, name); err != nil {
				return err
			}
		}
	}
	return nil
}

func (l *load) checkClaimsOn(ctx context.Context, predicate string) error {
	stored, err := l.node.Predicate(ctx, predicate, client.Consistency{})
	if err != nil {
		return fmt.Errorf("read the description of %s: %w", table.Name(predicate), err)
	}

	before, after := stored.Description, l.descriptionOf(predicate)
	if before == nil || before.Type == "" || before.Type == after.Type && (before.Unit == "" || before.Unit == after.Unit) {
		return nil
	}

	differs := readsDifferently(*before, *after)
	for claim, err := range l.node.All(ctx, client.Query{Predicate: predicate, Limit: v1.MaxLimit}) {
		if err != nil {
			return fmt.Errorf("read the claims on %s: %w", table.Name(predicate), err)
		}

		// The aliases of a predicate follow it, but not the other way round.
		affected := claim.Predicate == predicate || before.Name == predicate
		pruned := l.options.Prune && l.transaction.Owned[claim.SourceHash]
		if affected && !pruned && !l.transaction.Compared(claim.SourceHash) && differs(claim.Object) {
			return fmt.Errorf("the job would change %s from %s to %s, so claims from outside the job would read differently, such as %s for %s: "+
				`keep that type and unit under "predicates", give the job's column another name with "fields", `+
				"or, if the change is right for all claims, first clear the type with stemectl names predicate set %s --type ''",
				table.Name(predicate), typeAndUnit(before), typeAndUnit(after), table.Quote(display.Value(claim.Object)), table.Quote(claim.Subject), table.ShellWord(before.Name))
		}
	}
	return nil
}

// descriptionOf returns the job's description of a predicate, or an empty one.
func (l *load) descriptionOf(predicate string) *assertion.Schema {
	for _, p := range l.predicates {
		if !p.Removed && p.Has(predicate) {
			return p
		}
	}
	return &assertion.Schema{}
}

func typeAndUnit(p *assertion.Schema) string {
	switch {
	case p.Type == "":
		return "no type"
	case p.Unit == "":
		return string(p.Type)
	}
	return string(p.Type) + " in " + p.Unit
}

// readsDifferently returns a test of whether another type or unit gives a value another meaning. "5 kg" means the
// same among grams, but 5 does not.
func readsDifferently(before, after assertion.Schema) func(assertion.ObjectValue) bool {
	before.LooseText = false
	after.LooseText = false
	old, next := measure.NewReader(&before), measure.NewReader(&after)
	changesAmount := measure.ChangesAmount(&before, &after)

	return func(v assertion.ObjectValue) bool {
		was, is := old.Span(v), next.Span(v)
		switch {
		case !old.Fits(v): // the old description did not apply to it
			return false
		case !next.Fits(v):
			return true
		case was.Type == assertion.TypeNumber && changesAmount != nil:
			return changesAmount(v)
		case was.Type == assertion.TypeNumber, was.Type == assertion.TypeDate:
			return was != is
		}
		return measure.Fold(assertion.Text(was.Text)) != measure.Fold(assertion.Text(is.Text))
	}
}
