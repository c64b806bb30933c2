package query_test

import (
	"fmt"
	"math"
	"testing"

	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/shape"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// onEveryPath returns the answer on a flat's rent. It must be the same with a receipt, which has to verify,
// and in each of the cheaper ways of reading the question.
func onEveryPath(t *testing.T, f *querytest.Fixture, flat string, l lens.Lens) v1.Answer {
	t.Helper()
	a := querytest.Ask(flat, "rent")
	a.Receipt = true
	want := querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: l})
	if _, err := receipt.Verify(want.Receipt); err != nil {
		t.Error(err)
	}
	asks := map[string]query.Ask{"with every source": {EverySource: true}}
	for skipped := range query.Ways {
		asks[fmt.Sprint("with sources, way ", skipped)] = query.Ask{WithSources: true}.Skipping(skipped)
		asks[fmt.Sprint("terse, way ", skipped)] = query.Ask{Terse: true}.Skipping(skipped)
	}
	for name, a := range asks {
		got := querytest.Run(f, func(r query.Reader, a query.Ask) (*v1.Answer, error) {
			q, resolution, err := r.ResolveOneOfMany(a, l)
			if err != nil {
				return nil, err
			}
			return r.AnswerFrom(a, &q, resolution)
		}, a.About(flat, "rent"))
		if got.Text != want.Text || got.Verdict != want.Verdict || math.Abs(got.Dissent-want.Dissent) > 1e-6 || fmt.Sprint(got.Rule) != fmt.Sprint(want.Rule) ||
			a.WithSources && fmt.Sprint(got.Shown[0].Sources) != fmt.Sprint(want.Shown[0].Sources) {
			t.Errorf("%s: %+v, but with a receipt %+v", name, got, want.Answer)
		}
	}
	return want.Answer
}

// manySources are so many claims on the rent of a loft, each from its own source.
func manySources(count int, rent float64, at uint64, edits ...func(*assertion.Assertion)) (claims []assertion.Entry) {
	for i := range uint64(count) {
		claims = append(claims, querytest.Rent("loft", rent, fmt.Sprint("source ", rent, at, i), at-i, edits...))
	}
	return claims
}

func TestAToleranceIsMeasuredFromTheShownValueOnEveryPath(t *testing.T) {
	for _, sources := range []int{2, query.SampledForSources / 2} {
		f := querytest.Empty(t)
		f.Write(&assertion.Schema{Name: "rent", Values: assertion.ValuesOne, Type: assertion.TypeNumber, Tolerance: "1", Prefer: []string{"lease"}})
		f.Write(querytest.Rent("loft", 15, "lease", now-1000))
		f.Write(manySources(sources+1, 16, now-1000)...)
		f.Write(manySources(sources, 17, now-1000)...)
		got := onEveryPath(t, f, "loft", query.ParsedDefaultLens)
		if got.Text != "15" || got.Verdict != v1.VerdictDisputed || got.Rule.Outvoted || got.Shown[0].Voices != uint64(sources+2) {
			t.Errorf("with the rule: %+v", got)
		}
		f.Write(querytest.Rent("loft", 18, "news", now))
		if got := onEveryPath(t, f, "loft", f.Lens("recency")); got.Text != "18" || got.Shown[0].Voices != uint64(sources+1) {
			t.Errorf("by recency: %+v", got)
		}
	}
}

func TestAgeingLetsNoGuessWinOnAnyPath(t *testing.T) {
	sure := func(confidence float64) func(*assertion.Assertion) { return hearsay("rent", confidence) }
	for _, sources := range []int{2, query.SampledForSources + 1} {
		f := querytest.Empty(t)
		f.Write(manySources(sources, 700, now-4e7, sure(1))...)
		f.Write(querytest.Rent("loft", 800, "guess", now, sure(0.1)))
		if got := onEveryPath(t, f, "loft", query.ParsedDefaultLens); got.Text != "700" {
			t.Errorf("%d sure sources lose to a guess: %s", sources, got.Reason)
		}
		f.Write(querytest.Rent("loft", 800, "tenant", now, sure(0.6)))
		if got := onEveryPath(t, f, "loft", query.ParsedDefaultLens); got.Text != "800" {
			t.Errorf("%d old sources beat a new one: %s", sources, got.Reason)
		}
	}
}

// hugeQuestions is a view that takes every question for too large to be read, and counts the scans.
type hugeQuestions struct {
	query.View
	scans *int
}

func (hugeQuestions) HasMoreThan(string, string, int) (bool, error) { return true, nil }

func (v hugeQuestions) Shape(subject, predicate string) (shape.Question, error) {
	s, err := v.View.Shape(subject, predicate)
	s.Claims += v1.MaxScannedClaims
	return s, err
}

func (v hugeQuestions) Claims(f assertion.Filter, most, limit int) ([]*assertion.Claim, int, bool, error) {
	*v.scans++
	return v.View.Claims(f, most, limit)
}

