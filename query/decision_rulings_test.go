package query_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// desk decides on the city of a flat, at a given cluster version.
type desk struct {
	*querytest.Fixture
	tracker *disputes.Tracker
	// format says what its decisions lack: those of version 0.4 have no state, and those of 0.3 no basis either.
	format uint16
}

func newDesk(t *testing.T, format uint16) *desk {
	f := querytest.EmptyAtVersion(t, format)
	return &desk{f, disputes.NewTracker(f.Engine), format}
}

func (d *desk) says(source, city string) *assertion.Assertion {
	a := querytest.Rent("loft", 0, source, d.Store.Clock, func(a *assertion.Assertion) {
		city, denies := strings.CutPrefix(city, "not ")
		a.Predicate, a.Object = "city", assertion.Text(city)
		if denies {
			a.SourceMetadata = []byte(`{"denies":true}`)
		}
	})
	d.Write(a)
	return a
}

func (d *desk) retracts(a *assertion.Assertion) {
	d.Write(querytest.Supersede(a, assertion.Retracts, d.Store.Clock))
}

func (d *desk) decides(city string, cited ...*assertion.Assertion) {
	city, denied := strings.CutPrefix(city, "not ")
	s := decide("loft", city, "", fmt.Sprint("checked at ", d.Store.Clock))
	s.Denied = denied
	for _, a := range cited {
		s.Evidence = append(s.Evidence, a.ContentHash())
	}
	if d.format < assertion.ItemizedFormat {
		d.Write(s)
		return
	}
	d.Options.At = d.Store.Clock
	s = querytest.Run(d.Fixture, func(r query.Reader, s *assertion.Settlement) (*assertion.Settlement, error) {
		s, _, _, err := r.WithBasis(*s)
		return s, err
	}, s)
	if d.format < assertion.DecisionStateFormat {
		s = s.WithoutState()
	}
	d.Write(s)
}

// expects checks the answer, its receipt, the answer from sums, and the queue.
func (d *desk) expects(text, verdict, reason string) {
	d.Helper()
	d.Options.At = d.Store.Clock
	a := querytest.Ask("loft", "city")
	plain := querytest.Run(d.Fixture, func(r query.Reader, a query.Ask) (string, error) {
		_, resolution, err := r.ResolveOneOfMany(a, query.ParsedDefaultLens)
		return string(resolution.Judgement.Verdict), err
	}, a)
	a.Receipt = true
	got := querytest.Run(d.Fixture, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: query.ParsedDefaultLens})
	if got.Text != text || got.Verdict != verdict || plain != verdict || !strings.Contains(got.Reason, reason) {
		d.Fatalf("%s (%s, or %s without a receipt): %s\nwant %s (%s): %s", got.Text, got.Verdict, plain, got.Reason, text, verdict, reason)
	}
	if _, err := receipt.Verify(got.Receipt); err != nil {
		d.Fatal(err)
	}
	queue := querytest.Run(d.Fixture, d.tracker.Conflicts, disputes.ConflictsRequest{Verdicts: v1.WaitingVerdicts(), Limit: 10})
	if waits := queue.Total > 0; waits == (verdict == v1.VerdictSettled) {
		d.Fatalf("the verdict is %s, and the queue has %d questions", verdict, queue.Total)
	}
}

const (
	citedGone = "cites has stopped counting"
	halfGone  = "At least half of the support"
	noneLeft  = "and has none left"
	newRival  = "A source that did not contradict the decision"
)

// losses are the ways in which a claim stops counting.
var losses = map[string]func(*desk, *assertion.Assertion){
	"retracted": (*desk).retracts,
	"replaced":  func(d *desk, _ *assertion.Assertion) { d.says("lease", "unknown") },
	"its source is retracted": func(d *desk, a *assertion.Assertion) {
		d.Write(&assertion.SourceStatus{Source: a.SourceHash, Retracted: true, Reason: "forged"})
	},
	"deprecated": func(d *desk, a *assertion.Assertion) {
		d.Write(querytest.Rent("loft", 0, "lease", d.Store.Clock, func(t *assertion.Assertion) {
			t.Predicate, t.Object, t.ParentHash, t.Lifecycle = "city", a.Object, new(a.ContentHash()), assertion.Deprecated
		}))
	},
	"left out of an edition": func(d *desk, a *assertion.Assertion) {
		gone := &assertion.ImportStep{Import: assertion.Hash{1}, Source: a.SourceHash, Action: assertion.ImportGone, Timestamp: d.Store.Clock, Hashes: []assertion.Hash{a.ContentHash()}}
		gone.Sign(claimtest.Key("owner"))
		edition := &assertion.ImportStep{Import: gone.Import, Source: a.SourceHash, Action: assertion.ImportEdition, Timestamp: d.Store.Clock, Hashes: []assertion.Hash{gone.Hash()}, Last: true}
		edition.Sign(claimtest.Key("owner"))
		d.Write(gone, edition)
	},
	"revoked": func(d *desk, a *assertion.Assertion) {
		d.Write(&assertion.Admitted{Admission: assertion.Admission{Authority: "root"},
			Entry: &assertion.Revocation{AgentID: a.Signatures[0].AgentID, Timestamp: d.Store.Clock, After: &assertion.LogPoint{Index: 0}}})
	},
}

