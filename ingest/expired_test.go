package ingest_test

import (
	"encoding/json"
	"errors"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
)

func dayOf(n int) uint64 { return now - uint64(100-n)*86400 }

// stuckMeter has read 7 on the days 0 to 9, and 999 up to day 19. Of that, the days 0, 9, 10 and 19 are left, and the last
// two are retracted.
func stuckMeter(t *testing.T) (f *fixture, readings []*assertion.Assertion) {
	f = newFixture(t)
	for day := range 20 {
		reading := expirytest.Update("tank", []float64{7, 999}[day/10], dayOf(day))
		readings = append(readings, reading)
		f.holds(reading)
	}

	expirytest.Set(t, f.Log, 10)
	f.Clock += 20
	if state := expirytest.Sweep(t, f.Log); state.Expired != 16 {
		t.Fatalf("%d claims have expired", state.Expired)
	}
	return f.holds(retracts("writer", readings[10]), retracts("writer", readings[19])), readings
}

func (f *fixture) hasClaim(a *assertion.Assertion) bool {
	v, err := f.View()
	f.must(err)
	defer v.Close()

	_, err = v.Get(a.ContentHash())
	if !errors.Is(err, cluster.ErrNotFound) {
		f.must(err)
	}
	return err == nil
}

func (f *fixture) batchOf(request ingest.Request, claims ...*assertion.Assertion) (*v1.BatchResponse, error) {
	var lines []ingest.Line
	for i, claim := range claims {
		text, err := json.Marshal(claim)
		f.must(err)
		lines = append(lines, ingest.Line{Number: i + 1, Text: text})
	}
	return f.AssertBatch(f.t.Context(), request, lines)
}

func isExpired(status v1.Status, counts *bool, why *v1.WhyNot) bool {
	return status == v1.StatusExists && counts != nil && !*counts && why != nil && why.Reason == v1.ReasonExpired
}

func TestAJobThatRunsAgainDoesNotBringBackARetractedValue(t *testing.T) {
	id := assertion.Hash{1}.String()
	for name, request := range map[string]ingest.Request{
		"a batch": {}, "without hints": {NoHints: true}, "an import": {Import: id}, "a stage": {Import: id, Staged: true}, "a team": with(assertion.RoleWrite, "tan"),
	} {
		f, readings := stuckMeter(t)
		response, err := f.batchOf(request, readings...)
		f.must(err)

		for day, r := range response.Results {
			leftOut := day > 10 && day < 19
			if isExpired(r.Status, r.Counts, r.WhyNot) != leftOut || r.Status == v1.StatusRefused || *r.Hash != readings[day].ContentHash() {
				t.Errorf("%s, day %d: %+v, %+v", name, day, r, r.WhyNot)
			}
			if !request.Staged && f.hasClaim(readings[day]) == leftOut {
				t.Errorf("%s, day %d: stored is %t", name, day, leftOut)
			}
		}
	}
}

func TestWhichLateClaimsAreLeftOut(t *testing.T) {
	late := func(edit func(*assertion.Assertion)) *assertion.Assertion {
		return expirytest.Update("tank", 999, dayOf(15), edit)
	}
	signedBy := func(signer string) *assertion.Assertion {
		a := late(func(*assertion.Assertion) {})
		a.Signatures = nil
		a.Sign(claimtest.Key(signer), a.Timestamp)
		return a
	}
	succession := &assertion.Succession{Timestamp: now}
	succession.Sign(claimtest.Key("writer"), claimtest.Key("heir"))

	for name, c := range map[string]struct {
		claim   *assertion.Assertion
		leftOut bool
	}{
		"an expired one":               {signedBy("writer"), true},
		"one by the signer's new key":  {signedBy("heir"), true},
		"another value":                {expirytest.Update("tank", 5, dayOf(15)), true},
		"one that is not complete":     {late(func(a *assertion.Assertion) { a.SourceMetadata = nil }), true},
		"one just before the horizon":  {expirytest.Update("tank", 5, dayOf(19)-1), true},
		"one at the horizon":           {expirytest.Update("tank", 5, dayOf(19)), false},
		"one that is replaced anyway":  {expirytest.Update("tank", 5, dayOf(5)), false},
		"another signer":               {signedBy("other"), false},
		"another source":               {late(func(a *assertion.Assertion) { a.SourceHash[0]++ }), false},
		"a question that is not thin":  {late(func(a *assertion.Assertion) { a.Subject = "vat" }), false},
		"one that could never expire":  {late(func(a *assertion.Assertion) { a.SourceMetadata = []byte(`{"valid_until":"2000"}`) }), false},
		"a denial of what was dropped": {late(func(a *assertion.Assertion) { a.SourceMetadata = []byte(`{"denies":true}`) }), false},
	} {
		f, _ := stuckMeter(t)
		f.holds(succession, new(assertion.Expiry)) // what has expired matters even once expiry is off

		body, err := json.Marshal(c.claim)
		f.must(err)
		r, err := f.Assert(t.Context(), ingest.Request{NoHints: true}, body) // as from an export, which may have any signer
		f.must(err)
		if isExpired(r.Status, r.Counts, r.WhyNot) != c.leftOut || f.hasClaim(c.claim) == c.leftOut || r.Index != f.Entries || r.Hash != c.claim.ContentHash() {
			t.Errorf("%s: %+v, %+v", name, r, r.WhyNot)
		}
	}
}

