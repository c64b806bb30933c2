package query_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// states is says with other fields, and signed by a key.
func (d *desk) states(source, key, city string, edit func(*assertion.Assertion)) *assertion.Assertion {
	a := querytest.Rent("loft", 0, source, d.Store.Clock)
	a.Predicate, a.Object, a.Signatures = "city", assertion.Text(city), nil
	if edit != nil {
		edit(a)
	}
	a.Sign(claimtest.Key(key), a.Timestamp)
	d.Write(a)
	return a
}

func (d *desk) erases(a *assertion.Assertion) {
	d.Write(&assertion.Erasure{ID: fmt.Sprint(d.Store.Entries), Reason: "asked", Claims: []assertion.Hash{a.ContentHash()}})
}

// verdict is that of the answer alone, without a receipt.
func (d *desk) verdict(a query.Ask) string {
	d.Options.At = d.Store.Clock
	return querytest.Run(d.Fixture, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: query.ParsedDefaultLens}).Verdict
}

func (d *desk) state() *assertion.DecisionState {
	return querytest.Run(d.Fixture, query.Reader.StoredIn, d.Store.Entries)[0].Entry.State()
}

func ofClass(class assertion.SourceClass) func(*assertion.Assertion) {
	return func(a *assertion.Assertion) { a.SourceClass = class }
}

func during(bound string, at uint64) func(*assertion.Assertion) {
	return func(a *assertion.Assertion) {
		a.SourceMetadata = fmt.Appendf(nil, `{%q:%q}`, bound, time.Unix(int64(at), 0).UTC().Format(time.RFC3339))
	}
}

