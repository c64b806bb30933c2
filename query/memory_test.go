package query_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/heavyread"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/query/records"
	"github.com/stemedb/stemedb/query/table"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// The smallest node allows heavy reads 32 MiB. The history of the page has 20 MB, which a receipt holds twice.
func TestReadsOfLongValuesAreLimitedByTheirBytes(t *testing.T) {
	f, pool := querytest.Empty(t), heavyread.NewPool(8, 0)
	var versions []assertion.Entry
	for n := range uint64(400) {
		versions = append(versions, querytest.Rent("page", 0, "crawler", querytest.Now-1000+n, func(a *assertion.Assertion) {
			a.Object = assertion.Text(fmt.Sprint("v", n, strings.Repeat("x", 50_000)))
		}))
	}
	f.Write(append(versions, querytest.Rent("loft", 900, "owner", querytest.Now-10))...)

	answer := func(subject string, receipt bool, wantCode string) *heavyread.Read {
		t.Helper()
		f.Options.Throttle = &heavyread.Read{Pool: pool, From: heavyread.Name("reader")}
		t.Cleanup(f.Options.Throttle.End)
		ask := querytest.Ask(subject, "rent")
		ask.Explain = true
		ask.Receipt = receipt

		_, err := querytest.Try(f, query.Reader.Answer, query.AnswerRequest{Ask: ask, Lens: f.Lens("consensus")})
		if (err == nil) != (wantCode == "") || err != nil && fault.Of(err).Code != wantCode {
			t.Fatalf("got %v, want the code %q", err, wantCode)
		}
		return f.Options.Throttle
	}

	first := answer("page", false, "")
	answer("page", false, v1.CodeOverloaded)
	if !answer("loft", false, "").Light() {
		t.Error("a small question has become a heavy read")
	}

	first.End()
	answer("page", true, v1.CodeInvalidParameter)
}

// crowdedRead returns a heavy read on a node whose memory another read has taken, so it can hold less than 2 MiB.
func crowdedRead(t *testing.T) *heavyread.Read {
	t.Helper()
	pool := heavyread.NewPool(8, 0)
	other := &heavyread.Read{Pool: pool, From: heavyread.Name("other")}
	t.Cleanup(other.End)
	if err := other.Meter(t.Context()).Add(32 << 20); err != nil {
		t.Fatal(err)
	}

	read := &heavyread.Read{Pool: pool, From: heavyread.Name("reader"), Weight: heavyread.Heavy}
	t.Cleanup(read.End)
	return read
}

func TestAReadIsNotRefusedForClaimsThatItNoLongerHolds(t *testing.T) {
	f := querytest.Empty(t)
	for n := range 60 {
		claim := querytest.Says(fmt.Sprint("team/", n), fmt.Sprint("page", n), strings.Repeat("x", 50_000), "crawler")
		f.Write(claim, querytest.Importing(claim))
	}
	then := f.Store.Clock
	f.Store.Clock += 100
	f.Write(querytest.Rent("loft", 900, "owner", querytest.Now))

	tableOf := func(prefix string) func(query.Reader) error {
		return func(r query.Reader) error {
			var request table.TableRequest
			request.Filter = query.Under(prefix, "")
			request.Lens = query.ParsedDefaultLens
			rows, err := new(table.Maker).Table(r, request)
			if err != nil {
				return err
			}
			return rows.Write(r.Ctx, func(v1.TableLine) error { return nil })
		}
	}
	for name, c := range map[string]struct {
		scope   string
		knownAt *uint64
		read    func(query.Reader) error
	}{
		"a table":             {read: tableOf("team/")},
		"a table of the past": {knownAt: &then, read: tableOf("")},
		"a team's imports": {scope: "team/", read: func(r query.Reader) error {
			_, err := r.Imports(query.ImportsRequest{Limit: 100})
			return err
		}},
		"the predicates": {read: func(r query.Reader) error {
			_, err := records.Predicates(r, records.PredicatesRequest{Limit: 100})
			return err
		}},
	} {
		options := query.Options{At: querytest.Now, Scope: c.scope, Throttle: crowdedRead(t)}
		options.Consistency.KnownAt = c.knownAt
		if err := f.Engine.With(t.Context(), options, c.read); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestALargeQuestionDoesNotFailTheDisputesOfAnotherTeam(t *testing.T) {
	f := querytest.Empty(t)
	for n := range 60 {
		f.Write(querytest.Says("other/site", "page", strings.Repeat("x", 50_000), fmt.Sprint("crawler", n)))
	}
	f.Write(querytest.Says("other/site", "page", "gone", "owner"))
	f.Write(querytest.Rent("team/loft", 900, "owner", querytest.Now), querytest.Rent("team/loft", 700, "tenant", querytest.Now))

	tracker := disputes.NewTracker(f.Engine)
	defer tracker.StopCounting()
	f.Options.Scope = "team/"
	f.Options.Throttle = crowdedRead(t)
	got := querytest.Run(f, tracker.Conflicts, disputes.ConflictsRequest{Filter: query.Under("team/", ""), Limit: 10})
	if got.Total != 1 {
		t.Errorf("got %s", querytest.AsJSON(got))
	}
}
