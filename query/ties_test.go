package query_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// A question of 4 claims is scanned, and one of 202 is prepared.
func TestPositionsAndNamesBreakTiesInEveryWayOfCounting(t *testing.T) {
	for _, size := range []int{4, 202} {
		f := querytest.Empty(t)
		edition := func(name string, position, date uint64) assertion.Entry {
			step := &assertion.ImportStep{Import: query.SourceHash(fmt.Sprint(name, position)), Source: query.SourceHash(name), Action: assertion.ImportEdition,
				Timestamp: date, Position: position, Last: true}
			step.Sign(claimtest.Key("owner"))
			return step
		}
		var entries, editions []assertion.Entry
		for i := range size {
			name := fmt.Sprintf("list %03d", i)
			entries = append(entries, querytest.Says("a/loft", "colour", []string{"red", "blue"}[i%2], name), &assertion.Source{Hash: query.SourceHash(name), Title: name})
			editions = append(editions, edition(name, 0, now))
		}
		f.Write(entries...)
		f.Write(editions...)
		expect := func(when, want string) {
			t.Helper()
			for _, c := range []struct {
				scope   string
				receipt bool
			}{{"", false}, {"", true}, {"a/", false}} {
				a := querytest.Ask("a/loft", "colour")
				a.Receipt, f.Options.Scope = c.receipt, c.scope
				got := querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: f.Lens("skeptic")})
				first, sources, _ := strings.Cut(want, " by ")
				named := got.Answer.Shown[0].Sources
				if got.Answer.Text != first || named[0].Hash != query.SourceHash(sources[:8]) || named[1].Hash != query.SourceHash(sources[10:]) {
					t.Errorf("%d claims, %s, %+v: got %s by %s, %s, want %s", size, when, c, got.Answer.Text, named[0].Name, named[1].Name, want)
				}
				if c.receipt && size == 4 {
					if _, err := receipt.Verify(got.Receipt); err != nil {
						t.Errorf("%s: %v", when, err)
					}
				}
			}
		}
		expect("without positions", "red or blue by list 000, list 002")
		f.Write(&assertion.Source{Hash: query.SourceHash("list 001"), Title: "A new title"})
		expect("with a new title", "red or blue by list 000, list 002")
		f.Write(edition("list 003", 1, now+5))
		expect("with a position, from a clock that is ahead", "blue or red by list 003, list 001")
	}
}

func TestATableTakesAWholeListFromATie(t *testing.T) {
	f := querytest.Empty(t)
	listed := func(text string) *assertion.Assertion {
		return querytest.Offer("bar", "allergens", assertion.Text(text), "label", `{"stemedb:list":"1"}`)
	}
	f.Write(listed("egg"), listed("soy"), querytest.Says("bar", "allergens", "milk", "shop"))
	taken := querytest.Run(f, func(r query.Reader, a query.Ask) (*[]lens.Value, error) {
		q, resolution, err := r.ResolveOneOfMany(a, query.ParsedDefaultLens)
		if err != nil {
			return nil, err
		}
		return new(q.Taken(resolution.Judgement)), nil
	}, querytest.Ask("bar", "allergens"))
	if got := *taken; len(got) != 2 || got[0].Object != assertion.Text("egg") || got[1].Object != assertion.Text("soy") {
		t.Errorf("got %+v, want egg and soy", got)
	}
}
