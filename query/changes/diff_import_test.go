package changes_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestTheDiffOfAnImportHasOnlyWhatItChanged(t *testing.T) {
	f := querytest.Empty(t)
	old, fresh := querytest.Rent("team/cellar", 100, "list", now-100), querytest.Rent("team/loft", 800, "list", now-50)
	step := func(action assertion.ImportAction, h assertion.Hash) *assertion.ImportStep {
		return querytest.Edition("list", now-50, func(e *assertion.ImportStep) { e.Action, e.Hashes = action, []assertion.Hash{h} })
	}
	gone := step(assertion.ImportGone, old.ContentHash())
	edition := step(assertion.ImportEdition, gone.Hash())
	for _, e := range []assertion.Entry{ // all in one second
		old, querytest.Rent("team/attic", 500, "list", now-100), querytest.Rent("team/loft", 600, "list", now-200), querytest.Edition("list", now-200),
		querytest.Rent("team/loft", 700, "list", now-100), querytest.Edition("list", now-100),
		fresh, querytest.Rent("team/shed", 5, "advert", now), step(assertion.ImportAdded, fresh.ContentHash()), gone, edition,
		querytest.Rent("team/loft", 900, "list", now), querytest.Rent("team/attic", 1, "advert", now), querytest.Undo(edition),
	} {
		if _, err := f.Store.Write(t.Context(), cluster.Caller{}, e); err != nil {
			t.Fatal(err)
		}
	}
	d := changes.DiffRequest{Ask: querytest.Ask("", ""), Lens: f.Lens("skeptic"), Axis: changes.AxisKnown, Import: &edition.Import, Limit: 1, OnlyChanged: true}
	for _, f.Options.Scope = range []string{"", "team/"} {
		got := map[string]string{}
		f.LowerLimits(2)
		for more, d := true, d; more; {
			page, err := changes.Diff(t.Context(), f.Engine, f.Options, d)
			if err != nil {
				t.Fatal(err)
			}
			for _, q := range page.Response.Questions {
				got[q.Subject] = q.Before.Answer.Text + ">" + q.After.Answer.Text
			}
			d.Cursor, _ = changes.ParseDiffCursor(page.Response.NextCursor)
			more = page.Response.NextCursor != ""
		}
		if want := "map[team/cellar:100> team/loft:700>800]"; fmt.Sprint(got) != want {
			t.Errorf("for %q it changed %v, want %s", f.Options.Scope, got, want)
		}
	}
	for scope, id := range map[string]assertion.Hash{"other/": edition.Import, "": {1}} {
		f.Options.Scope, d.Import = scope, &id
		_, err := changes.Diff(t.Context(), f.Engine, f.Options, d)
		if refusal, ok := errors.AsType[*fault.Error](err); !ok || refusal.Code != v1.CodeNotFound {
			t.Errorf("an import that %q does not have gives %v", scope, err)
		}
	}
}
