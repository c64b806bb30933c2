package query_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// signedBy returns a copy of a claim that only some agents have signed.
func signedBy(claim *assertion.Assertion, agents ...any) *assertion.Assertion {
	a := *claim
	a.Signatures = nil
	for _, agent := range agents {
		a.Sign(claimtest.Key(agent), a.Timestamp)
	}
	return &a
}

func titled(source, title string) *assertion.Source {
	return &assertion.Source{Hash: query.SourceHash(source), Title: title, SourceClass: assertion.Expert}
}

func answerOnRent(f *querytest.Fixture, flat string) *v1.AnswerResponse {
	return querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: querytest.Ask(flat, "rent"), Lens: query.ParsedDefaultLens})
}

// sourceOfRent returns the strongest source that an answer gives for a rent.
func sourceOfRent(t *testing.T, a *v1.Answer, rent float64) v1.AnswerSource {
	t.Helper()
	for _, v := range slices.Concat(a.Shown, a.Against, a.Compatible, a.Previously) {
		if v.Value == assertion.Number(rent) && len(v.Sources) > 0 {
			return v.Sources[0]
		}
	}
	t.Fatalf("no source for %v in %+v", rent, a)
	return v1.AnswerSource{}
}

func TestAnAnswerNamesEachClaimAndItsSignersByItself(t *testing.T) {
	// The others make it a question that is read from its few claims, from sums, as a long history, and from prepared claims.
	var updates []assertion.Entry
	for i := range uint64(query.SampledForSources + 1) {
		updates = append(updates, querytest.Rent("loft", float64(i), "ticker", now-5000+i))
	}
	many := manySources(query.SampledForSources+1, 1, now-1000)
	for name, others := range map[string][]assertion.Entry{
		"alone": nil, "many sources": many, "a long history": updates,
		"an alias": append(slices.Clone(many), querytest.Rent("attic", 1, "agent", now-1000), &assertion.Alias{Name: "attic", Canonical: "loft"}),
	} {
		t.Run(name, func(t *testing.T) {
			f := querytest.Empty(t)
			honest := querytest.Rent("loft", 700, "lease", now-100)
			f.Write(append(slices.Clone(others), titled("lease", "lease"), titled("blog", "blog"), signedBy(honest, "tenant"),
				signedBy(querytest.Rent("loft", 800, "lease", now-90, withMetadata(`{"title":"forgery"}`)), "intern"),
				signedBy(querytest.Rent("loft", 900, "blog", now-80), "intern"))...)
			f.Write(titled("blog", "lease"))

			check := func(when string, rent float64, name, cited string, signers ...any) {
				t.Helper()
				var agents []assertion.AgentID
				for _, signer := range signers {
					agents = append(agents, claimtest.Agent(signer))
				}
				for _, receipt := range []bool{false, true} { // which weighs all claims
					request := query.AnswerRequest{Ask: querytest.Ask("loft", "rent"), Lens: query.ParsedDefaultLens}
					request.Receipt = receipt
					got := sourceOfRent(t, &querytest.Run(f, query.Reader.Answer, request).Answer, rent)
					if got.Name != name || got.Cited != cited || got.Signers != v1.SignersOf(agents...) {
						t.Errorf("%s, the source of %v is %+v; want %q, cited %q, by %v", when, rent, got, name, cited, signers)
					}
				}
			}
			check("at first", 700, "lease", "", "tenant")
			check("at first", 800, "forgery", "lease", "intern")
			check("at first", 900, "lease", "blog", "intern")

			before := f.Store.Clock - 1
			f.Write(signedBy(honest, "landlord"))
			check("after a co-signature", 700, "lease", "", "tenant", "landlord")

			f.Options.Consistency.KnownAt = &before
			check("in the past", 700, "lease", "", "tenant")
			f.Options.Consistency.KnownAt = nil

			f.Write(&assertion.Admitted{Admission: assertion.Admission{Authority: "admin"},
				Entry: &assertion.Revocation{AgentID: claimtest.Agent("tenant"), Timestamp: now, After: new(assertion.LogPoint)}})
			check("after a revocation", 700, "lease", "", "landlord")
		})
	}
}

func TestAnErasedNameIsNotCited(t *testing.T) {
	f := querytest.Empty(t)
	diary := titled("Jane's diary", "Jane's diary")
	f.Write(diary)
	f.Write(titled("Jane's diary", "a diary"), querytest.Rent("loft", 700, "Jane's diary", now-100))
	cited := func() (inAnswer, inSource string) {
		return answerOnRent(f, "loft").Shown[0].Sources[0].Cited, querytest.Run(f, query.Reader.Source, diary.Hash).Cited
	}
	if inAnswer, inSource := cited(); inAnswer != diary.Title || inSource != diary.Title {
		t.Errorf("the answer cites %q, and the source %q", inAnswer, inSource)
	}

	hash, err := assertion.EntryHash(diary)
	if err != nil {
		t.Fatal(err)
	}
	f.Write(&assertion.Erasure{ID: "request", Reason: "a test", Redactions: []assertion.Redaction{{Position: assertion.Position{Index: 1}, Hash: hash}}})
	if inAnswer, inSource := cited(); inAnswer != diary.Hash.Short() || inSource != "" {
		t.Errorf("after the erasure, the answer cites %q, and the source %q", inAnswer, inSource)
	}
}

func TestAScopeLearnsNoTitleOrSignerOfAnother(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(signedBy(querytest.Rent("b/loft", 900, "lease", now-100), "b"), titled("lease", "lease"))
	f.Write(titled("lease", "secret of b"), &assertion.Alias{Name: "b/loft", Canonical: "a/loft"},
		signedBy(querytest.Rent("a/loft", 700, "lease", now-100, withMetadata(`{"title":"our lease"}`)), "a"))

	f.Options.Scope = "a/"
	answer := answerOnRent(f, "a/loft")
	if got := answer.Shown[0].Sources[0]; got.Name != "our lease" || got.Cited != "lease" || got.Signers != v1.SignersOf(claimtest.Agent("a")) {
		t.Errorf("the source is %+v", got)
	}
	seen := fmt.Sprint(querytest.AsJSON(answer), querytest.AsJSON(querytest.Run(f, query.Reader.Source, query.SourceHash("lease"))))
	if strings.Contains(seen, "secret") || strings.Contains(seen, claimtest.Agent("b").Short()) {
		t.Errorf("the scope sees %s", seen)
	}
}