func eachFormat(t *testing.T, name string, test func(*desk)) {
	for _, format := range []uint16{5, 6, 7} {
		t.Run(fmt.Sprint(name, " in format ", format), func(t *testing.T) { test(newDesk(t, format)) })
	}
}

func TestADecisionIsChallengedWhenItsEvidenceStopsCounting(t *testing.T) {
	for name, lose := range losses {
		eachFormat(t, name, func(d *desk) {
			lease := d.says("lease", "Liege")
			d.Write(querytest.ClaimOf("map: loft city Liege"), querytest.ClaimOf("blog: loft city Ghent"))
			d.decides("Liege", lease)
			d.expects("Liege", v1.VerdictSettled, "")
			lose(d, lease)
			d.expects("Liege", v1.VerdictChallenged, citedGone)
			d.decides("Liege", lease)
			d.expects("Liege", v1.VerdictSettled, "")
		})
	}
}

func TestADecisionIsChallengedWhenItLosesHalfOfItsSupport(t *testing.T) {
	for name, lose := range losses {
		eachFormat(t, name, func(d *desk) {
			lease, advert := d.says("lease", "LIEGE"), d.says("advert", "Liege")
			d.states("map", "surveyor", "Liege", nil)
			d.states("atlas", "surveyor", "Liege", nil)
			d.decides("Liege")
			d.retracts(advert)
			d.expects("Liege", v1.VerdictSettled, "")
			lose(d, lease)
			d.expects("Liege", v1.VerdictChallenged, halfGone)
			d.decides("Liege")
			d.expects("Liege", v1.VerdictSettled, "")
		})
	}
}

func TestAnOldRivalThatTheReviewerHasNotSeenChallengesADecision(t *testing.T) {
	for name, hide := range map[string]func(*desk, string) (bringBack assertion.Entry){
		"restored": func(d *desk, rival string) assertion.Entry {
			a := d.says("advert", rival)
			d.retracts(a)
			return querytest.Supersede(a, assertion.Restores, d.Store.Clock)
		},
		"its correction is retracted": func(d *desk, rival string) assertion.Entry {
			d.says("advert", rival)
			return querytest.Supersede(d.says("advert", "Liege"), assertion.Retracts, d.Store.Clock)
		},
		"its source is reinstated": func(d *desk, rival string) assertion.Entry {
			source := d.says("advert", rival).SourceHash
			d.Write(&assertion.SourceStatus{Source: source, Retracted: true, Reason: "forged"})
			return &assertion.SourceStatus{Source: source, Reason: "genuine"}
		},
		"under another name": func(d *desk, _ string) assertion.Entry {
			d.Write(querytest.Says("attic", "city", "Ghent", "advert"))
			return &assertion.Alias{Name: "attic", Canonical: "loft"}
		},
	} {
		for _, c := range []struct{ decided, rival string }{{"Liege", "Ghent"}, {"Liege", "not Liege"}, {"not Ghent", "Ghent"}} {
			eachFormat(t, name+", "+c.rival+" against "+c.decided, func(d *desk) {
				if d.format < assertion.ItemizedFormat && (name == "its source is reinstated" || name == "under another name") {
					return // a copy could not tell these
				}
				d.says("lease", "Liege")
				d.says("blog", "Ghent")
				bringBack := hide(d, c.rival)
				d.decides(c.decided)
				d.expects(c.decided, v1.VerdictSettled, "")
				d.Write(bringBack)
				d.expects(c.decided, v1.VerdictChallenged, newRival)
				d.decides(c.decided)
				d.expects(c.decided, v1.VerdictSettled, "")
			})
		}
	}
}