func TestTwoStatesAreCompared(t *testing.T) {
	for name, story := range map[string]func(*desk){
		"a rival repeats itself, and then gives another value": func(d *desk) {
			d.says("advert", "Ghent")
			d.decides("Liege")
			d.says("advert", "GHENT")
			d.states("advert", "another key", "Ghent", nil)
			d.expects("Liege", v1.VerdictSettled, "")
			d.says("advert", "Namur")
			d.expects("Liege", v1.VerdictChallenged, "now does so with another value")
		},
		"one rival takes the place of another": func(d *desk) {
			advert := d.says("advert", "Ghent")
			d.decides("Liege")
			d.retracts(advert)
			blog := d.says("blog", "Ghent")
			d.expects("Liege", v1.VerdictChallenged, newRival)
			d.retracts(blog)
			d.says("lease", "Liege")
			d.expects("Liege", v1.VerdictSettled, "")
		},
		"a rival repeats itself on a fact that changes": func(d *desk) {
			d.Write(&assertion.Schema{Name: "city", Changes: true})
			d.says("advert", "Ghent")
			d.decides("Liege")
			d.expects("Liege", v1.VerdictSettled, "")
			d.says("advert", "Ghent")
			d.expects("Liege", v1.VerdictChallenged, "has contradicted the decision again")
		},
		"an edition without dates repeats a rival on a fact that changes": func(d *desk) {
			d.Write(&assertion.Schema{Name: "city", Changes: true})
			first := d.states("advert", "owner", "Ghent", nil)
			d.decides("Liege")
			d.retracts(first)
			again := d.states("advert", "owner", "Ghent", nil)
			edition := &assertion.ImportStep{Import: assertion.Hash{1}, Source: again.SourceHash, Action: assertion.ImportEdition, Timestamp: d.Store.Clock, Last: true}
			edition.Sign(claimtest.Key("owner"))
			d.Write(edition)
			d.expects("Liege", v1.VerdictSettled, "")
		},
		"support is weighed, not counted": func(d *desk) {
			trial := d.states("trial", "owner", "Liege", ofClass(assertion.Clinical))
			posts := []*assertion.Assertion{d.states("forum", "owner", "Liege", ofClass(assertion.Anecdotal)), d.states("blog", "owner", "Liege", ofClass(assertion.Anecdotal))}
			d.decides("Liege")
			d.retracts(trial)
			d.expects("Liege", v1.VerdictChallenged, halfGone)
			d.Write(querytest.Supersede(trial, assertion.Restores, d.Store.Clock))
			d.retracts(posts[0])
			d.retracts(posts[1])
			d.expects("Liege", v1.VerdictSettled, "")
		},
		"only a weak claim of the source is left": func(d *desk) {
			d.states("trial", "reader", "Liege", ofClass(assertion.Anecdotal))
			trial := d.states("trial", "owner", "Liege", ofClass(assertion.Clinical))
			d.decides("Liege")
			d.expects("Liege", v1.VerdictSettled, "")
			d.retracts(trial)
			d.expects("Liege", v1.VerdictChallenged, halfGone)
			d.states("trial", "owner", "Liege", ofClass(assertion.Anecdotal))
			d.expects("Liege", v1.VerdictSettled, "")
		},
		"hearsay grows old, and is repeated less surely": func(d *desk) {
			d.states("forum", "owner", "Liege", ofClass(assertion.Anecdotal))
			d.decides("Liege")
			d.Store.Clock += 5 * 365 * 24 * 3600
			d.expects("Liege", v1.VerdictSettled, "")
			d.states("forum", "owner", "Liege", func(a *assertion.Assertion) { a.SourceClass, a.Confidence = assertion.Anecdotal, 0.1 })
			d.expects("Liege", v1.VerdictSettled, "")
		},
		"a period begins": func(d *desk) {
			d.says("lease", "Liege")
			d.states("advert", "owner", "Ghent", during("valid_from", d.Store.Clock+1000))
			d.decides("Liege")
			d.expects("Liege", v1.VerdictSettled, "")
			d.Store.Clock += 1000
			d.expects("Liege", v1.VerdictChallenged, newRival)
			d.decides("Liege")
			d.expects("Liege", v1.VerdictSettled, "")
		},
		"a period ends": func(d *desk) {
			d.says("map", "Liege")
			d.states("lease", "owner", "Liege", during("valid_until", d.Store.Clock+1000))
			d.decides("Liege")
			d.expects("Liege", v1.VerdictSettled, "")
			d.Store.Clock += 1000
			d.expects("Liege", v1.VerdictChallenged, halfGone)
		},
		"the last source no longer knows": func(d *desk) {
			d.says("lease", "Ghent")
			d.decides("Liege")
			d.says("lease", "unknown")
			d.expects("Liege", v1.VerdictChallenged, noneLeft)
		},
		"a tolerance is measured from the decided value": func(d *desk) {
			d.Write(&assertion.Schema{Name: "city", Tolerance: "1"})
			for _, source := range []string{"a", "b", "c"} {
				d.says(source, "16")
			}
			d.decides("15")
			d.says("d", "14")
			d.expects("15", v1.VerdictSettled, "")
			d.says("e", "17")
			d.expects("15", v1.VerdictChallenged, newRival)
		},
		"a source gives a value that was decided to be unknown": func(d *desk) {
			d.says("advert", "Ghent")
			d.decides("unknown")
			d.says("lease", "not stated")
			d.expects("unknown", v1.VerdictSettled, "")
			d.says("map", "Liege")
			d.expects("unknown", v1.VerdictChallenged, newRival)
		},
		"a record of a row gets another id": func(d *desk) {
			row := assertion.RowKey("", 1, assertion.Hash{})
			old := querytest.Says("shop:1", "city", "Ghent", "shop")
			d.Write(old, &assertion.Alias{Name: "shop:1", Canonical: row}, &assertion.Alias{Name: "loft", Canonical: row})
			d.decides("Liege")
			d.retracts(old)
			d.Write(querytest.Says("shop:2", "city", "Ghent", "shop"), &assertion.Alias{Name: "shop:2", Canonical: row})
			d.expects("Liege", v1.VerdictSettled, "")
		},
	} {
		eachFormat(t, name, story)
	}
}