func TestAnOlderBackupDoesNotBringBackARetractedValue(t *testing.T) {
	f, readings := stuckMeter(t)
	var records [][]byte
	for _, reading := range readings {
		record, err := assertion.AppendEntry(nil, reading)
		f.must(err)
		records = append(records, record)
	}

	r, err := f.Restore(t.Context(), ingest.Request{}, records)
	f.must(err)
	if r.Added != 8 || r.Existing != 12 || len(r.Refused) > 0 || f.hasClaim(readings[15]) {
		t.Errorf("the restore says %+v", r)
	}
}

func TestABackupMayRetractTheClaimsThatAreLeftOut(t *testing.T) {
	thinned, readings := stuckMeter(t)
	var records [][]byte
	for _, e := range []assertion.Entry{readings[15], retracts("writer", readings[15])} {
		record, err := assertion.AppendEntry(nil, e)
		thinned.must(err)
		records = append(records, record)
	}

	r, err := thinned.Restore(t.Context(), ingest.Request{}, records)
	thinned.must(err)
	if r.Existing != 2 || len(r.Refused) > 0 {
		t.Errorf("the restore says %+v", r)
	}

	r, err = newFixture(t).Restore(t.Context(), ingest.Request{}, records[1:])
	thinned.must(err)
	if len(r.Refused) != 1 {
		t.Errorf("without expiry, the restore of a retraction alone says %+v", r)
	}
}

func TestAConditionalWriteIntoARetractedPastIsRefused(t *testing.T) {
	f, _ := stuckMeter(t)
	claim := expirytest.Update("tank", 999, dayOf(15), func(a *assertion.Assertion) { f.must(a.MarkEvent("e")) })

	_, err := f.batchOf(ingest.Request{UnchangedSince: new(f.Entries)}, claim)
	if err == nil || fault.Of(err).Code != v1.CodeWouldNotCount || fault.Of(err).Lines[0].WhyNot.Reason != v1.ReasonExpired {
		t.Errorf("the write ends with %v", err)
	}
}

func TestACorrectionAndAnEditionSayWhatHoldsWhateverTheirDates(t *testing.T) {
	f, readings := stuckMeter(t)
	row := expirytest.Update("tank", 5, dayOf(15), func(a *assertion.Assertion) { a.SourceMetadata = nil })
	staged, err := f.batchOf(ingest.Request{Import: assertion.Hash{1}.String(), Staged: true}, row)
	f.must(err)
	if r := staged.Results[0]; r.Status != v1.StatusCreated {
		t.Errorf("the row of an edition: %+v", r)
	}

	corrected := expirytest.Update("tank", 6, dayOf(9))
	replaces := &assertion.Supersession{Superseded: readings[9].ContentHash(), Type: assertion.Replaces, By: new(corrected.ContentHash()), Reason: "typo", Timestamp: now}
	replaces.Sign(claimtest.Key("writer"))
	body, err := json.Marshal(struct {
		*assertion.Assertion
		Supersessions []*assertion.Supersession `json:"supersessions"`
	}{corrected, []*assertion.Supersession{replaces}})
	f.must(err)

	r, err := f.Assert(t.Context(), ingest.Request{}, body)
	f.must(err)
	if r.Status != v1.StatusCreated || r.WhyNot != nil {
		t.Errorf("the correction: %+v, %+v", r, r.WhyNot)
	}
}

func TestARevokedKeyIsStillRefusedInAnExpiredPast(t *testing.T) {
	f, readings := stuckMeter(t)
	revocation := &assertion.Revocation{AgentID: claimtest.Agent("writer"), Timestamp: now}
	revocation.Sign(claimtest.Key("writer"))

	r, err := f.holds(revocation).batchOf(ingest.Request{}, readings[15])
	f.must(err)
	if r.Results[0].Status != v1.StatusRefused {
		t.Errorf("the result is %+v", r.Results[0])
	}
}