func hearsay(predicate string, confidence float64) func(*assertion.Assertion) {
	return func(a *assertion.Assertion) {
		a.Predicate, a.SourceClass, a.Confidence = predicate, assertion.Anecdotal, confidence
	}
}

func TestAQuestionThatIsTooLargeIsNotScannedForGuesses(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(manySources(query.SampledForSources+1, 700, now-4e7, hearsay("rent", 1))...)
	f.Write(querytest.Rent("loft", 800, "tenant", now, hearsay("rent", 0.4)))
	scans := 0
	got := querytest.Run(f, func(r query.Reader, a query.Ask) (query.QuestionInput, error) {
		r.View = hugeQuestions{r.View, &scans}
		return r.InputFor(a, query.ParsedDefaultLens, 0)
	}, query.Ask{Terse: true}.About("loft", "rent"))
	if scans > 0 || got.Source != lens.FromAggregates || got.Truncated {
		t.Errorf("%d scans, and an input from %v, want only the sums", scans, got.Source)
	}
}

// The sums alone would allow that some of the newer claims are certain, and the others guesses.
func TestAQuestionWithoutGuessesIsNotScannedForThem(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(manySources(query.SampledForSources+1, 700, now-4e7, hearsay("rent", 0.6))...)
	f.Write(manySources(2, 800, now, hearsay("rent", 0.4))...)
	got := querytest.Run(f, func(r query.Reader, a query.Ask) (query.QuestionInput, error) {
		return r.InputFor(a, query.ParsedDefaultLens, 0)
	}, query.Ask{Terse: true}.About("loft", "rent"))
	if got.Source != lens.FromAggregates {
		t.Errorf("an input from %v, want only the sums", got.Source)
	}

	if got := onEveryPath(t, f, "loft", query.ParsedDefaultLens); got.Text != "800" {
		t.Errorf("old sources beat new ones that are no guesses: %s", got.Reason)
	}
}

func TestAgeingLetsNoGuessLiftAProhibition(t *testing.T) {
	for _, sources := range []int{1, query.SampledForSources + 1} {
		f := querytest.Empty(t)
		f.Write(manySources(sources, 700, now-4e7, hearsay(lens.Forbidden, 1))...)
		f.Write(querytest.Rent("loft", 700, "guess", now, hearsay(lens.MustUse, 0.1)))
		got := querytest.Run(f, query.Reader.Constraints, querytest.Ask("loft", "")).Constraints
		if len(got) != 1 || got[0].Verdict != lens.Forbidden {
			t.Errorf("%d sure sources lose to a guess: %+v", sources, got)
		}
	}
}

func TestOnlyTheSourceThatWasMeantIsPreferred(t *testing.T) {
	type entries = []assertion.Entry
	asAdmin := func(e assertion.Entry) assertion.Entry {
		return &assertion.Admitted{Entry: e, Admission: assertion.Admission{Authority: "admin"}}
	}
	owner, other := claimtest.Key("owner"), claimtest.Key("other")
	otherEdition := func(team string) *assertion.ImportStep {
		step := querytest.Edition("lease", now-10, func(e *assertion.ImportStep) { e.Team = team })
		step.Sign(other)
		return step
	}
	revocation := asAdmin(&assertion.Revocation{AgentID: assertion.AgentOf(owner), After: new(assertion.LogPoint)})
	succession := asAdmin(&assertion.Succession{AgentID: assertion.AgentOf(owner), Successor: assertion.AgentOf(other)})
	for name, c := range map[string]struct {
		then entries
		want string
	}{
		"another writer cites it":   {nil, "700"},
		"a team has an edition":     {entries{otherEdition("a/")}, "700"},
		"its key is revoked":        {entries{revocation}, "900"},
		"a stranger has an edition": {entries{revocation, otherEdition("")}, "900"},
		"an administrator takes it": {entries{revocation, asAdmin(otherEdition(""))}, "1"},
		"its key gets a successor":  {entries{revocation, succession}, "1"},
	} {
		t.Run(name, func(t *testing.T) {
			f := querytest.Empty(t)
			f.Write(&assertion.Schema{Name: "rent", Values: assertion.ValuesOne, Prefer: []string{"lease"}})
			f.Write(querytest.Rent("a/loft", 700, "lease", now-100), querytest.Edition("lease", now-100))
			for source, rent := range map[string]float64{"lease": 1, "advert": 900, "portal": 900} {
				claim := querytest.Rent("a/loft", rent, source, now-50)
				claim.Signatures = nil
				claim.Sign(other, now)
				f.Write(claim)
			}
			for _, e := range c.then {
				f.Write(e)
			}
			if got := onEveryPath(t, f, "a/loft", query.ParsedDefaultLens); got.Text != c.want {
				t.Errorf("%s, want %s: %s", got.Text, c.want, got.Reason)
			}
		})
	}
}
