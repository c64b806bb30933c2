package ingest_test

import (
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// member is a request by a person of a team, who has no stored API key.
func member(team string) ingest.Request {
	return ingest.Request{Key: &assertion.APIKey{ID: "kim@example.com", Role: assertion.RoleWriteAndReviewer, SubjectPrefix: team}}
}

func TestTheLogRecordsTeams(t *testing.T) {
	ours := says("ann", "a/1", "red")
	f := newFixture(t).holds(ours, says("ann", "b/1", "red"))
	last := func() assertion.Admitted { return f.sent[len(f.sent)-1] }

	step := &assertion.ImportStep{Source: ours.SourceHash, Action: assertion.ImportAdded, Hashes: []assertion.Hash{ours.ContentHash()}, Timestamp: now, Team: "b/"}
	step.Sign(claimtest.Key("ann"))
	_, err := f.RecordSteps(t.Context(), member("a/"), []*assertion.ImportStep{step}, false)
	if err != nil || last().Entry.(*assertion.ImportStep).Team != "a/" {
		t.Errorf("a step of a/ is sent as %+v (%v)", last().Entry, err)
	}
	for source, want := range map[assertion.Hash]string{ours.SourceHash: "only:@a/", {9}: "@a/"} {
		_, err = f.Put(t.Context(), member("a/"), &assertion.Source{Hash: source, Title: "Ours"})
		if err != nil || last().Admission.Authority != want {
			t.Errorf("a description belongs to %q, want %q (%v)", last().Admission.Authority, want, err)
		}
	}
	for role, charged := range map[assertion.Role]bool{assertion.RoleWrite: true, assertion.RoleAdmin: false} {
		revocation := &assertion.Revocation{Timestamp: now}
		revocation.Sign(claimtest.Key(role.String()))
		if _, err = f.Put(t.Context(), with(role, ""), revocation); err != nil || (last().Admission.Member != nil) != charged {
			t.Errorf("a revocation with the role %s is charged to %+v (%v)", role, last().Admission.Member, err)
		}
	}
}

func TestAnErasureFirstRecordsWhoCitedASourceFirst(t *testing.T) {
	first := says("ann", "a/1", "red")
	f := newFixture(t).holds(first, says("ann", "b/1", "red"), &assertion.Source{Hash: first.SourceHash, Title: "Secret"})
	_, err := f.Erase(t.Context(), ingest.Request{}, v1.EraseRequest{Hashes: []assertion.Hash{first.ContentHash()}, Reason: "asked"})
	f.must(err)
	for team, owns := range map[string]bool{"a/": true, "b/": false} {
		f.must(query.New(f.openForQuery, nil, nil).With(t.Context(), query.Options{Scope: team}, func(r query.Reader) error {
			record, err := r.View.Source(first.SourceHash)
			if (record.Source != nil) != owns {
				t.Errorf("after the erasure, %s reads %+v", team, record.Source)
			}
			return err
		}))
	}
}

func TestAnEditionOfAnEarlierVersionStaysWithItsSignerAndItsTeam(t *testing.T) {
	source := assertion.Hash{7}
	crm := func(a *assertion.Assertion) { a.SourceHash = source }
	edition := func(id byte, signer string) *assertion.ImportStep {
		step := &assertion.ImportStep{Import: assertion.Hash{id}, Source: source, Action: assertion.ImportEdition, Timestamp: now}
		step.Sign(claimtest.Key(signer))
		return step
	}
	for _, c := range []struct{ team, signer, want string }{{"a/", "ann", ""}, {"b/", "bob", ""}, {"a/", "amy", v1.CodeNotOwner + " steps[0]"}} {
		f := newFixture(t).holds(says("ann", "a/1", "red", crm), says("amy", "a/2", "red", crm), says("bob", "b/1", "red", crm), edition(1, "ann"))
		request := member(c.team)
		request.Staged, request.Import = true, assertion.Hash{2}.String()
		if _, err := f.RecordSteps(t.Context(), request, []*assertion.ImportStep{edition(2, c.signer)}, false); refusal(err) != c.want {
			t.Errorf("the next edition by %s: %v, want %q", c.signer, err, c.want)
		}
	}
}

func TestNamingATeamTakesNoSourceOver(t *testing.T) {
	edition := func(id byte, signer, team string) *assertion.ImportStep {
		step := &assertion.ImportStep{Import: assertion.Hash{id}, Source: assertion.Hash{7}, Action: assertion.ImportEdition, Timestamp: now, Team: team}
		step.Sign(claimtest.Key(signer))
		return step
	}
	const taken = v1.CodeNotOwner + " steps[0]"
	for _, c := range []struct {
		role                     assertion.Role
		annsTeam, signer, refuse string
	}{
		{assertion.RoleWrite, "", "eve", taken},
		{assertion.RoleWrite, "a/b/", "eve", taken},
		{assertion.RoleWrite, "b/", "eve", ""},
		{assertion.RoleWrite, "", "ann", ""},
		{assertion.RoleAdmin, "", "eve", ""},
	} {
		f := newFixture(t).holds(edition(1, "ann", c.annsTeam))
		request := with(c.role, "")
		request.Staged, request.Import = true, assertion.Hash{2}.String()
		if _, err := f.RecordSteps(t.Context(), request, []*assertion.ImportStep{edition(2, c.signer, "a/")}, false); refusal(err) != c.refuse {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestATeamDecidesOnlyForItsOwnNames(t *testing.T) {
	key := &assertion.APIKey{ID: "of-b", Revision: 1, Role: assertion.RoleReviewer, SubjectPrefix: "b/"}
	f := newFixture(t).holds(key, says("ann", "a/firm", "red"), says("bob", "b/firm", "blue"),
		&assertion.Alias{Name: "a/firm", Canonical: "Firm"}, &assertion.Alias{Name: "b/firm", Canonical: "Firm"})
	engine := query.New(f.openForQuery, nil, nil)
	decide := func(by ingest.Request, subject, colour, refused, want string) {
		t.Helper()
		decision := settles(subject, colour)
		if colour == "" {
			decision.Value = nil
		}
		if _, err := f.Put(t.Context(), by, decision); refusal(err) != refused {
			t.Fatalf("deciding on %s: %v", subject, err)
		}
		got := ""
		f.must(engine.With(t.Context(), query.Options{At: now}, func(r query.Reader) error {
			for _, name := range []string{"a/firm", "b/firm", "Firm"} {
				q, err := r.Input(query.Ask{Aliases: true}.About(name, "colour"), 0)
				f.must(err)
				if q.Settled != nil {
					got += q.Settled.Value.String()
				}
				got += "|"
			}
			return nil
		}))
		if got != want {
			t.Errorf("after %q on %s, the names are settled on %s, want %s", colour, subject, got, want)
		}
	}
	decide(ingest.Request{Key: key, Verbatim: true}, "b/firm", "blue", "", "|blue|blue|") // without a basis, as version 0.3 records it
	decide(member("a/"), "a/firm", "red", "", "red|blue|red|")
	decide(member("a/"), "a/firm", "", "", "|blue|blue|")
	decide(with(assertion.RoleAdmin, ""), "a/firm", "grey", "", "grey|grey|grey|")
	decide(member("a/"), "a/firm", "red", v1.CodeOutOfScope+" ", "grey|grey|grey|")
	decide(member("a/"), "a/firm", "", v1.CodeOutOfScope+" ", "grey|grey|grey|")
	decide(member("b/"), "b/firm", "blue", "", "grey|blue|blue|")
}
