package query_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestWhenASourceIsUnchanged(t *testing.T) {
	type entries = []assertion.Entry
	loft, elsewhere := querytest.Rent("team/loft", 700, "list", now-100), querytest.Rent("team/loft", 900, "advert", now-100)
	attic, barn := querytest.Rent("team/attic", 500, "list", now-200), querytest.Rent("other/barn", 50, "list", now)
	first, next := querytest.Edition("list", now-100), querytest.Edition("list", now)
	added := querytest.Edition("list", now, func(e *assertion.ImportStep) {
		e.Action, e.Hashes = assertion.ImportAdded, []assertion.Hash{attic.ContentHash()}
	})
	cosigned := *loft
	cosigned.Sign(claimtest.Key("neighbour"), now)
	deprecated := querytest.Rent("team/loft", 700, "list", now, func(a *assertion.Assertion) {
		a.ParentHash, a.Lifecycle = new(loft.ContentHash()), assertion.Deprecated
	})
	revocation := &assertion.Admitted{Entry: &assertion.Revocation{AgentID: first.AgentID, After: new(assertion.LogPoint)}, Admission: assertion.Admission{Authority: "admin"}}
	for name, c := range map[string]struct {
		entries       entries
		whole, inTeam bool
	}{
		"nothing": {nil, true, true},
		"other sources": {entries{querytest.Rent("team/shed", 5, "advert", now), querytest.Supersede(elsewhere, assertion.Retracts, now),
			querytest.Edition("advert", now), &assertion.SourceStatus{Source: elsewhere.SourceHash, Retracted: true, Reason: "made up"}}, true, true},
		"an alias":                   {entries{&assertion.Alias{Name: "team/garret", Canonical: "team/loft"}}, true, true},
		"the latest edition":         {entries{attic, added, next}, true, true},
		"an interrupted import":      {entries{attic, added}, false, false},
		"two editions":               {entries{next, querytest.Edition("list", now+1)}, false, false},
		"an undo":                    {entries{querytest.Undo(first)}, false, false},
		"a claim by hand":            {entries{attic}, false, false},
		"one just before an edition": {entries{attic, next}, false, false},
		"a claim of another team":    {entries{barn}, false, true},
		"a retraction":               {entries{querytest.Supersede(loft, assertion.Retracts, now)}, false, false},
		"a transition":               {entries{deprecated}, false, false},
		"a cosignature":              {entries{&cosigned}, false, false},
		"a revocation":               {entries{revocation}, false, false},
		"an erasure":                 {entries{&assertion.Erasure{ID: "e", Reason: "r", Claims: []assertion.Hash{loft.ContentHash()}}}, false, false},
	} {
		f := querytest.Empty(t)
		f.LowerLimits(1)
		f.Write(loft, elsewhere)
		f.Write(first)
		request := query.ImportsRequest{Source: &loft.SourceHash, UnchangedSince: new(f.Store.Entries)}
		for _, e := range c.entries {
			f.Write(e)
		}
		for scope, want := range map[string]bool{"": c.whole, "team/": c.inTeam} {
			f.Options.Scope = scope
			if querytest.Run(f, query.Reader.Imports, request).Unchanged != want {
				t.Errorf("after %s, the source is unchanged for %q: %t", name, scope, !want)
			}
		}
		request.UnchangedSince = new(f.Store.Entries + 1)
		if querytest.Run(f, query.Reader.Imports, request).Unchanged {
			t.Errorf("after %s, the source is unchanged since an index that the log lacks", name)
		}
	}
}
