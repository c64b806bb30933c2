package ingest_test

import (
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// sets is says as a writer signs it.
func sets(agent, subject, colour string, edits ...func(*assertion.Assertion)) *assertion.Assertion {
	return says(agent, subject, colour, append(edits, func(a *assertion.Assertion) {
		if err := assertion.MarkComplete(rand.Text(), a); err != nil {
			panic(err)
		}
	})...)
}

func (f *fixture) setIf(since uint64, claims ...*assertion.Assertion) (*v1.BatchResponse, error) {
	return f.AssertBatch(f.t.Context(), ingest.Request{UnchangedSince: &since}, lines(f.t, claims...))
}

func (f *fixture) has(claim *assertion.Assertion) bool {
	v, err := f.DB.View()
	f.must(err)
	defer v.Close()
	_, err = v.Get(claim.ContentHash())
	return err == nil
}

// meanwhile stores entries between the node's check and the next write.
func (f *fixture) meanwhile(entries ...assertion.Entry) {
	f.answer = func() (cluster.WriteResult, error) {
		f.answer = nil
		return f.holds(entries...).Log.Write(f.t.Context(), cluster.Caller{}, f.sent[len(f.sent)-1].Entry)
	}
}

func TestAConflictNamesItsQuestionsAndStoresNothing(t *testing.T) {
	for _, late := range []bool{false, true} {
		f := newFixture(t).holds(sets("ann", "sky", "blue"))
		since, rivals := f.Entries, []assertion.Entry{sets("ann", "sky", "grey"), sets("ann", "sea", "grey")}
		if late {
			f.meanwhile(rivals...)
		} else {
			f.holds(rivals...)
		}

		grass := sets("ann", "grass", "green")
		_, err := f.setIf(since, sets("ann", "sea", "red"), grass, sets("ann", "sky", "red"), sets("ann", "sea", "pink"))
		want := []assertion.Question{{Subject: "sea", Predicate: "colour"}, {Subject: "sky", Predicate: "colour"}}
		if refusal(err) != v1.CodeChangedSince+" unchanged_since" || !slices.Equal(fault.Of(err).Questions, want) || f.has(grass) {
			t.Errorf("late %t: got %v", late, err)
		}
	}
}

func TestADoubtOfTheLogIsSettledByTheNode(t *testing.T) {
	f, blue := newFixture(t), sets("ann", "sky", "blue")
	f.meanwhile(&assertion.Alias{Name: "heaven", Canonical: "sky"})
	answer, err := f.setIf(0, blue)
	f.must(err)
	if answer.Results[0].Status != v1.StatusCreated || answer.Index != f.Entries || len(f.sent) != 2 || !f.has(blue) {
		t.Errorf("got %+v after %d proposals", answer, len(f.sent))
	}
}

// The index of a retry must be that of the commit, or the next conditional write would overlook the later writes.
func TestARetrySucceedsAfterLaterWritesWithItsFirstIndex(t *testing.T) {
	for _, late := range []bool{false, true} {
		f, blue := newFixture(t), sets("ann", "sky", "blue")
		grey := sets("ann", "sky", "grey", func(a *assertion.Assertion) { a.Timestamp++ })
		if late {
			f.meanwhile(blue)
		} else {
			_, err := f.setIf(0, blue)
			f.must(err)
			f.holds(grey)
		}

		answer, err := f.setIf(0, blue)
		f.must(err)
		if r := answer.Results[0]; r.Status != v1.StatusExists || !*r.Counts || r.WhyNot != nil || answer.Index != 1 || len(f.sent) != 1 {
			t.Errorf("late %t: got %+v at %d, after %d proposals", late, r, answer.Index, len(f.sent))
		}
		if _, err := f.setIf(0, sets("ann", "sky", "blue")); refusal(err) != v1.CodeChangedSince+" unchanged_since" {
			t.Errorf("late %t: the same value with another id: %v", late, err)
		}
	}
}

func TestAPlainClaimOfAnotherSignerStopsNoConditionalWrite(t *testing.T) {
	bobs := says("bob", "sky", "grey", func(a *assertion.Assertion) { a.SourceHash = assertion.Hash(claimtest.Agent("ann")) })
	f, blue := newFixture(t).holds(bobs), sets("ann", "sky", "blue")
	answer, err := f.setIf(0, blue)
	f.must(err)
	if why := answer.Results[0].WhyNot; !f.has(blue) || why == nil || why.Reason != v1.ReasonOtherSigner {
		t.Errorf("got %+v", answer.Results[0])
	}
}

func TestOneLineStopsAConditionalWrite(t *testing.T) {
	forged := sets("ann", "sky", "blue")
	forged.Confidence = 1
	stored, erased, good := sets("ann", "moon", "white"), sets("ann", "sun", "white"), sets("bob", "grass", "green")
	ahead := sets("ann", "sea", "grey", func(a *assertion.Assertion) { a.Timestamp = now + 60 })
	revocation := &assertion.Revocation{Timestamp: now}
	revocation.Sign(claimtest.Key("eve"))

	for name, c := range map[string]struct {
		claim  *assertion.Assertion
		code   string
		reason v1.WhyNotReason
	}{
		"a wrong signature": {claim: forged, code: assertion.CodeSignatureInvalid},
		"no event id":       {claim: says("ann", "sky", "blue"), code: assertion.CodeInvalidField},
		"a used event id":   {claim: stored, code: assertion.CodeInvalidField},
		"the same claim":    {claim: good, code: assertion.CodeInvalidField},
		"a transition":      {claim: sets("ann", "moon", "white", func(a *assertion.Assertion) { a.ParentHash = new(stored.ContentHash()) }), code: assertion.CodeInvalidField},
		"an erased claim":   {claim: erased, code: v1.CodeErased},
		"a revoked key":     {claim: sets("eve", "sky", "blue"), code: v1.CodeSigningKeyRevoked},
		"spam":              {sets("ann", "sky", "spam"), v1.CodeWouldNotCount, v1.ReasonQuarantined},
		"a slower clock":    {sets("ann", "sea", "green"), v1.CodeWouldNotCount, v1.ReasonSlowerClock},
		"a hidden stage":    {sets("ann", "sky", "blue", func(a *assertion.Assertion) { a.Lifecycle = assertion.Rejected }), v1.CodeWouldNotCount, v1.ReasonHidden},
	} {
		f, _ := inspected(t)
		f.holds(stored, ahead, revocation, &assertion.Erasure{ID: "1", Reason: "r", Claims: []assertion.Hash{erased.ContentHash()}})
		_, err := f.setIf(f.Entries, good, c.claim)
		if err == nil || f.has(good) {
			t.Errorf("%s: it is stored", name)
			continue
		}

		got := fault.Of(err)
		if got.Code != c.code || c.reason != "" && (len(got.Lines) != 1 || got.Lines[0].Line != 2 || got.Lines[0].WhyNot.Reason != c.reason) {
			t.Errorf("%s: got %+v", name, got)
		}
		if c.reason == v1.ReasonSlowerClock && got.Lines[0].WhyNot.WinsAt != ahead.Timestamp {
			t.Errorf("it wins at %d", got.Lines[0].WhyNot.WinsAt)
		}
	}
}

func TestAConditionalWriteNeedsAnIndexOfThisLogAndNoStage(t *testing.T) {
	f := newFixture(t)
	if _, err := f.setIf(f.Entries+1, sets("ann", "sky", "blue")); refusal(err) != v1.CodeHistoryMismatch+" unchanged_since" {
		t.Errorf("beyond the log: %v", err)
	}

	staged := ingest.Request{UnchangedSince: new(uint64), Staged: true, Import: assertion.NewStageID().String()}
	if _, err := f.AssertBatch(t.Context(), staged, lines(t, sets("ann", "sky", "blue"))); refusal(err) != v1.CodeInvalidParameter+" unchanged_since" {
		t.Errorf("staged: %v", err)
	}
}

func TestAConditionalWriteHasTheSizeOfOneLogEntry(t *testing.T) {
	var many []*assertion.Assertion
	for i := range v1.MaxConditionalClaims + 1 {
		many = append(many, sets("ann", fmt.Sprint("star", i), "white"))
	}
	filling := func(total int) (claims []*assertion.Assertion) {
		const count = 8
		record, err := sets("ann", "star0", strings.Repeat("x", 1000)).MarshalBinary()
		if err != nil {
			t.Fatal(err)
		}
		for i := range count {
			size := (total + i) / count
			claims = append(claims, sets("ann", fmt.Sprint("star", i), strings.Repeat("x", size-len(record)+1000)))
		}
		return claims
	}

	for _, c := range []struct {
		claims []*assertion.Assertion
		want   string
	}{
		{many[1:], ""}, {many, v1.CodeBatchTooLong + " "},
		{filling(v1.MaxConditionalBytes), ""}, {filling(v1.MaxConditionalBytes + 1), v1.CodeBatchTooLong + " "},
	} {
		f := newFixture(t)
		_, err := f.setIf(0, c.claims...)
		if refusal(err) != c.want || f.has(c.claims[0]) != (err == nil) || err == nil && len(f.sent) != 1 {
			t.Errorf("%d claims: got %v in %d entries, want %q", len(c.claims), err, len(f.sent), c.want)
		}
	}
}

func TestAConditionalWriteIsChargedAsAWhole(t *testing.T) {
	f, blue := newFixture(t), sets("ann", "sky", "blue")
	request, spent := withQuota(t, 1000)
	request.UnchangedSince = new(uint64)
	_, err := f.AssertBatch(t.Context(), request, lines(t, sets("ann", "sea", "green")))
	f.must(err)
	one := spent()

	request, spent = withQuota(t, one)
	request.UnchangedSince = new(uint64)
	_, err = f.AssertBatch(t.Context(), request, lines(t, blue, sets("ann", "sun", "white")))
	if err == nil || f.has(blue) || spent() != limits.QueryCost(1) {
		t.Errorf("with a quota of %d for one of two claims: %v, and %d are spent", one, err, spent())
	}
}

func TestARefusedConditionalWriteCostsARead(t *testing.T) {
	f := newFixture(t).holds(sets("ann", "sky", "grey", func(a *assertion.Assertion) { a.Timestamp++ }))
	for since, code := range map[uint64]string{0: v1.CodeChangedSince, f.Entries: v1.CodeWouldNotCount} {
		request, spent := withQuota(t, 2*limits.QueryCost(1))
		request.UnchangedSince = &since
		for try, want := range []string{code, code, v1.CodeQuotaExceeded} {
			_, err := f.AssertBatch(t.Context(), request, lines(t, sets("ann", "sky", "blue")))
			if err == nil || fault.Of(err).Code != want || spent() != uint64(min(try+1, 2))*limits.QueryCost(1) {
				t.Errorf("try %d: got %v with %d spent, want %s", try, err, spent(), want)
			}
		}
	}
}

func TestNoQuotaRefusesTheRetryOfAStoredWrite(t *testing.T) {
	f, blue := newFixture(t), sets("ann", "sky", "blue")
	first, err := f.setIf(0, blue)
	f.must(err)
	f.holds(sets("ann", "sky", "grey", func(a *assertion.Assertion) { a.Timestamp++ }))

	for _, units := range []uint64{1, limits.QueryCost(1), 1000} {
		request, spent := withQuota(t, units)
		request.UnchangedSince = new(uint64)
		answer, err := f.AssertBatch(t.Context(), request, lines(t, blue))
		f.must(err)
		if r := answer.Results[0]; r.Status != v1.StatusExists || !*r.Counts || answer.Index != first.Index || (spent() == 0) != (units == 1) {
			t.Errorf("with %d units: got %+v at %d, and %d are spent", units, r, answer.Index, spent())
		}
	}
}

// readBefore returns agents whose claims the check reads before those of another, because their keys sort first.
func readBefore(agent string, count int) (names []string) {
	last := claimtest.Agent(agent)
	for i := 0; len(names) < count; i++ {
		name := fmt.Sprint("other", i)
		if id := claimtest.Agent(name); slices.Compare(id[:], last[:]) < 0 {
			names = append(names, name)
		}
	}
	return names
}

func TestNoNumberOfOtherSignersDecidesAConditionalWrite(t *testing.T) {
	ahead := func(a *assertion.Assertion) { a.Timestamp++ }
	annsSource := func(a *assertion.Assertion) { a.SourceHash = assertion.Hash(claimtest.Agent("ann")) }
	for name, c := range map[string]struct {
		signers, values int
		colour          string
	}{
		"more keys than are read":   {105, 1, "blue"},
		"more claims than are read": {20, 200, "grey"},
	} {
		f := newFixture(t).holds(sets("ann", "sky", "white"))
		for _, signer := range readBefore("ann", c.signers) {
			var list []*assertion.Assertion
			for value := range c.values {
				list = append(list, says("ann", "sky", c.colour+strings.Repeat("!", value), annsSource, ahead))
			}
			f.must(assertion.MarkComplete(rand.Text(), list...))

			var entries []assertion.Entry
			for _, claim := range list {
				claim.Signatures = nil
				claim.Sign(claimtest.Key(signer), claim.Timestamp)
				entries = append(entries, claim)
			}
			f.holds(entries...)
		}

		if _, err := f.setIf(f.Entries, sets("ann", "sky", "blue", ahead)); err != nil {
			t.Errorf("%s: %v", name, err)
		}

		_, err := f.setIf(f.Entries, sets("ann", "sky", "red"))
		if err == nil || len(fault.Of(err).Lines) != 1 || fault.Of(err).Lines[0].WhyNot.Reason != v1.ReasonSlowerClock {
			t.Errorf("%s: behind the signer's own value: %v", name, err)
		}
	}
}

func TestADatedRowIsNotToldToCheckItsClock(t *testing.T) {
	f := newFixture(t).holds(sets("ann", "sky", "grey"))
	_, err := f.setIf(f.Entries, sets("ann", "sky", "blue", func(a *assertion.Assertion) { a.Timestamp -= 86400 }))
	if err == nil || strings.Contains(fault.Of(err).Fix, "clock") || !strings.Contains(fault.Of(err).Fix, "later date") {
		t.Errorf("got %v", err)
	}
}