// The log cannot tell these, so they need the state that a decision has from format 7 on.
func TestTheStoredStateIsCompared(t *testing.T) {
	for name, story := range map[string]func(*desk){
		"half of the support is erased": func(d *desk) {
			lease := d.says("lease", "Liege")
			d.says("map", "Liege")
			d.decides("Liege")
			d.expects("Liege", v1.VerdictSettled, "")
			d.erases(lease)
			d.expects("Liege", v1.VerdictChallenged, halfGone)
		},
		"a rival is erased": func(d *desk) {
			d.says("lease", "Liege")
			advert := d.says("advert", "Ghent")
			d.decides("Liege")
			d.erases(advert)
			d.expects("Liege", v1.VerdictSettled, "")
		},
		"two values stop being equal": func(d *desk) {
			d.Write(&assertion.Alias{Name: "Luik", Canonical: "Liege", Predicate: "city"})
			d.says("lease", "Luik")
			d.decides("Liege")
			d.expects("Liege", v1.VerdictSettled, "")
			d.Write(&assertion.Alias{Name: "Luik", Canonical: "Liege", Predicate: "city", Removed: true})
			d.expects("Liege", v1.VerdictChallenged, newRival)
		},
		"the name of a supporter is parted from the question": func(d *desk) {
			d.says("map", "Liege")
			d.Write(querytest.Says("attic", "city", "Liege", "lease"), &assertion.Alias{Name: "loft", Canonical: "attic"})
			d.decides("Liege")
			d.expects("Liege", v1.VerdictSettled, "")
			d.Write(&assertion.Alias{Name: "loft", Canonical: "attic", Removed: true})
			d.expects("Liege", v1.VerdictChallenged, halfGone)
		},
	} {
		t.Run(name, func(t *testing.T) { story(newDesk(t, assertion.DecisionStateFormat)) })
	}
}

func TestATeamSeesNoChallengeFromAnotherTeamsClaims(t *testing.T) {
	d := newDesk(t, assertion.DecisionStateFormat)
	foreign := querytest.Says("attic", "city", "Liege", "lease")
	d.says("advert", "Ghent")
	d.Write(foreign, &assertion.Alias{Name: "attic", Canonical: "loft"})
	d.decides("Liege")
	d.erases(foreign)
	d.expects("Liege", v1.VerdictChallenged, halfGone)
	d.Options.Scope = "l"
	if got := d.verdict(querytest.Ask("loft", "city")); got != v1.VerdictSettled {
		t.Errorf("the team is told that it is %s", got)
	}
	d.says("blog", "Ghent")
	if got := d.verdict(querytest.Ask("loft", "city")); got != v1.VerdictChallenged {
		t.Errorf("after a rival of its own, the team is told that it is %s", got)
	}
}

func TestADecisionOnALargeQuestionFindsItsStateInTheLog(t *testing.T) {
	eachFormat(t, "250 sources", func(d *desk) {
		var crowd []assertion.Entry
		for i := range 250 {
			crowd = append(crowd, querytest.Says("loft", "city", []string{"Liege", "Ghent"}[min(i/2, 1)], fmt.Sprint("source ", i)))
		}
		d.Write(crowd...)
		d.decides("Liege")
		if state := d.state(); state != nil && (state.Listed || state.Claims() > 0) {
			d.Errorf("the state lists %d claims", state.Claims())
		}
		d.says("source 7", "ghent")
		d.expects("Liege", v1.VerdictSettled, "")
		d.retracts(crowd[9].(*assertion.Assertion))
		blog := d.says("blog", "Ghent")
		d.expects("Liege", v1.VerdictChallenged, newRival)
		d.retracts(blog)
		d.expects("Liege", v1.VerdictSettled, "")
		d.retracts(crowd[0].(*assertion.Assertion))
		d.expects("Liege", v1.VerdictChallenged, halfGone)
	})
}

