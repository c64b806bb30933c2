package changes_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func timed(subject, field string, at uint64) *assertion.Assertion {
	a := querytest.Dose(subject, 1, assertion.Regulatory)
	a.SourceMetadata = fmt.Appendf(nil, `{%q:%q}`, field, time.Unix(int64(at), 0).UTC().Format(time.RFC3339))
	return a
}

// changedIn returns the subjects of all pages of a diff.
func changedIn(f *querytest.Fixture, d changes.DiffRequest) string {
	f.Helper()
	d.Lens, d.Limit, d.OnlyChanged = f.Lens("skeptic"), 2, true
	subjects := map[string]bool{}
	for {
		page, err := changes.Diff(f.Context(), f.Engine, f.Options, d)
		if err != nil {
			f.Fatal(err)
		}
		for _, q := range page.Response.Questions {
			subjects[q.Subject] = true
		}
		if page.Response.NextCursor == "" {
			return fmt.Sprint(slices.Sorted(maps.Keys(subjects)))
		}

		d.Cursor, err = changes.ParseDiffCursor(page.Response.NextCursor)
		if err != nil {
			f.Fatal(err)
		}
	}
}

func TestADiffHasThePeriodsThatBeginOrEndInIt(t *testing.T) {
	const want = "[a/begins a/ends b/ends]"
	for _, chunkSize := range []int{1, 1000} {
		f := querytest.Empty(t)
		f.Engine.Limits.ChunkSize = chunkSize
		from := max(f.Store.Clock, now) + 1000
		to := from + 1000

		sale := timed("a/ends", "valid_until", to)
		f.Write(sale, timed("a/begins", "valid_from", from+1), timed("b/ends", "valid_until", from+5), timed("a/over", "valid_until", from))
		var later []assertion.Entry
		for i := range 120 { // more than a chunk of one record passes over
			later = append(later, timed(fmt.Sprint("a/later", i), "valid_from", to+1))
		}
		f.Write(later...)

		f.Store.Clock, f.Options.At = to, to
		check := func(when string, d changes.DiffRequest, want string) {
			d.From, d.To = from, to
			for _, d.Axis = range []string{changes.AxisKnown, changes.AxisAsOf} {
				if got := changedIn(f, d); got != want {
					t.Errorf("%s, along %s in chunks of %d: %s, want %s", when, d.Axis, chunkSize, got, want)
				}
			}
		}
		check("up to the present", changes.DiffRequest{ToPresent: true}, want)

		f.Store.Clock += 1000
		f.Write(querytest.Dose("c/new", 1, assertion.Regulatory), &assertion.Supersession{Superseded: sale.ContentHash(), Type: assertion.Retracts, Timestamp: to + 500})
		f.Write(timed("c/new", "valid_from", to+1))
		check("after a retraction", changes.DiffRequest{}, want)

		f.Write(timed("d/late", "valid_from", from+7))
		d := changes.DiffRequest{Ask: query.Ask{Filter: query.Under("d/", "")}, Axis: changes.AxisAsOf, From: from, To: to}
		if got := changedIn(f, d); got != "[d/late]" {
			t.Errorf("a claim that came after the first search gives %s", got)
		}

		f.Options.Scope = "b/"
		check("for a team", changes.DiffRequest{Ask: query.Ask{Filter: query.Under("b/", "")}}, "[b/ends]")
	}
}

func TestAKeptListDoesNotHideAPeriodThatHasEndedSince(t *testing.T) {
	f := querytest.Empty(t)
	from := max(f.Store.Clock, now) + 1000
	for i, subject := range []string{"a", "b", "c", "d"} {
		f.Write(timed(subject, "valid_until", from+1+uint64(i)))
	}

	f.Store.Clock = from + 10
	d := changes.DiffRequest{Lens: f.Lens("skeptic"), Axis: changes.AxisKnown, From: from, To: from + 3, ToPresent: true, Limit: 1, Lists: new(changes.ListCache)}
	if _, err := changes.Diff(f.Context(), f.Engine, f.Options, d); err != nil {
		t.Fatal(err)
	}

	d.To++
	if got := changedIn(f, d); got != "[a b c d]" {
		t.Errorf("the later diff has %s", got)
	}
}

func TestADiffAndATimelineHaveTheEndOfADecision(t *testing.T) {
	const from, to = now + 1000, now + 2000
	f := querytest.Empty(t)
	for subject, end := range map[string]uint64{"over": from, "first": from + 1, "last": to, "later": to + 1, "never": 0} {
		f.Write(&assertion.Settlement{Subject: subject, Predicate: "rent", Value: new(assertion.Number(90)), ValidUntil: end, Reason: "a visit"})
	}
	f.Store.Clock, f.Options.At = to+10, to+10
	f.Write(querytest.Rent("other", 1, "lease", to+10))

	for _, axis := range []string{changes.AxisKnown, changes.AxisAsOf} {
		if got := changedIn(f, changes.DiffRequest{From: from, To: to, Axis: axis}); got != "[first last]" {
			t.Errorf("along %s, the diff has %s", axis, got)
		}
	}

	steps, _ := timeline(f, querytest.Ask("last", "rent"), 10)
	if len(steps) != 2 {
		t.Fatalf("the timeline is %+v", steps)
	}
	if end := steps[0]; end.At != to || end.Cause != v1.CausePeriod || end.Answer.Verdict != v1.VerdictNone || len(end.Events) != 1 || end.Events[0].Settlement == nil {
		t.Errorf("the last step is %+v", end)
	}
}
