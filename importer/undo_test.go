package importer

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func (u *user) undo(made Summary) (Undone, error) {
	u.forgetRequests()
	return Undo(u.Context(), u.client, *made.Import, u.keyring, false)
}

func (u *user) expectUndone(made Summary, want Undone) {
	u.Helper()
	if got, err := u.undo(made); err != nil || !reflect.DeepEqual(got, want) {
		u.Errorf("the undo did %+v, want %+v: %v", got, want, err)
	}
}

func TestEditionsAreUndoneFromTheNewest(t *testing.T) {
	u := newUser(t)
	first, second, third := u.run("a,1 b,2 c,3"), u.run("a,1 b,20"), u.run("a,1 b,20 d,4")
	_, err := u.undo(first)
	u.expectError(err, ErrNotUndone, "undo that first: stemectl source imports undo "+third.Import.String()[:12])
	u.expectWrites()
	if later, ok := errors.AsType[*LaterEditionError](err); !ok || later.Later.ID != *third.Import {
		t.Errorf("got %v", err)
	}

	u.expectUndone(third, Undone{Removed: 1, Unsure: true})
	u.expectUndone(second, Undone{Removed: 1, Restored: 2, Unsure: true})
	u.expectWrites("staged steps undo:1 undo:1 undo:1", "publish on 1")
	u.expectClaims("a=1 b=2 c=3")
	if last := u.steps[len(u.steps)-1]; u.step(last.Hashes[0]).Action != assertion.ImportEdition {
		t.Error("the edition is not undone last")
	}
	u.expectUndone(second, Undone{})
	u.expectWrites()

	_, err = u.undo(Summary{Import: &assertion.Hash{1}})
	u.expectError(err, client.Code(v1.CodeNotFound), "")
}

func TestAnotherSignersEditionRestsOnAnImportOnlyAfterATakeOver(t *testing.T) {
	for authority, refused := range map[string]bool{"": false, "admin": true} {
		u := newUser(t)
		first := u.run("a,1")
		heir := u.newUser()
		heir.options.Edition.TakeOver = true
		heir.run("a,2")
		u.steps[len(u.steps)-1].Authority = authority
		if _, err := u.undo(first); errors.Is(err, ErrNotUndone) != refused || !refused && err != nil {
			t.Errorf("with the authority %q: %v", authority, err)
		}
	}
}

func TestWhoCanUndo(t *testing.T) {
	u := newUser(t)
	made := u.run("a,1")
	stranger := u.newUser()
	_, err := stranger.undo(made)
	u.expectError(err, ErrNotUndone, "--as-admin")
	u.expectError(err, ErrKeyMissing, u.agent().String()[:12])

	// The newest key at hand signs, since the older ones may be revoked.
	successor := assertion.AgentOf(must(u.keyring.Key("successor")))
	u.keys = []assertion.AgentID{{1}, u.agent(), successor, {2}}
	u.expectUndone(made, Undone{Removed: 1, Unsure: true})
	if last := u.steps[len(u.steps)-1]; last.AgentID != successor {
		t.Errorf("the undo is signed by %s", last.AgentID)
	}

	made = u.run("a,2")
	u.forgetRequests()
	must(Undo(t.Context(), u.client, *made.Import, nil, true))
	u.expectWrites("staged steps undo:1 undo:1 undo:1 as admin", "publish on 1")
	u.expectClaims("")
}

func TestAFailedUndoChangesNothing(t *testing.T) {
	for _, refused := range []string{"undo", "describe", "read imports/ID/records", "read signing-keys", "read imports?limit=100"} {
		u := newUser(t)
		made := u.run("a,1")
		u.records, u.refuse = []v1.ImportRecord{{Description: &assertion.Schema{Name: "v", Values: assertion.ValuesOne}}}, map[string]string{refused: "broken"}
		got, err := u.undo(made)
		u.expectClaims("a=1")
		if err == nil || got.Removed != 0 || errors.Is(err, ErrAborted) == strings.HasPrefix(refused, "read") || len(u.stages) > 0 {
			t.Errorf("%s: %+v, %v", refused, got, err)
		}
	}
}

