package expiry

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestExpiryChangesNoAnswerFromTheHorizonOn(t *testing.T) {
	var histories, claims, expired, leftOut, exact, loose int
	kindtest.EachSeed(t, 12, func(t *testing.T, seed uint64) {
		w := newTwins(t, seed)
		for i := range 900 {
			if i == 150 && !w.oneIn(4) {
				w.history.Exclude("each import holds all that came before it", "import and updates")
			}
			w.history.Step()
			w.pass(pick[uint64](w, 0, 0, 0, 1, 1, 2))
			if i%45 == 44 {
				w.Sweep()
				e, l := w.compare()
				exact, loose = exact+e, loose+l
			}
		}
		histories, claims, expired = histories+1, claims+len(w.claims), expired+int(expirytest.State(t, w.thin.Store).Expired)
		leftOut += w.leftOut
	})

	t.Logf("%d of %d claims expired, and %d were not stored again; %d answers were compared exactly, and %d by their sources' values", expired, claims, leftOut, exact, loose)
	if histories >= 10 && (expired < claims/6 || leftOut == 0 || exact < loose/2) {
		t.Error("the histories try too little")
	}
}

// read is a way to ask.
type read struct {
	query.Ask
	lens    string
	knownAt *uint64
}

// compare asks both twins each question in several ways, and returns how many answers it has compared.
func (w *twins) compare() (exact, loose int) {
	for _, q := range allQuestions() {
		names := w.joined(q)
		if slices.ContainsFunc(names, func(name assertion.Question) bool { return w.disturbed[name] }) {
			loose += w.compareSources(q)
			continue
		}

		w.mustAgree(read{Ask: querytest.Ask(q.Subject, q.Predicate)}, withoutHistory)
		for range 4 {
			w.mustAgree(w.someRead(q, names), withoutHistory)
		}
		exact += 5
	}
	return exact, loose
}

// someRead is for the present, or for any time at which the question is whole. That includes all since the horizon.
func (w *twins) someRead(q assertion.Question, names []assertion.Question) read {
	r, past := read{Ask: querytest.Ask(q.Subject, q.Predicate)}, w.past(names...)
	between := func(from uint64) *uint64 {
		from = max(from, querytest.Now)
		return new(from + uint64(w.history.Random(int(w.now()-from+1))))
	}
	if horizon := w.now() - keptSeconds; past.AsOf > horizon || past.KnownAt > horizon {
		w.t.Fatalf("%v is whole only from %+v on, but the horizon is %d", q, past, horizon)
	}

	if w.oneIn(2) {
		r.Filter.AsOf = between(past.AsOf)
	}
	if at := between(max(past.KnownAt, past.AsOf)); w.oneIn(3) && *at < w.now() {
		r.knownAt = at
	}

	pick(w,
		func() {},
		func() {
			r.lens = pick(w, "recency", "consensus", "authority", "confidence", "votes", "layered")
		},
		func() { r.AgentVoices = true },
		func() { r.Aliases = false },
		func() { r.Filter.MinConfidence = pick(w, 0.5, 0.95) },
		func() { r.Filter.SourceClass = new(assertion.Expert) },
		func() { r.Filter.Agent = new(claimtest.Agent("ann")) },
		func() { r.Filter.Superseded = true },
	)()
	return r
}

// compareSources compares only what each source says now.
func (w *twins) compareSources(q assertion.Question) int {
	for _, source := range sources {
		r := read{Ask: querytest.Ask(q.Subject, q.Predicate)}
		r.Filter.Source = new(kindtest.Source(source))
		w.mustAgree(r, func(a v1.Answer) any {
			var values []string
			for _, value := range slices.Concat(a.Shown, a.Against) {
				values = append(values, fmt.Sprint(strings.ToLower(value.Value.String()), value.Denied))
			}
			slices.Sort(values)
			return values
		})
	}
	return len(sources)
}

func (w *twins) mustAgree(r read, part func(v1.Answer) any) {
	w.t.Helper()
	whole, thin := querytest.AsJSON(part(w.answer(w.whole, r))), querytest.AsJSON(part(w.answer(w.thin, r)))
	if whole == thin {
		return
	}

	w.t.Fatalf("at %d, the read %s by the lens %q, known at %s, gives\n%s\nbut with expiry\n%s",
		w.now(), querytest.AsJSON(r.Ask), r.lens, querytest.AsJSON(r.knownAt), whole, thin)
}

func (w *twins) answer(f *querytest.Fixture, r read) v1.Answer {
	f.Options = query.Options{At: w.now()}
	for _, at := range []*uint64{r.knownAt, r.Filter.AsOf} {
		if at != nil {
			f.Options.At = *at
		}
	}
	f.Options.Consistency.KnownAt = r.knownAt

	request := query.AnswerRequest{Ask: r.Ask, Lens: f.Lens(cmp.Or(r.lens, assertion.DefaultLens))}
	return querytest.Run(f, query.Reader.Answer, request).Answer
}

// withoutHistory leaves out the earlier values and the counts of claims. It rounds, because sums of floats depend
// on the way in which a question is read.
func withoutHistory(a v1.Answer) any {
	a.Previously, a.Unlisted, a.UnlistedAtLeast = nil, 0, false
	for i := range a.Against {
		if overtaken := &a.Against[i]; overtaken.Share == 0 { // it also lists the sources that gave it earlier
			overtaken.Sources = nil
		}
	}
	a.Text, _, _ = strings.Cut(a.Text, ", previously")
	if a.Settled != nil {
		a.Settled.Since = 0
	}

	round := func(numbers ...*float64) {
		for _, n := range numbers {
			*n = math.Round(*n*1e6) / 1e6
		}
	}
	round(&a.Dissent, &a.ConflictScore, &a.Share)
	for _, values := range [][]v1.AnswerValue{a.Shown, a.Against, a.Compatible} {
		for i := range values {
			round(&values[i].Dissent, &values[i].Support, &values[i].Share)
		}
	}
	return a
}
