package oldclaims

import (
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// updateAll gives each of some tanks a number of changing values. edit gets the number of the update.
func updateAll(f *querytest.Fixture, tanks, updates int, edit func(int, *assertion.Assertion)) {
	var claims []assertion.Entry
	for i := range updates {
		for tank := range tanks {
			claims = append(claims, expirytest.Update(fmt.Sprint("tank/", tank), float64(i), f.Store.Clock-uint64(updates-i), func(a *assertion.Assertion) { edit(i, a) }))
		}
	}
	f.Write(claims...)
}

func TestASampleNamesWhatKeepsExpiryFromWorking(t *testing.T) {
	plain := func(int, *assertion.Assertion) {}
	adding := func(_ int, a *assertion.Assertion) { a.SourceMetadata = nil }
	unsure := func(i int, a *assertion.Assertion) { a.Confidence = 1 / float64(1+i%2) }
	once := func(edit func(*assertion.Assertion)) func(int, *assertion.Assertion) {
		return func(i int, a *assertion.Assertion) {
			if i == 0 {
				edit(a)
			}
		}
	}
	load := func(f *querytest.Fixture) {
		step := &assertion.ImportStep{Source: expirytest.Update("", 0, 0).SourceHash, Action: assertion.ImportAdded, Timestamp: f.Store.Clock}
		step.Sign(claimtest.Key("writer"))
		f.Write(step)
	}

	for name, c := range map[string]struct {
		write func(f *querytest.Fixture)
		want  string
	}{
		"updates":       {func(f *querytest.Fixture) { updateAll(f, 1, 200, plain) }, "200: []"},
		"a few updates": {func(f *querytest.Fixture) { updateAll(f, 20, 10, plain) }, "200: []"},
		"new questions": {func(f *querytest.Fixture) { updateAll(f, 200, 1, adding) }, "200: []"},
		"an import, and then updates": {func(f *querytest.Fixture) {
			updateAll(f, 1, 100, adding)
			load(f)
			f.Store.Clock += 2000
			updateAll(f, 1, 1000, plain)
		}, "1000: [imported 1]"},
		"updates, and then an import": {func(f *querytest.Fixture) { updateAll(f, 1, 200, plain); load(f) }, "200: [imported 200]"},
		"plain asserts":               {func(f *querytest.Fixture) { updateAll(f, 1, 200, adding) }, "200: [current 199]"},
		"plain asserts on many tanks": {func(f *querytest.Fixture) { updateAll(f, 1000, 2, adding) }, "1000: [current 1000]"},
		"a varying confidence":        {func(f *querytest.Fixture) { updateAll(f, 1, 1100, unsure) }, "1000: [varying 1000]"},
		"subjects outside the setting": {func(f *querytest.Fixture) {
			updateAll(f, 1, 200, func(_ int, a *assertion.Assertion) { a.Subject = "vat" })
		}, "0: []"},
		"a denial long ago": {func(f *querytest.Fixture) {
			updateAll(f, 1, 1100, once(func(a *assertion.Assertion) { a.SourceMetadata = []byte(`{"denies":true}`) }))
		}, "1000: [denied 986]"},
		"a copy long ago": {func(f *querytest.Fixture) {
			updateAll(f, 1, 1100, once(func(a *assertion.Assertion) { a.DerivedFrom = []assertion.Hash{{1}} }))
		}, "1000: [copied 986]"},
	} {
		f := querytest.Empty(t)
		c.write(f)
		expirytest.Set(t, f.Store, 10, "tank/")
		f.Store.Clock += 20
		expirytest.Sweep(t, f.Store)

		response := querytest.Run(f, Report, Request{Sample: true})
		var held []string
		for _, some := range response.Sample.Held {
			held = append(held, fmt.Sprint(some.Reason, " ", some.Claims))
		}
		if got := fmt.Sprint(response.Sample.Passed, ": ", held); got != c.want || response.Old != nil {
			t.Errorf("with %s the sample is %s, want %s", name, got, c.want)
		}
	}
}
