package changes_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// timeline reads all pages of the steps of a question, up to the last second that is over.
func timeline(f *querytest.Fixture, a query.Ask, limit int) (steps []v1.AnswerStep, horizon *v1.QuestionHorizon) {
	f.Helper()
	req := changes.StepsRequest{DiffRequest: changes.DiffRequest{Ask: a, Lens: query.ParsedDefaultLens, To: f.Store.Clock - 1, Limit: limit}}
	for {
		page := querytest.Run(f, changes.Steps, req)
		steps = append(steps, page.Steps...)
		if page.NextCursor == "" {
			return steps, page.Horizon
		}

		var err error
		req.After, err = changes.ParseStepsCursor(page.NextCursor)
		if err != nil {
			f.Fatal(err)
		}
	}
}

func TestATimelineNamesWhatChangedTheAnswer(t *testing.T) {
	f := querytest.Empty(t)
	raised := querytest.Rent("loft", 200, "lease", querytest.Now)
	f.Write(querytest.Rent("loft", 100, "lease", querytest.Now-1))
	f.Write(raised)
	f.Write(querytest.Rent("barn", 50, "lease", querytest.Now))
	f.Write(querytest.Supersede(raised, assertion.Retracts, f.Store.Clock))
	f.Write(querytest.Rent("attic", 100, "advert", querytest.Now))
	f.Write(&assertion.Alias{Name: "attic", Canonical: "loft"})
	f.Write(&assertion.SourceStatus{Source: raised.SourceHash, Retracted: true, Reason: "forged"})
	f.Write(&assertion.Alias{Name: "attic", Canonical: "loft", Removed: true})
	in := func(seconds int64) string {
		return time.Unix(int64(f.Store.Clock)+seconds, 0).UTC().Format(time.RFC3339)
	}
	f.Write(querytest.Offer("loft", "rent", assertion.Number(80), "sale", fmt.Sprintf(`{"valid_from":%q,"valid_until":%q}`, in(5), in(8))))
	f.Write(f.WithBasis(&assertion.Settlement{Subject: "loft", Predicate: "rent", Value: new(assertion.Number(90)), Reason: "a visit"}))

	want := []string{
		"90 settled: entry settlement",
		" none: period assertion",
		"80 single_source: period assertion",
		" none: entry alias",
		"100 single_source: entry source_status",
		"100 confirmed: entry alias",
		"100 single_source: entry supersession",
		"200 single_source: entry assertion",
		"100 single_source: entry assertion",
	}
	for _, limit := range []int{1, 4, 100} {
		steps, _ := timeline(f, querytest.Ask("loft", "rent"), limit)

		var got []string
		until := uint64(0)
		for _, step := range steps {
			line := fmt.Sprintf("%s %s: %s", step.Answer.Text, step.Answer.Verdict, step.Cause)
			for _, e := range step.Events {
				line += " " + e.Kind
			}
			if step.Until != until {
				t.Errorf("%s lasts until %d, want %d", line, step.Until, until)
			}
			got, until = append(got, line), step.At
		}
		if !slices.Equal(got, want) {
			t.Errorf("in pages of %d:\n%s", limit, strings.Join(got, "\n"))
		}
	}
}

func TestATimelineComparesValuesByTheirAliases(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(&assertion.Alias{Name: "CA", Canonical: "Canada", Predicate: "land"})
	short := querytest.Says("loft", "land", "CA", "lease")
	f.Write(short)
	f.Write(querytest.Says("loft", "land", "Canada", "advert"), querytest.Supersede(short, assertion.Retracts, f.Store.Clock))
	checkTimeline(f, querytest.Ask("loft", "land"))
}

// No step may be missing either, so the timeline is compared with known_at also between its steps.
func TestTheTimelineAgreesWithKnownAt(t *testing.T) {
	suite.NoRace(t, suite.ManyInputs)
	kindtest.EachSeed(t, 24, func(t *testing.T, seed uint64) {
		f := querytest.Empty(t)
		driver := historytest.Of(f)
		h := kindtest.NewHistory(t, driver, kindtest.Seeded(seed), kindtest.Profile{})
		for range 40 {
			driver.Tick = kindtest.Pick[uint64](h.Random, 0, 1, 3) // so that entries also share a second
			h.Step()
		}
		f.Store.Clock += 10

		for _, subject := range []string{"a", "b/1"} {
			checkTimeline(f, querytest.Ask(subject, "rent"))
		}
		f.Options.Scope = "b/"
		checkTimeline(f, querytest.Ask("b/2", "price"))
	})
}

func checkTimeline(f *querytest.Fixture, a query.Ask) {
	steps, horizon := timeline(f, a, 3)
	if whole, _ := timeline(f, a, 1000); querytest.AsJSON(whole) != querytest.AsJSON(steps) {
		f.Errorf("%+v: the pages differ from the whole timeline", a.Filter)
	}
	for _, step := range steps {
		for _, e := range step.Events {
			if e.Assertion != nil && !strings.HasPrefix(e.Assertion.Subject, f.Options.Scope) {
				f.Errorf("a team sees a claim on %s", e.Assertion.Subject)
			}
		}
	}

	past := *f
	for at := f.Store.Clock - 1; at >= querytest.Now; at-- {
		i := slices.IndexFunc(steps, func(step v1.AnswerStep) bool { return step.At <= at })
		if i < 0 && horizon != nil {
			return
		}

		want := v1.Answer{Verdict: v1.VerdictNone}
		if i >= 0 {
			want = steps[i].Answer
		}

		past.Options.At, past.Options.Consistency.KnownAt = at, &at
		got := querytest.Run(&past, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: query.ParsedDefaultLens}).Answer
		if got.Text != want.Text || got.Verdict != want.Verdict {
			f.Fatalf("%s %s at %d: known_at gives %q (%s), and the timeline %q (%s)", a.Filter.Subject, a.Filter.Predicate, at-querytest.Now, got.Text, got.Verdict, want.Text, want.Verdict)
		}
	}
}
