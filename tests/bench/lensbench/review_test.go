package lensbench

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/query/review"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

var reviewRuns = flag.Int("review-runs", 0, "measure reviews on all claim sets, with so many runs of random decisions")

// reviewed is how many questions a reviewer decides.
const reviewed = 22

// desk is a claim set in an index, with its truth model.
type desk struct {
	*querytest.Fixture
	*Dataset
	tracker *disputes.Tracker
}

func newDesk(t *testing.T, d *Dataset) desk {
	f := querytest.Empty(t)
	f.Store.Clock, f.Options.At = stated, stated
	var claims []assertion.Entry
	for _, q := range d.Questions {
		for _, c := range d.Claims[q] {
			claims = append(claims, &c.Assertion)
		}
	}
	for some := range slices.Chunk(claims, 1000) {
		f.Write(some...)
	}
	f.LearnTruth()
	return desk{f, d, disputes.NewTracker(f.Engine)}
}

// head is the first questions of the queue that have a known answer.
func (d desk) head(byTruth bool) (head []assertion.Question) {
	req := disputes.ConflictsRequest{Verdicts: v1.WaitingVerdicts(), ByDissent: true, ByTruth: byTruth, Limit: 5 * reviewed}
	for _, c := range querytest.Run(d.Fixture, d.tracker.Conflicts, req).Questions {
		q := assertion.Question{Subject: c.Subject, Predicate: c.Predicate}
		if _, known := d.Gold[q]; known && len(head) < reviewed {
			head = append(head, q)
		}
	}
	return head
}

func (d desk) decide(questions []assertion.Question, value func(assertion.Question) *assertion.ObjectValue) {
	var all []assertion.Entry
	for _, q := range questions {
		all = append(all, &assertion.Settlement{Subject: q.Subject, Predicate: q.Predicate, Value: value(q), Reason: "reviewed"})
	}
	d.Write(all...)
}

func (d desk) report(preview bool) *v1.DecisionReport {
	read := func(r query.Reader, req review.Request) (*v1.DecisionReport, error) {
		return review.Report(d.tracker, r, req)
	}
	return querytest.Run(d.Fixture, read, review.Request{Limit: review.MaxDecisions, Preview: preview})
}

func (d desk) accuracy() float64 {
	right := 0
	for q, gold := range d.Gold {
		answer := querytest.Run(d.Fixture, query.Reader.Answer, query.AnswerRequest{Ask: querytest.Ask(q.Subject, q.Predicate), Lens: query.ParsedDefaultLens})
		if d.matches(answer.Value, gold) {
			right++
		}
	}
	return float64(right) / float64(len(d.Gold))
}

// measureReview returns how many runs of random decisions offer a rule, and the accuracy after right
// decisions and the best offer.
func measureReview(t *testing.T, set *Dataset, byTruth bool, runs int) (byChance int, accuracy float64) {
	d, random := newDesk(t, set), rand.New(rand.NewPCG(1, 0))
	head, before := d.head(byTruth), d.accuracy()
	for range runs {
		d.decide(head, func(q assertion.Question) *assertion.ObjectValue {
			var values []assertion.ObjectValue
			for _, c := range set.Claims[q] {
				if !slices.Contains(values, c.Object) {
					values = append(values, c.Object)
				}
			}
			return &values[random.IntN(len(values))]
		})
		byChance += min(len(d.report(false).Offers), 1)
	}
	d.decide(head, func(q assertion.Question) *assertion.ObjectValue { return new(set.Gold[q]) })
	decided, accepted := d.accuracy(), "no offer"
	if offers := d.report(true).Offers; len(offers) > 0 {
		o := offers[0]
		for i := range o.Descriptions {
			d.Write(&o.Descriptions[i])
		}
		accepted = fmt.Sprintf("%s (%d:%d, %d changes)", o.Rule(), o.Wins, o.Losses, o.Preview.Changes)
	}
	accuracy = d.accuracy()
	t.Logf("%s, truth first: %v. Right: %.4f, after the decisions %.4f, after %s %.4f. Random decisions offer a rule in %d of %d runs.",
		set.Name, byTruth, before, decided, accepted, accuracy, byChance, runs)
	return byChance, accuracy
}

func TestReviewsPayOffOnFlights(t *testing.T) {
	suite.System(t, suite.Slow)
	flights, err := Flights(folderWith(t, "flights-small"))
	if err != nil {
		t.Fatal(err)
	}
	runs := max(*reviewRuns, 10)
	for _, byTruth := range []bool{false, true} {
		if byChance, accuracy := measureReview(t, flights, byTruth, runs); accuracy < 0.94 || 10*byChance > runs {
			t.Error("want at least 0.94, and an offer in at most a tenth of the random runs")
		}
	}
}

func TestReviewsOfOtherClaimSets(t *testing.T) {
	if *reviewRuns == 0 {
		t.Skip("it takes minutes, so go test ./tests/bench/lensbench -review-runs=100 runs it")
	}
	others, err := Flights(folderWith(t, "flights-small"), "aa", "ua", "CO")
	if err != nil {
		t.Fatal(err)
	}
	evidence, err := Evidence(folderWith(t, "evidence-inference"))
	if err != nil {
		t.Fatal(err)
	}
	for _, set := range append([]*Dataset{others, evidence}, Generated(1, 500)...) {
		for _, byTruth := range []bool{false, true} {
			if byChance, _ := measureReview(t, set, byTruth, *reviewRuns); 10*byChance > *reviewRuns {
				t.Error("want an offer in at most a tenth of the random runs")
			}
		}
	}
}