func TestAReasonNamesTheSourceThatChallengesADecision(t *testing.T) {
	d := newDesk(t, assertion.DecisionStateFormat)
	for _, name := range []string{"advert", "blog", "lease"} {
		d.Write(&assertion.Source{Hash: query.SourceHash(name), Title: name})
	}
	d.states("advert", "owner", "Ghent", ofClass(assertion.Regulatory))
	d.decides("Liege")
	d.states("blog", "owner", "Namur", ofClass(assertion.Anecdotal))
	d.expects("Liege", v1.VerdictChallenged, `The decision is challenged by "blog", which says "Namur".`)
	d.says("lease", "not Liege")
	d.expects("Liege", v1.VerdictChallenged, `The decision is challenged by "lease", which denies "Liege".`)
}

// crowdedView makes every question look as if it had more claims than a scan reads.
type crowdedView struct{ query.View }

func (crowdedView) HasMoreThan(string, string, int) (bool, error) { return true, nil }

// crowdedAnswer reads only 20 claims if it has to scan.
func (d *desk) crowdedAnswer() *v1.AnswerResponse {
	d.Options.At = d.Store.Clock
	a := querytest.Ask("loft", "city")
	a.Scan = 20
	return querytest.Run(d.Fixture, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: query.ParsedDefaultLens})
}

func TestADecisionOnTooManyClaimsIsChallengedByTheLossOfHalfItsSupport(t *testing.T) {
	for _, laterClaim := range []bool{false, true} { // after which the answer is from a scan that is cut short
		d := newDesk(t, assertion.DecisionStateFormat)
		d.Wrap = func(v query.View) query.View { return crowdedView{v} }
		lease := d.says("lease", "Liege")
		d.says("map", "Liege")
		for i := range 40 {
			d.says(fmt.Sprint("post ", i), "Ghent")
		}
		d.decides("Liege")
		if laterClaim {
			d.says("atlas", "unknown")
		}
		if got := d.crowdedAnswer(); got.Verdict != v1.VerdictSettled || !strings.Contains(got.Reason, "too many claims to compare") {
			t.Errorf("%s: %s", got.Verdict, got.Reason)
		}
		d.retracts(lease)
		if got := d.crowdedAnswer(); got.Verdict != v1.VerdictChallenged || !strings.Contains(got.Reason, halfGone) {
			t.Errorf("after the retraction, %s: %s", got.Verdict, got.Reason)
		}
	}
}

func TestAReasonSaysThatTooManyClaimsCannotBeCheckedForGuesses(t *testing.T) {
	d := newDesk(t, assertion.DecisionStateFormat)
	for i := range query.SampledForSources + 1 {
		d.states(fmt.Sprint("post ", i), "owner", "Ghent", func(a *assertion.Assertion) {
			a.SourceClass, a.Confidence, a.Timestamp = assertion.Anecdotal, 1, a.Timestamp-2e8
		})
	}
	d.states("chat", "owner", "Liege", func(a *assertion.Assertion) { a.SourceClass, a.Confidence = assertion.Anecdotal, 0.1 })
	d.Wrap = func(v query.View) query.View { return crowdedView{v} }
	if got := d.crowdedAnswer(); got.Text != "Liege" || !strings.Contains(got.Reason, "whether recent guesses have decided") {
		t.Errorf("%s: %s", got.Text, got.Reason)
	}
}

func BenchmarkADecidedQuestionOf20000Claims(b *testing.B) {
	f := querytest.Empty(b)
	d := &desk{Fixture: f, format: assertion.DecisionStateFormat}
	for part := range 40 {
		var crowd []assertion.Entry
		for i := range 500 {
			crowd = append(crowd, querytest.Says("loft", "city", []string{"Liege", "Ghent"}[i%2], fmt.Sprint("source ", part, " ", i)))
		}
		d.Write(crowd...)
	}
	d.decides("Liege")
	b.Run("after a start", func(b *testing.B) {
		for b.Loop() {
			d.Fixture = d.Restarted()
			d.verdict(querytest.Ask("loft", "city"))
		}
	})
	b.Run("again", func(b *testing.B) {
		for b.Loop() {
			d.verdict(querytest.Ask("loft", "city"))
		}
	})
}