func TestWhatDoesAndDoesNotChallengeADecision(t *testing.T) {
	for name, story := range map[string]func(*desk){
		"no source ever gave the value": func(d *desk) {
			lease, advert := d.says("lease", "Ghent"), d.says("advert", "Ghent")
			d.decides("Liege")
			d.retracts(lease)
			d.expects("Liege", v1.VerdictSettled, "")
			d.retracts(advert)
			d.expects("Liege", v1.VerdictChallenged, noneLeft)
		},
		"a source comes round and leaves again": func(d *desk) {
			d.decides("Liege")
			lease := d.says("lease", "liege")
			d.expects("Liege", v1.VerdictSettled, "")
			d.retracts(lease)
			d.expects("Liege", v1.VerdictSettled, "")
		},
		"the source says the same in another claim": func(d *desk) {
			lease := d.says("lease", "Liege")
			d.decides("Liege", lease)
			d.retracts(lease)
			d.says("lease", "LIEGE")
			d.expects("Liege", v1.VerdictSettled, "")
		},
		"a cited denial is retracted": func(d *desk) {
			denial := d.says("lease", "not Ghent")
			d.decides("Liege", denial)
			d.expects("Liege", v1.VerdictSettled, "")
			d.retracts(denial)
			d.expects("Liege", v1.VerdictChallenged, citedGone)
		},
		"the cited claim is on another question": func(d *desk) {
			other := querytest.Says("barn", "city", "Liege", "lease")
			d.Write(other)
			d.decides("Liege", other, querytest.Says("never", "city", "stored", "lease"))
			d.retracts(other)
			d.expects("Liege", v1.VerdictSettled, "")
		},
		"the cited claim is erased": func(d *desk) {
			lease := d.says("lease", "Liege")
			d.says("map", "Liege")
			d.decides("Liege", lease)
			stored := querytest.Run(d.Fixture, query.Reader.StoredIn, d.Store.Entries)[0]
			hash, _ := assertion.EntryHash(stored.Entry)
			d.Write(&assertion.Erasure{ID: "1", Reason: "asked", Claims: []assertion.Hash{lease.ContentHash()},
				Redactions: []assertion.Redaction{{Position: stored.Commit.Position, Hash: hash, Fields: assertion.FieldReason}}})
			d.expects("Liege", v1.VerdictChallenged, citedGone)
			d.decides("Liege", lease)
			d.expects("Liege", v1.VerdictSettled, "")
		},
		"the reader leaves out the claims": func(d *desk) {
			d.Write(querytest.Says("attic", "city", "Liege", "lease"), &assertion.Alias{Name: "attic", Canonical: "loft"})
			d.decides("Liege")
			d.expects("Liege", v1.VerdictSettled, "")
			a := query.Ask{}.About("loft", "city")
			if got := querytest.Run(d.Fixture, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: query.ParsedDefaultLens}); got.Verdict != v1.VerdictSettled {
				d.Errorf("without aliases, the verdict is %s", got.Verdict)
			}
		},
		"the loss comes after as_of": func(d *desk) {
			lease := d.says("lease", "Liege")
			d.decides("Liege", lease)
			a := querytest.Ask("loft", "city")
			a.Filter.AsOf = new(d.Store.Clock - 1)
			d.retracts(lease)
			if got := querytest.Run(d.Fixture, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: query.ParsedDefaultLens}); got.Verdict != v1.VerdictSettled {
				d.Errorf("before the retraction, the verdict is %s", got.Verdict)
			}
		},
	} {
		eachFormat(t, name, story)
	}
}

func TestADecisionOnOneOfManyValuesLeavesTheRestOpen(t *testing.T) {
	d := newDesk(t, 6)
	d.Write(&assertion.Schema{Name: "city", Values: assertion.ValuesMany})
	lease := d.says("lease", "Liege")
	d.says("lease", "Ghent")
	d.decides("Liege", lease)
	d.expects("Liege, Ghent", v1.VerdictSettled, "")
	d.Write(querytest.Offer("loft", "city", assertion.Text("Ghent"), "blog", `{"denies":true}`), querytest.Says("loft", "city", "Ghent", "map"))
	d.expects("Liege, Ghent", v1.VerdictDisputed, `Nobody has decided on "Ghent"`)
	d.decides("not Ghent")
	d.expects("not Ghent, Liege", v1.VerdictSettled, "")

	// A decision on one value ends no challenge of another.
	d.says("blog", "not Liege")
	d.retracts(lease)
	d.decides("GHENT")
	d.expects("GHENT, Liege", v1.VerdictChallenged, newRival+` on "Liege" when it was made now does. At least half of the support for the decision on "Liege" is gone. A claim that the decision on "Liege" `+citedGone)
	d.decides("Liege")
	d.expects("Liege, GHENT", v1.VerdictSettled, "")
}

func TestAnAliasJoinsDecisionsOnDifferentValues(t *testing.T) {
	d := newDesk(t, 6)
	d.Write(&assertion.Schema{Name: "city", Values: assertion.ValuesMany}, decide("attic", "Ghent", "", "the map"))
	d.decides("Liege")
	d.Write(&assertion.Alias{Name: "attic", Canonical: "loft"})
	d.expects("Liege, Ghent", v1.VerdictSettled, "")
}

func TestAnOlderDecisionStillClosesItsWholeList(t *testing.T) {
	d := newDesk(t, 6)
	d.Write(&assertion.Schema{Name: "city", Values: assertion.ValuesMany}, decide("loft", "Liege", "", "the map"))
	d.Write(querytest.ClaimOf("MAP: loft city Ghent"), querytest.ClaimOf("blog: loft city !Ghent"))
	d.expects("Liege, Ghent", v1.VerdictSettled, "")
}