func TestAnUndoPutsAliasesAndDescriptionsBack(t *testing.T) {
	u := newUser(t)
	made := u.run("a,1")
	described := func(name string, prefer []string, lens string) *assertion.Schema {
		return &assertion.Schema{Name: name, Values: assertion.ValuesOne, Prefer: prefer, Lens: lens}
	}
	u.records = []v1.ImportRecord{
		{Alias: &assertion.Alias{Name: "removed", Canonical: "a", Removed: true}},
		{Alias: &assertion.Alias{Name: "added", Canonical: "a"}},
		{Alias: &assertion.Alias{Name: "changed", Canonical: "a"}, Changed: true},
		{Description: described("changed", nil, ""), Changed: true},
		{Description: described("new", []string{"atlas"}, "recency")},
		{Description: described("ruled", []string{"atlas"}, "recency"), Before: described("ruled", nil, "")},
		{Description: described("reruled", []string{"atlas"}, "recency"), Before: described("reruled", []string{"guide"}, "authority")},
		{Description: described("plain", nil, ""), Before: described("plain", nil, "")},
		{Source: &v1.ImportSource{}},
	}
	u.expectUndone(made, Undone{Removed: 1, Aliases: 2, Descriptions: 4, Kept: []string{"the description of changed", "the alias changed for a"}})
	u.expectWrites("staged steps undo:1 undo:1 undo:1",
		"staged describe plain removed=false prefer=[]string(nil) lens=",
		`staged describe reruled removed=false prefer=[]string{"guide"} lens=authority`,
		"staged describe ruled removed=false prefer=[]string{} lens="+assertion.DefaultLens,
		"staged describe new removed=true prefer=[]string(nil) lens=",
		"staged aliases added>a removed=true, removed>a removed=false", "publish on 1")
}

func TestAnUndoReachesClaimsThatNoStepLists(t *testing.T) {
	for _, listed := range []int{0, 1} {
		u := newUser(t)
		u.options.Edition, u.options.BatchSize = nil, 1
		made := u.run("a,1 b,2")
		u.steps = u.steps[:listed]
		for _, c := range u.claims {
			u.records = append(u.records, v1.ImportRecord{Claim: c.Hash, LogIndex: c.LogIndex, Source: &v1.ImportSource{SourceHash: c.SourceHash, AgentID: u.agent()}})
		}
		u.expectUndone(made, Undone{Removed: 2})
		u.expectClaims("")
	}
}

func TestAStagedImportIsDiscarded(t *testing.T) {
	for name, tc := range map[string]struct {
		state    string
		outcomes []string
		stranger bool
		want     Undone
		writes   []string
	}{
		"staged":         {v1.ImportStaged, []string{v1.StageDiscarded}, false, Undone{Discarded: true}, []string{"discard with proof"}},
		"by another key": {v1.ImportStaged, []string{v1.StageDiscarded}, true, Undone{Discarded: true}, []string{"discard"}},
		"publishing": {v1.ImportPublishing, []string{v1.ImportPublishing, v1.StagePublished}, false, Undone{Removed: 1, Unsure: true},
			[]string{"discard with proof", "discard with proof", "staged steps undo:1 undo:1 undo:1", "publish on 1"}},
	} {
		t.Run(name, func(t *testing.T) {
			u := newUser(t)
			made := u.run("a,1")
			source := []v1.ImportSource{{SourceHash: client.SourceHash("atlas"), AgentID: u.agent()}}
			u.unfinished = []v1.Import{{ID: assertion.Hash{1}, State: v1.ImportStaged}, {ID: *made.Import, State: tc.state, Sources: source}}
			for _, state := range tc.outcomes {
				u.outcomes = append(u.outcomes, v1.StageResponse{State: state})
			}
			if tc.stranger {
				u = u.newUser()
			}
			u.expectUndone(made, tc.want)
			u.expectWrites(tc.writes...)

			u.refuse, u.steps = map[string]string{"discard": v1.CodeStageClosed}, nil
			_, err := u.undo(made)
			u.expectError(err, ErrNotUndone, "the import is staged")
		})
	}
}

func TestFindTakesTheBeginningOfAnID(t *testing.T) {
	u := newUser(t)
	u.unfinished = []v1.Import{{ID: assertion.Hash{0xab, 0x01}}, {ID: assertion.Hash{0xab, 0x02}}, {ID: assertion.Hash{0xcd}}}
	if got := must(Find(t.Context(), u.client, "AB02")); got.ID != u.unfinished[1].ID {
		t.Errorf("found %+v", got)
	}
	_, err := Find(t.Context(), u.client, "ab")
	u.expectError(err, nil, "give more digits")
	_, err = Find(t.Context(), u.client, "ef")
	u.expectError(err, ErrNoImport, `"ef"`)
	u.refuse = map[string]string{"read imports": "broken"}
	_, err = Find(t.Context(), u.client, "ab02")
	u.expectError(err, client.Code("broken"), "")
}
