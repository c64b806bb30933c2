package httpapi_test

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"strconv"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func warned(warnings []v1.NameWarning) (existing []string) {
	for _, warning := range warnings {
		existing = append(existing, warning.Existing...)
	}
	return existing
}

func TestWritesWarnOfOtherSpellings(t *testing.T) {
	steps := []struct{ subject, predicate, want string }{
		{"semaglutide", "Nausea Rate", "[Semaglutide nausea_rate]"},
		{"semaglutide", "Nausea Rate", "[]"}, // no longer new
		{"Semaglutide", "nausea_rate", "[]"},
		{"New York", "area", "[]"},
		{"new-york ", "area", "[New York]"},
		{"ORLISTAT", "area", "[]"}, // an alias
		{"hidden by defence", "HiddenUse", "[]"},
	}
	single, batched := drugs(newFixture(t)), drugs(newFixture(t))
	alias := &assertion.Alias{Name: "ORLISTAT", Canonical: "Orlistat"}
	single.record(alias)
	batched.record(alias)
	var claims []*assertion.Assertion
	for i, step := range steps {
		claims = append(claims, fact(step.subject, step.predicate, i))
	}
	batch := read[v1.BatchResponse](t, batched.do(http.MethodPost, "/v1/assert/batch", text(t, claims), jsonType), http.StatusOK)
	for i, step := range steps {
		prints(t, fmt.Sprint("write ", i), warned(single.post("/v1/assert", claims[i]).Warnings), step.want)
		prints(t, fmt.Sprint("line ", i), warned(batch.Results[i].Warnings), step.want)
	}
}

// BenchmarkSpellingCheck measures what a write spends on a new subject, among 100,000 others.
func BenchmarkSpellingCheck(b *testing.B) {
	f, template := newFixture(b), fact("", "price", 1)
	random := rand.New(rand.NewPCG(1, 2))
	name := func() string { return "item-" + strconv.FormatUint(random.Uint64(), 36) }
	for range 100 {
		entries := make([]assertion.Entry, 1000)
		for i := range entries {
			a := *template
			a.Subject, entries[i] = name(), &a
		}
		f.record(entries...)
	}
	view, err := f.store.DB.View()
	if err != nil {
		b.Fatal(err)
	}
	defer view.Close()
	for b.Loop() {
		if _, err := view.SubjectSpellings(name()); err != nil {
			b.Fatal(err)
		}
	}
}
