package query_test

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// scanWatcher calls a function before each scan of a large question.
type scanWatcher struct {
	query.View
	large func()
}

func (w scanWatcher) Claims(f assertion.Filter, most, scan int) ([]*assertion.Claim, int, bool, error) {
	if scan >= v1.MaxScannedClaims {
		w.large()
	}
	return w.View.Claims(f, most, scan)
}

func watchScans(f *querytest.Fixture, large func()) {
	f.Wrap = func(view query.View) query.View { return scanWatcher{view, large} }
}

func withMetadata(text string) func(*assertion.Assertion) {
	return func(a *assertion.Assertion) { a.SourceMetadata = []byte(text) }
}

// vote is the nth claim of a poll in which every source speaks once.
func vote(n int, edits ...func(*assertion.Assertion)) *assertion.Assertion {
	return querytest.Rent("loft", float64(700+100*(n%3)), fmt.Sprint("tenant ", n), now-1000-uint64(n*7919%40000)*600, edits...)
}

func edition(a *assertion.Assertion) *assertion.ImportStep {
	step := &assertion.ImportStep{Import: a.SourceHash, Source: a.SourceHash, Action: assertion.ImportEdition, Timestamp: now - 5, Last: true}
	step.Sign(claimtest.Key("owner"))
	return step
}

