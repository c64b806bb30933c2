package query_test

import (
	"errors"
	"fmt"
	"reflect"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestClaimsArePagedThroughAllNames(t *testing.T) {
	f := querytest.WithDosage(t)
	for _, c := range []struct {
		lens    lens.Lens
		aliases bool
		want    string
	}{{nil, false, "20 "}, {nil, true, "20 60 "}, {f.Lens("skeptic"), true, "20 60 high "}} {
		for limit := 1; limit <= 3; limit++ {
			req, got := query.Request{Ask: querytest.Ask("Semaglutide", "dose"), Lens: c.lens, Limit: limit}, ""
			for req.Aliases = c.aliases; len(got) < 100; {
				page := querytest.Run(f, query.Reader.Query, req)
				for _, claim := range page.Assertions {
					got += claim.Object.String() + " "
				}
				req.Cursor = page.NextCursor
				if req.Cursor == "" || len(page.Assertions) > limit {
					break
				}
			}
			if got != c.want {
				t.Errorf("%+v in pages of %d: %q", c, limit, got)
			}
		}
	}
	got := querytest.Run(f, query.Reader.Query, query.Request{Ask: querytest.Ask("Semaglutide", "dosage"), Limit: 1})
	if len(got.Assertions) != 1 || got.DidYouMean != nil {
		t.Errorf("the list under an alias of the predicate is %+v", got)
	}
}

func TestSigningKeysAreListedAlongTheirLine(t *testing.T) {
	f := querytest.Empty(t)
	first, second, third := claimtest.Agent("first"), claimtest.Agent("second"), claimtest.Agent("third")
	f.Write(&assertion.Admitted{Entry: &assertion.Succession{AgentID: first, Successor: second, Timestamp: now}, Admission: assertion.Admission{Authority: "admin"}})
	f.Write(&assertion.Admitted{Entry: &assertion.Succession{AgentID: second, Successor: third, Timestamp: now}, Admission: assertion.Admission{Authority: "admin"}})
	page := querytest.Run(f, query.Reader.SigningKeys, query.SigningKeysRequest{Agent: &third, Limit: 2})
	rest := querytest.Run(f, query.Reader.SigningKeys, query.SigningKeysRequest{Agent: &third, After: second, Limit: 1})
	if len(page.Keys) != 2 || page.NextCursor != second.String() || len(rest.Keys) != 1 || rest.NextCursor != "" {
		t.Fatalf("the pages are %+v and %+v", page, rest)
	}
	if k := page.Keys[1]; k.State != v1.KeySucceeded || k.FirstKey != first || k.Predecessor.AgentID != first || k.Successor.AgentID != third || rest.Keys[0].State != v1.KeyActive {
		t.Errorf("the second key is %+v, and the third %+v", k, rest.Keys[0])
	}
	all := querytest.Run(f, query.Reader.SigningKeys, query.SigningKeysRequest{Limit: 5}).Keys
	if later := querytest.Run(f, query.Reader.SigningKeys, query.SigningKeysRequest{After: all[0].AgentID, Limit: 5}).Keys; len(all) != 3 || !reflect.DeepEqual(later, all[1:]) {
		t.Errorf("all keys are %+v, and those after the first %+v", all, later)
	}
}

func TestAnImportIsSummedUpFromItsSteps(t *testing.T) {
	f, id := querytest.Empty(t), assertion.Hash{1}
	loft, barn := querytest.Rent("loft", 1, "a", now), querytest.Rent("barn", 1, "a", now)
	step := func(id assertion.Hash, action assertion.ImportAction, last bool, hashes ...assertion.Hash) assertion.Hash {
		s := &assertion.ImportStep{Import: id, Source: loft.SourceHash, Action: action, Hashes: hashes, Timestamp: f.Store.Clock, Last: last, File: "rents.csv"}
		s.Sign(claimtest.Key("owner"))
		f.Write(s)
		return s.Hash()
	}
	check := func(want string) {
		t.Helper()
		one := querytest.Run(f, query.Reader.Imports, query.ImportsRequest{Limit: 1}).Imports[0]
		if got := fmt.Sprintf("%s %s +%d -%d, %d source, edition %t", one.File, one.State, one.Added, one.Withdrawn, one.SourceCount, one.Sources[0].Edition != nil); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	f.Write(loft, barn)
	added := step(id, assertion.ImportAdded, false, loft.ContentHash())
	check("rents.csv interrupted +1 -0, 1 source, edition false")
	edition := step(id, assertion.ImportEdition, true, step(id, assertion.ImportGone, false, barn.ContentHash()))
	check("rents.csv complete +1 -1, 1 source, edition true")
	step(id, assertion.ImportUndo, false, edition)
	check("rents.csv partly_undone +1 -1, 1 source, edition true")
	step(id, assertion.ImportUndo, false, added)
	check("rents.csv undone +1 -1, 1 source, edition true")

	page := querytest.Run(f, query.Reader.Import, query.ImportRequest{ID: id, Limit: 3})
	after, err := v1.ParsePosition(page.NextCursor)
	if rest := querytest.Run(f, query.Reader.Import, query.ImportRequest{ID: id, After: after, Limit: 3}); err != nil || len(page.Steps) != 3 || len(rest.Steps) != 2 || rest.NextCursor != "" {
		t.Errorf("the pages are %+v and %+v: %v", page, rest, err)
	}
	for field, req := range map[string]query.ImportRequest{"hash": {ID: assertion.Hash{2}, Limit: 1}, "source_hash": {ID: id, Source: &id, Limit: 1}} {
		if _, err := querytest.Try(f, query.Reader.Import, req); err == nil || fault.Of(err).Field != field {
			t.Errorf("a wrong %s: %v", field, err)
		}
	}
	f.Options.Scope = "other/"
	if got := querytest.Run(f, query.Reader.Imports, query.ImportsRequest{Limit: 1}).Imports; len(got) != 0 {
		t.Errorf("another scope sees %+v", got)
	}
}

func TestAnImportCountsItsInternalSourcesBeyondThoseThatItLists(t *testing.T) {
	f := querytest.Empty(t)
	step := func(source assertion.Hash, action assertion.ImportAction, hashes ...assertion.Hash) assertion.Hash {
		s := &assertion.ImportStep{Import: assertion.Hash{1}, Source: source, Action: action, Hashes: hashes, Timestamp: f.Store.Clock}
		s.Sign(claimtest.Key("owner"))
		f.Write(s)
		return s.Hash()
	}
	const lists = v1.MaxImportSources
	for i := range lists {
		for _, name := range []string{fmt.Sprint("list", i), fmt.Sprint(assertion.MatchesOf, "list", i)} {
			kept, gone := querytest.Says("loft", "colour", "red", name), querytest.Says("barn", "colour", "red", name)
			f.Write(kept, gone, &assertion.Source{Hash: kept.SourceHash, Title: name})
			step(kept.SourceHash, assertion.ImportAdded, kept.ContentHash())
			step(kept.SourceHash, assertion.ImportEdition, step(kept.SourceHash, assertion.ImportGone, gone.ContentHash()))
		}
	}
	got := querytest.Run(f, query.Reader.Imports, query.ImportsRequest{Limit: 1}).Imports[0]
	if got.Added != 2*lists || got.Withdrawn != 2*lists || got.SourceCount != 2*lists || len(got.Sources) != lists {
		t.Errorf("the import is %+v", got)
	}
	if want := (v1.ImportCounts{Added: lists, Withdrawn: lists, SourceCount: lists}); got.Internal != want {
		t.Errorf("its internal counts are %+v, want %+v", got.Internal, want)
	}
}

func TestSubjectsArePagedWithoutThoseOfPassages(t *testing.T) {
	f := querytest.Empty(t)
	for _, subject := range []string{"a", "b", "u", "v", "w"} {
		f.Write(querytest.Says(subject, "city", "Lyon", "one"))
	}
	for n := 1; n <= 3; n++ {
		f.Write(querytest.Says(assertion.PassageSubject("", assertion.Hash{1}, n), assertion.PassagePredicate, "A text.", "one"))
	}
	for limit, want := range map[int]string{1: "[a][b][u][v][w]", 2: "[a b][u v][w]", 3: "[a b u][v w]", 5: "[a b u v w]"} {
		got := querytest.Run(f, func(r query.Reader, cursor string) (pages string, err error) {
			for more := true; more && len(pages) < 100; more = cursor != "" {
				var subjects []string
				subjects, cursor, err = r.SubjectsInUse("", cursor, limit)
				pages += fmt.Sprint(subjects)
			}
			return pages, err
		}, "")
		if got != want {
			t.Errorf("in pages of %d: %s, want %s", limit, got, want)
		}
	}
}

func TestACursorOfAnotherKindIsRefused(t *testing.T) {
	for _, cursor := range []string{"!", "bnVsbA", "eA"} { // not base64, "null" and "x"
		_, alias := query.ParseAliasCursor(cursor)
		_, decision := query.ParseDecisionCursor(cursor)
		if !errors.Is(alias, cluster.ErrBadCursor) || !errors.Is(decision, cluster.ErrBadCursor) {
			t.Errorf("%q gives %v and %v", cursor, alias, decision)
		}
	}
}
