package httpapi_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// draftWith is the JSON of a claim without a source, and with further members.
func draftWith(members string) string {
	return `{"subject":"s","predicate":"p","object":{"Number":1},"confidence":1,"timestamp":1,` + members + `}`
}

func TestPrepareAloneAndInBatches(t *testing.T) {
	f := newFixture(t)
	label := `"source_hash":"` + claim().SourceHash.String() + `"`
	nested := func(depth int) string {
		return draftWith(label + `,"source_metadata":` + strings.Repeat(`{"a":`, depth) + "1" + strings.Repeat("}", depth))
	}
	subject := func(s string) string { return strings.Replace(draftWith(label), `"s"`, `"`+s+`"`, 1) }
	marks := strings.Repeat("\u0301", assertion.MaxCombiningMarks)
	cases := []struct{ body, code string }{
		{draftWith(label), ""},
		{draftWith(`"source":"label"`), ""},
		{draftWith(`"source":"label",` + label), ""},
		{draftWith(`"source":"another",` + label), assertion.CodeSourceInvalid},
		{draftWith(`"source":""`), assertion.CodeSourceInvalid},
		{draftWith(`"source":1`), assertion.CodeInvalidField},
		{draftWith(`"source":null`), assertion.CodeMissingField},
		{draftWith(label + `,"vector":[-1e39]`), assertion.CodeVectorInvalid},
		{draftWith(label + `,"vector":[1e999]`), assertion.CodeNumberNotFinite},
		{nested(assertion.MaxMetadataDepth), ""},
		{nested(assertion.MaxMetadataDepth + 1), assertion.CodeSourceMetadataInvalid},
		{nested(20_000), assertion.CodeSourceMetadataInvalid},
		{subject("e" + marks), ""},
		{subject("é" + marks), assertion.CodeTooManyCombiningMarks},
		{subject("x" + marks + "\u0316"), assertion.CodeTooManyCombiningMarks},
		{subject("x" + marks + "\u034f\u0301"), ""}, // as earlier versions stored it
	}
	var bodies []string
	for _, c := range cases {
		bodies = append(bodies, c.body)
	}
	for media, batch := range map[string]string{ndjsonType: strings.Join(bodies, "\n"), jsonType: " [" + strings.Join(bodies, ",") + "]"} {
		results := read[v1.PrepareBatchResponse](t, f.do(http.MethodPost, "/v1/assert/prepare", batch, media), http.StatusOK).Results
		for i, c := range cases {
			got, alone := results[i], f.do(http.MethodPost, "/v1/assert/prepare", c.body, jsonType)
			if got.Line != i+1 || got.Code != c.code {
				t.Fatalf("%.200s: %+v, want the code %q", c.body, got, c.code)
			}
			if c.code != "" {
				refused(t, alone, http.StatusBadRequest, c.code)
			} else if got.Sign != read[v1.PrepareResponse](t, alone, http.StatusOK).Sign || got.Assertion.SourceHash != claim().SourceHash {
				t.Errorf("%.200s: %+v", c.body, got.PrepareResponse)
			}
		}
	}
}

func TestASourceGivenAsTextStaysReadable(t *testing.T) {
	f := newFixture(t)
	state := func(source, signer string) v1.SourceResponse {
		t.Helper()
		member := `"source":"` + source + `"`
		a := read[v1.PrepareResponse](t, f.do(http.MethodPost, "/v1/assert/prepare", draftWith(member), jsonType), http.StatusOK).Assertion
		body := draftWith(member + `,"signatures":` + text(t, signed(&a, signer).Signatures))
		read[v1.BatchResponse](t, f.do(http.MethodPost, "/v1/assert/batch", body, ndjsonType), http.StatusOK)
		return read[v1.SourceResponse](t, f.get("/v1/sources/"+a.SourceHash.String()), http.StatusOK)
	}
	if got := state("fda://label/1", "x"); got.URI != "fda://label/1" {
		t.Errorf("a URI: %+v", got)
	}
	if got := state(strings.Repeat("long ", 200), "x"); got.Registered {
		t.Errorf("too long for a title: %+v", got)
	}
	named := state("the label", "x")
	f.post("/v1/sources", map[string]any{"hash": named.Hash, "title": "Prescribing information"})
	if got := state("the label", "y"); named.Title != "the label" || got.Title != "Prescribing information" {
		t.Errorf("the title is %q, and %q after it was described", named.Title, got.Title)
	}
	f.do(http.MethodPost, "/v1/assert/batch", draftWith(`"source":"unsigned"`)+"\n"+text(t, numbered(1, "x")), ndjsonType)
	if got := read[v1.SourcesResponse](t, f.get("/v1/sources"), http.StatusOK); len(got.Sources) != 2 {
		t.Errorf("a refused claim has registered its source: %+v", got)
	}
}