func TestALargeQuestionIsReadOnceAndFollowsEveryChange(t *testing.T) {
	f := querytest.New(t)
	f.Options.At = now + 1000 // after every commit
	scans := 0
	watchScans(f, func() { scans++ })
	var poll []assertion.Entry
	for n := range 400 {
		poll = append(poll, vote(n))
	}
	f.Write(poll...)
	denial, cosigned := querytest.Rent("loft", 700, "doubter", now-50, withMetadata(`{"denies":true}`)), *vote(9)
	cosigned.Sign(claimtest.Key("neighbour"), now)
	owner, heir := claimtest.Key("owner"), claimtest.Key("heir")
	succession, byHeir := &assertion.Succession{Timestamp: now}, querytest.Rent("loft", 990, "tenant 6", now-15)
	succession.Sign(owner, heir)
	byHeir.Signatures = nil
	byHeir.Sign(heir, now)
	revocation := &assertion.Revocation{AgentID: assertion.AgentOf(heir), Timestamp: now, After: &assertion.LogPoint{Index: 1}}
	answers := func(r query.Reader, explain bool) (all []v1.Answer) {
		for _, name := range []string{"skeptic", "authority", "recency"} {
			a := querytest.Ask("loft", "rent")
			a.Explain = explain // which reads the claims anew, and weighs them one by one
			found, err := r.Answer(query.AnswerRequest{Ask: a, Lens: f.Lens(name)})
			if err != nil {
				t.Fatal(err)
			}
			all = append(all, found.Answer)
		}
		return all
	}
	check := func(what string, r query.Reader, wantScans int) {
		want := answers(r, true)
		scans = 0
		if diff := cmp.Diff(want, answers(r, false), cmpopts.EquateApprox(1e-9, 0)); diff != "" || wantScans >= 0 && scans != wantScans {
			t.Errorf("%s: %d scans, want %d\n%s", what, scans, wantScans, diff)
		}
	}
	for _, step := range []struct {
		what  string
		entry assertion.Entry
		scans int
	}{
		{"a denial", denial, 1},
		{"a new claim", vote(400), 0},
		{"a correction", querytest.Rent("loft", 950, "tenant 3", now-20), 0},
		{"a retraction", querytest.Supersede(vote(5), assertion.Retracts, now-10), 0},
		{"a restored claim", querytest.Supersede(vote(5), assertion.Restores, now-5), 0},
		{"a co-signature", &cosigned, 0},
		{"a period that has ended", querytest.Rent("loft", 500, "archive", now-60, withMetadata(`{"valid_until":"2001"}`)), 0},
		{"a copy", querytest.Rent("loft", 800, "portal", now-30, func(a *assertion.Assertion) { a.DerivedFrom = []assertion.Hash{vote(1).ContentHash()} }), 0},
		{"a half-life", &assertion.Schema{Name: "rent", Values: assertion.ValuesOne, Decay: "30d"}, 0},
		{"a decision", &assertion.Settlement{Subject: "loft", Predicate: "rent", Value: new(assertion.Number(800)), Reason: "the contract"}, 0},
		{"a claim after it", vote(402), 0},
		{"a claim elsewhere", querytest.Rent("attic", 700, "advert", now-40), 0},
		{"an alias", &assertion.Alias{Name: "attic", Canonical: "loft"}, 2}, // one for each name
		{"a retracted source", &assertion.SourceStatus{Source: vote(7).SourceHash, Retracted: true, Reason: "made up"}, 2},
		{"an edition", edition(vote(4)), 2},
		{"a first edition elsewhere", querytest.Edition("gazette", now-9), 0},
		{"its next one", querytest.Edition("gazette", now-8), 0},
		{"the next edition of a tenant", querytest.Edition("tenant 4", now-4), 2},
		{"a successor", succession, 2},
		{"its correction", byHeir, 0},
		{"its revocation", &assertion.Admitted{Entry: revocation, Admission: assertion.Admission{Authority: "root"}}, 2},
		{"a fact that changes", &assertion.Schema{Name: "rent", Values: assertion.ValuesOne, Changes: true}, 0},
		{"an erasure", &assertion.Erasure{ID: "e", Reason: "r", Claims: []assertion.Hash{vote(4).ContentHash()}}, 2},
	} {
		err := f.Engine.With(t.Context(), f.Options, func(before query.Reader) error {
			f.Write(step.entry)
			err := f.Engine.With(t.Context(), f.Options, func(after query.Reader) error {
				check(step.what, after, step.scans)
				return nil
			})
			if step.entry.Kind() == assertion.KindImportStep { // an earlier view cannot look up the source of that
				step.scans = 1
			}
			check("a view from before "+step.what, before, -min(step.scans, 1))
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestASmallQuestionDoesNotWaitBehindLargeScans(t *testing.T) {
	f := querytest.New(t)
	for n := range 300 {
		f.Write(vote(n))
	}
	const slots = 4
	var scanning atomic.Int32
	full, release := make(chan struct{}), make(chan struct{})
	watchScans(f, func() {
		if scanning.Add(1) == slots {
			close(full)
		}
		<-release
	})
	var readers sync.WaitGroup
	defer readers.Wait()
	defer close(release)
	for range 2 * slots {
		readers.Go(func() {
			if _, err := query.Run(t.Context(), f.Engine, f.Options, query.Reader.Query, query.Request{Ask: querytest.Ask("loft", "rent"), Lens: f.Lens("votes"), Limit: 1}); err != nil {
				t.Error(err)
			}
		})
	}
	<-full
	small := querytest.Run(f, query.Reader.Query, query.Request{Ask: querytest.Ask("Ozempic", "dose"), Lens: f.Lens("authority"), Limit: 1})
	if small.Resolution.Winner.Object != f.Label.Object {
		t.Errorf("the answer is %v", small.Resolution.Winner.Object)
	}
}

// BenchmarkLargeQuestion answers a question with 20,000 claims that has gained one since the last answer.
func BenchmarkLargeQuestion(b *testing.B) {
	const claims = 20_000
	period := func(n int) *assertion.Assertion {
		return vote(n, withMetadata(fmt.Sprintf(`{"valid_from":"%d","valid_until":"%d"}`, 2000+n%20, 2020+n%20)))
	}
	plain := func(n int) *assertion.Assertion { return vote(n) }
	reading := func(n int) *assertion.Assertion {
		return querytest.Rent("loft", float64(n), fmt.Sprint("meter ", n%3), now-1_000_000+uint64(n))
	}
	var editions []assertion.Entry
	for n := range claims {
		editions = append(editions, edition(vote(n)))
	}
	changes := []assertion.Entry{&assertion.Schema{Name: "rent", Values: assertion.ValuesOne, Changes: true}}
	for _, c := range []struct {
		name  string
		claim func(int) *assertion.Assertion
		more  []assertion.Entry
	}{
		{"plain", plain, nil},
		{"denial", plain, []assertion.Entry{querytest.Rent("loft", 700, "doubter", now-50, withMetadata(`{"denies":true}`))}},
		{"alias", plain, []assertion.Entry{querytest.Rent("attic", 700, "advert", now-40), &assertion.Alias{Name: "attic", Canonical: "loft"}}},
		{"half-life", plain, []assertion.Entry{&assertion.Schema{Name: "rent", Values: assertion.ValuesOne, Decay: "30d"}}},
		{"periods", period, nil},
		{"list", plain, []assertion.Entry{querytest.Rent("loft", 1, "rooms", now-50, withMetadata(`{"stemedb:list":"1"}`)), querytest.Rent("loft", 2, "rooms", now-50, withMetadata(`{"stemedb:list":"1"}`))}},
		{"copy", plain, []assertion.Entry{querytest.Rent("loft", 800, "portal", now-30, func(a *assertion.Assertion) { a.DerivedFrom = []assertion.Hash{vote(1).ContentHash()} })}},
		{"decision", plain, []assertion.Entry{&assertion.Settlement{Subject: "loft", Predicate: "rent", Value: new(assertion.Number(800)), Reason: "r"}}},
		{"editions", plain, editions},
		{"changes", plain, changes},
		{"readings", reading, changes},
	} {
		b.Run(c.name, func(b *testing.B) {
			log, written := indextest.New(b, now), 0
			write := func(entries ...assertion.Entry) {
				if _, err := log.Write(b.Context(), cluster.Caller{}, entries...); err != nil {
					b.Fatal(err)
				}
			}
			var all []assertion.Entry
			for ; written < claims; written++ {
				all = append(all, c.claim(written))
			}
			write(all...)
			write(c.more...)
			engine := query.New(func(ctx context.Context, c cluster.Consistency) (query.View, error) { return log.Read(ctx, c) }, nil, nil)
			for _, name := range []string{"skeptic", "authority"} {
				l, _ := lens.Parse(name)
				answer := func() {
					if _, err := query.Run(b.Context(), engine, query.Options{At: now}, query.Reader.Answer, query.AnswerRequest{Ask: querytest.Ask("loft", "rent"), Lens: l}); err != nil {
						b.Fatal(err)
					}
				}
				b.Run(name, func(b *testing.B) {
					answer()
					for b.Loop() {
						b.StopTimer()
						write(c.claim(written))
						written++
						b.StartTimer()
						answer()
					}
				})
			}
		})
	}
}
