package disputes_test

import (
	"encoding/json"
	"maps"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/table"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// readingView notes the subjects whose claims are read.
type readingView struct {
	query.View
	read map[string]bool
}

func (v readingView) Claims(f assertion.Filter, most, scan int) ([]*assertion.Claim, int, bool, error) {
	v.read[f.Subject] = true
	return v.View.Claims(f, most, scan)
}

func TestASingleClaimIsCountedWithoutBeingRead(t *testing.T) {
	f := tracking(querytest.Empty(t))
	offer := func(subject, predicate string, value assertion.ObjectValue, source, metadata string) *assertion.Assertion {
		a := querytest.Offer(subject, predicate, value, source, "")
		if metadata != "" {
			a.SourceMetadata = json.RawMessage(metadata)
		}
		return a
	}
	doubtful := offer("doubtful", "rent", assertion.Number(1), "plan", "")
	doubtful.Confidence = 0
	f.Write(
		&assertion.Schema{Name: "floor", Changes: true}, &assertion.Schema{Name: "size", Aliases: []string{"area"}},
		&assertion.Alias{Name: "other name", Canonical: "named"}, &assertion.Alias{Name: "twin", Canonical: "twins"},
		doubtful, offer("plain", "rent", assertion.Number(1), "plan", ""), offer("changing", "floor", assertion.Number(1), "plan", ""),
		offer("unknown", "rent", assertion.Reference(lens.UnknownValue), "plan", ""), offer("none", "rent", assertion.Reference("none"), "plan", ""),
		offer("listed", "rent", assertion.Number(1), "plan", `{"`+assertion.MetaList+`":"1"}`), offer("other name", "area", assertion.Number(1), "plan", ""),

		offer("twin", "area", assertion.Number(1), "plan", ""), offer("twins", "size", assertion.Number(9), "advert", ""),
		offer("denied", "rent", assertion.Number(1), "plan", `{"denies":true}`), offer("decided", "rent", assertion.Number(1), "plan", ""),
		&assertion.Settlement{Subject: "decided", Predicate: "rent", Value: new(assertion.Number(2)), Reason: "a test"},
	)
	f.Options.At = f.Store.Clock
	want, read := verdictsOf(f.table(table.TableRequest{})), map[string]bool{}
	f.Wrap = func(view query.View) query.View { return readingView{view, read} }
	if got := f.verdicts(""); !maps.Equal(got, want) {
		t.Errorf("the counts are %v, and the table has %v", got, want)
	}
	if want := map[string]bool{"twin": true, "twins": true, "denied": true, "decided": true}; !maps.Equal(read, want) {
		t.Errorf("the claims of %v were read, want %v", read, want)
	}
}
