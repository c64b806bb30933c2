package console

import (
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// This file finds what an import would leave out or replace. The preview lists it beside the button.

// lossesInFile are those that do not depend on what is stored.
func lossesInFile(plan *mapping.Plan) []string {
	losses := append(plan.Losses(), plan.SkippedRows()...)

	m := plan.Mapping()
	if m.File.Sheet != "" {
		losses = append(losses, "any other sheet than "+table.Quote(m.File.Sheet)+" is left out")
	}
	for _, role := range [][2]string{
		{m.SourceColumn, "source"}, {m.SourceClassColumn, "class"}, {m.ConfidenceColumn, "confidence"}, {m.TimestampColumn, "date"},
		{m.ValidFromColumn, "start of the period"}, {m.ValidUntilColumn, "end of the period"},
	} {
		if role[0] != "" {
			losses = append(losses, fmt.Sprintf("the column %s gives the %s of each row, and no values", table.Name(role[0]), role[1]))
		}
	}
	return losses
}

// checkRights counts the claims that the visitor's API key may not write.
func (v *visit) checkRights(view *importView, keys *importer.Remote) error {
	n, refusals, err := keys.Forbidden(v.ctx, view.Plan, v.importOptions(view.Form))
	if err != nil || n == 0 {
		return err
	}

	view.Forbidden = n
	view.Losses = append(view.Losses, fmt.Sprintf("your API key may not write %s, as in %s", count(n, "claim"), withoutCode(refusals[0])))
	return nil
}

// checkSigners counts the claims of a plain import that another signing key is in the way of.
func (v *visit) checkSigners(view *importView, keys *importer.Remote) (err error) {
	view.Kept, err = keys.KeptByOthers(v.ctx, view.Plan, v.importOptions(view.Form), func(cells []*assertion.Assertion) (int, error) {
		return v.server.CountKept(v.ctx, v.Key, cells)
	})
	if view.Kept > 0 {
		view.Losses = append(view.Losses, count(view.Kept, "claim")+" would be refused, because another signing key keeps those values of the source; "+
			"import the file as another source, or use the browser or the keyring that has that key")
	}
	return err
}

// findReplaced compares a file that is no edition as if it were one, to learn which stored values it would replace.
func (v *visit) findReplaced(view *importView, keys *importer.Remote) error {
	in := *view.input
	in.Basis, in.Lookup = &basis.ClusterLookup{Node: v.api}, nil
	options := v.importOptions(view.Form)
	options.Edition = &compare.Options{MaxStored: maxComparedClaims}

	// What keeps the file from being an edition need not keep it from being imported.
	var summary importer.Summary
	if plan, err := in.Plan(v.ctx, view.Plan.GivenMapping(), ""); err == nil {
		summary, _ = keys.Preview(v.ctx, plan, options)
	}
	if summary.Edition == nil {
		view.Losses = append(view.Losses, "if you have stored values for this source before, the file replaces those that differ; this page cannot say how many")
		return v.ctx.Err()
	}

	changes := summary.Edition.Changes
	if i := slices.IndexFunc(changes, func(c compare.Change) bool { return c.Kind == compare.Changed }); i >= 0 {
		c := changes[i]
		view.Losses = append(view.Losses, fmt.Sprintf("the file replaces %s of its sources, unless those are dated later; for example, %s · %s goes from %s to %s",
			count(summary.Edition.Changed, "stored value"), clip(60, c.Subject), clip(40, c.Predicate), clip(100, c.Before), clip(100, c.After)))
	}
	return nil
}

// Writable counts the claims that the import would store.
func (view importView) Writable() int { return view.Plan.Claims - view.Forbidden - view.Kept }

// CanStart reports whether signing would import anything.
func (view importView) CanStart() bool {
	if view.Obstacle != "" {
		return false
	}
	return view.Writable() > 0 || view.Edition != nil && view.Forbidden == 0
}
