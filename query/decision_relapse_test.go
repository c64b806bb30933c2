package query_test

import (
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

const wentBack = `has agreed with the decision since it was made, but contradicts it now`

func TestASourceThatGoesBackChallengesTheDecision(t *testing.T) {
	for name, story := range map[string]func(*desk){
		"it goes back, and agrees again": func(d *desk) {
			d.says("advert", "LIEGE")
			d.expects("Liege", v1.VerdictSettled, "")
			d.says("advert", "Ghent")
			d.expects("Liege", v1.VerdictChallenged, wentBack)
			d.says("advert", "Liege")
			d.expects("Liege", v1.VerdictSettled, "")
		},
		"it is decided again": func(d *desk) {
			d.says("advert", "Liege")
			d.says("advert", "Ghent")
			d.decides("Liege")
			d.says("advert", "Ghent")
			d.expects("Liege", v1.VerdictSettled, "")
		},
		"only another source has agreed": func(d *desk) {
			d.says("lease", "Liege")
			d.says("advert", "Ghent")
			d.expects("Liege", v1.VerdictSettled, "")
		},
		"the agreement is retracted, restored and erased": func(d *desk) {
			agreed := d.says("advert", "Liege")
			d.says("advert", "Ghent")
			d.retracts(agreed)
			d.expects("Liege", v1.VerdictSettled, "")
			d.Write(querytest.Supersede(agreed, assertion.Restores, d.Store.Clock))
			d.expects("Liege", v1.VerdictChallenged, wentBack)
			d.erases(agreed)
			d.expects("Liege", v1.VerdictSettled, "")
		},
		"it has agreed under other names": func(d *desk) {
			d.Write(querytest.Rent("attic", 0, "advert", d.Store.Clock, func(a *assertion.Assertion) { a.Predicate, a.Object = "city", assertion.Text("Luik") }))
			d.says("advert", "Ghent")
			d.Write(&assertion.Alias{Name: "attic", Canonical: "loft"})
			d.expects("Liege", v1.VerdictSettled, "")
			d.Write(&assertion.Alias{Name: "Luik", Canonical: "Liege", Predicate: "city"})
			d.expects("Liege", v1.VerdictChallenged, wentBack)
		},
		"it agrees only for a time": func(d *desk) {
			d.states("advert", "owner", "Liege", during("valid_until", d.Store.Clock+1000))
			d.expects("Liege", v1.VerdictSettled, "")
			d.Store.Clock += 1000
			d.expects("Liege", v1.VerdictChallenged, wentBack)
		},
		"it speaks of other times": func(d *desk) {
			d.states("advert", "owner", "Liege", during("valid_until", d.Store.Clock-1000))
			d.states("advert", "owner", "Liege", during("valid_from", d.Store.Clock+1000))
			d.expects("Liege", v1.VerdictSettled, "")
		},
		"its keys go on disagreeing": func(d *desk) {
			d.states("advert", "another key", "Liege", nil)
			d.decides("Liege")
			d.states("advert", "another key", "Liege", nil)
			d.says("advert", "Ghent")
			d.expects("Liege", v1.VerdictSettled, "")
		},
		"editions agree and go back": func(d *desk) {
			agreed := d.says("advert", "Liege")
			back := d.says("advert", "Ghent")
			edition := indextest.Edition(assertion.Hash{1}, agreed.SourceHash, d.Store.Clock, []*assertion.Assertion{back}, []*assertion.Assertion{agreed})
			d.Write(edition...)
			d.expects("Liege", v1.VerdictChallenged, wentBack)

			d.decides("Liege")
			d.Write(indextest.Edition(assertion.Hash{2}, agreed.SourceHash, d.Store.Clock, nil, nil)...)
			d.expects("Liege", v1.VerdictSettled, "")
		},
		"the edition that has agreed is undone": func(d *desk) {
			agreed := querytest.Rent("loft", 0, "advert", d.Store.Clock, func(a *assertion.Assertion) { a.Predicate, a.Object = "city", assertion.Text("Liege") })
			edition := indextest.Edition(assertion.Hash{1}, agreed.SourceHash, d.Store.Clock, []*assertion.Assertion{agreed}, nil)
			d.Write(edition...)
			d.Write(indextest.Undos(edition, d.Store.Clock)...)
			d.Write(indextest.Edition(assertion.Hash{2}, agreed.SourceHash, d.Store.Clock, nil, nil)...)
			d.expects("Liege", v1.VerdictSettled, "")
		},
		"the question is large": func(d *desk) {
			d.says("advert", "Liege")
			var others []assertion.Entry
			for i := range 2 * query.SampledForSources {
				others = append(others, querytest.Says("loft", "city", "Liege", fmt.Sprint("map ", i)))
			}
			d.Write(others...)
			d.expects("Liege", v1.VerdictSettled, "")
			d.says("advert", "Ghent")
			d.expects("Liege", v1.VerdictChallenged, wentBack)
		},
	} {
		eachFormat(t, name, func(d *desk) {
			d.says("advert", "Ghent")
			d.decides("Liege")
			story(d)
		})
	}
}

func TestAnEndChallengesOnlyTheDecisionsBeforeIt(t *testing.T) {
	d := newDesk(t, assertion.DecisionStateFormat)
	open := d.states("advert", "owner", "Liege", nil)
	d.decides("Liege", open)
	d.states("advert", "owner", "Liege", during("valid_until", d.Store.Clock-1000))
	d.expects("Liege", v1.VerdictChallenged, "")

	// Before version 8 of the rules, the open claim went on counting, and a decision listed it.
	decided, err := querytest.Try(d.Fixture, query.Reader.StoredIn, d.Store.Entries-1)
	if err != nil || len(decided) != 1 {
		t.Fatal(decided, err)
	}
	former := decided[0].Entry
	former.Reason, former.Basis.State.At = "checked again", d.Store.Clock
	d.Write(former)
	d.expects("Liege", v1.VerdictSettled, "")

	d.says("lease", "Ghent")
	d.expects("Liege", v1.VerdictChallenged, "")
}

func TestASourceThatTakesBackItsDenialChallengesTheDecision(t *testing.T) {
	d := newDesk(t, assertion.DecisionStateFormat)
	d.says("advert", "Ghent")
	d.decides("not Ghent")
	d.says("advert", "not Ghent")
	d.expects("not Ghent", v1.VerdictSettled, "")
	d.says("advert", "Ghent")
	d.expects("not Ghent", v1.VerdictChallenged, wentBack)
}

func TestATeamSeesNoAgreementUnderAnotherTeamsName(t *testing.T) {
	d := newDesk(t, assertion.DecisionStateFormat)
	d.says("advert", "Ghent")
	d.Write(&assertion.Alias{Name: "attic", Canonical: "loft"})
	d.decides("Liege")
	d.Write(querytest.Rent("attic", 0, "advert", d.Store.Clock, func(a *assertion.Assertion) { a.Predicate, a.Object = "city", assertion.Text("Liege") }))
	d.says("advert", "Ghent")
	d.expects("Liege", v1.VerdictChallenged, wentBack)

	d.Options.Scope = "l"
	if got := d.verdict(querytest.Ask("loft", "city")); got != v1.VerdictSettled {
		t.Errorf("the team is told that it is %s", got)
	}
}

// Far more values lie between the agreement and the present than a source usually keeps.
func TestExpiryKeepsTheClaimThatHasAgreed(t *testing.T) {
	for _, agreed := range []string{"Liege", "LIEGE", "luik"} {
		d := newDesk(t, assertion.FormatOf(new(assertion.Expiry)))
		sets := func(city string) {
			d.states("advert", "owner", city, func(a *assertion.Assertion) { a.SourceMetadata = []byte(`{"stemedb:complete":true}`) })
		}
		d.Write(&assertion.Alias{Name: "Luik", Canonical: "Liege", Predicate: "city"})
		sets("Ghent")
		d.decides("Liege")
		for _, city := range []string{"Ghent", "Ghent", agreed, agreed, agreed} {
			sets(city)
		}
		for i := range 40 {
			sets(fmt.Sprint("town ", i))
		}
		sets("Ghent")

		d.Store.Clock += 100
		expirytest.Set(t, d.Store, 10)
		if state := expirytest.Sweep(t, d.Store); state.Expired != 30 {
			t.Errorf("with %q, %d claims have expired", agreed, state.Expired)
		}
		d.expects("Liege", v1.VerdictChallenged, wentBack)
	}
}
