package disputes_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/truth"
	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// The blog and the survey tie on one lake, until votes or the truth model speak for the survey.
func TestConflictsFollowWhatTheLensOfAPredicateReads(t *testing.T) {
	for _, name := range []string{"votes", "truth"} {
		t.Run(name, func(t *testing.T) {
			f, learner := newFixture(t), truth.NewBuilder(nil)
			learner.BySource = true
			state := func(lake, fish string, sources ...string) (last *assertion.Assertion) {
				for _, source := range sources {
					last = querytest.Offer(lake, "fish", assertion.Text(fish), source, "")
					f.Write(last)
					learner.Add(&assertion.Claim{Assertion: *last, SignatureCommits: make([]assertion.Commit, 1)})
				}
				return last
			}
			for i := range 14 {
				state(fmt.Sprint("pond ", i), "char", "survey", "atlas", "guide")
				state(fmt.Sprint("pond ", i), "shark", "blog")
			}
			state("lake", "shark", "blog")
			right := state("lake", "char", "survey")
			f.Write(&assertion.Schema{Name: "fish", Values: assertion.ValuesOne, Lens: name})
			tied := disputes.ConflictsRequest{Filter: assertion.Filter{Subject: "lake"}, Verdicts: []string{"tied"}}
			if got := f.disputes(tied); !slices.Equal(got, []string{"lake fish"}) {
				t.Fatalf("at first, %q are tied", got)
			}
			if name == "votes" {
				vote := &assertion.Vote{AssertionHash: right.ContentHash(), Weight: 1, Timestamp: right.Timestamp}
				vote.Sign(claimtest.Key("angler"))
				f.Write(vote)
			} else {
				model, err := learner.Learn(1, right.Timestamp)
				if err != nil {
					t.Fatal(err)
				}
				data, err := model.Encode()
				if err != nil {
					t.Fatal(err)
				}
				f.Write(&assertion.Computed{Of: assertion.KindTruth, Index: 1, Data: data})
			}
			if got := f.disputes(tied); got != nil {
				t.Errorf("%q are still tied", got)
			}
		})
	}
}
