package search

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/assertion"
)

func library(t *testing.T) running {
	return newStore(t,
		claim("Semaglutide", "nausea_rate", "44.2"), claim("Semaglutide", "treats", "Obesity"),
		claim("Semaglutide:STEP1", "nausea_rate", "40 to 48 %"), claim("Ozempic", "nausea_rate", "20"),
		claim("Tirzepatide", "nausea_rate", "18 %"), claim("Metformin", "treats", "Type 2 diabetes"),
		claim("Tirzepatide", "HbA1c_change", "-2"), claim("svc/checkout", "maxHTTPRetries", "3"),
		claim("CVE-2031-4411", "exploited", "true"), claim("CVE-2031-4412", "exploited", "false"),
		claim("São Paulo", "main_street", "Große Straße"), claim("東京都", "人口", "14000000"), claim("Москва", "river", "Яуза"),
		claim("WHO", "seat", "Geneva"), claim("The Who", "genre", "rock"), claim("???", "genre", "mystery"),
		claim("C", "year", "1972"), claim("C++", "year", "1985"), claim("Vitamin A", "dose", "900ug"), claim("Vitamin", "dose", "none"),
		claim("billing", "owner", "Ann"), claim("billing", "port", "80"), claim("Will", "lives_in", "Oslo"), claim("Al", "lives_in", "Rome"),
		&assertion.Alias{Name: "Ozempic", Canonical: "Semaglutide"},
		&assertion.Schema{Name: "nausea_rate", Description: "Share of patients who feel sick", Aliases: []string{"queasiness"},
			Type: assertion.TypeNumber, Unit: "%", Values: assertion.ValuesOne},
		&assertion.Source{Hash: sourceOf("Geneva"), Title: "Yearbook of organisations"},
	).start(Config{})
}

func TestBestHit(t *testing.T) {
	r := library(t)
	for want, queries := range map[string][]string{
		"Semaglutide/nausea_rate": {"semaglutide/nausea_rate", "What is the rate of nausea for semaglutide?", "semagltuide nausia", "44.2",
			"SEMAGLUTIDE NAUSEARATE", "semagl nausea", "smeaglutyde nausea"},
		"Semaglutide:STEP1/nausea_rate": {"nausea with semaglutide in STEP 1", "semaglutidestep1"},
		"Semaglutide/treats":            {"Which drugs treat obesity?", "what is ozempic treating", "obesty", "obese"},
		"Tirzepatide/nausea_rate":       {"How many patients feel sick on tirzepatide?", "tirzepatide queasiness"},
		"Tirzepatide/HbA1c_change":      {"hba1c", "HBA1C changes"},
		"svc/checkout/maxHTTPRetries":   {"max_http_retries", "How often does checkout retry?", "httpRetry"},
		"CVE-2031-4412/exploited":       {"Is cve 2031 4412 exploited?", "cve20314412", "CEV-2031-4412"},
		"São Paulo/main_street":         {"sao paulo", "SaoPaulo", "grosse strasse"},
		"東京都/人口":                        {"東京の人口"},
		"Москва/river":                  {"МОСКВА", "масква"},
		"WHO/seat":                      {"Where is WHO based?", "who", "yearbook"},
		"The Who/genre":                 {"the who"},
		"???/genre":                     {"???"},
		"billing/owner":                 {"Who owns billing?"},
		"Will/lives_in":                 {"Where does Will live?"},
		"C++/year":                      {"C++", "In which year did C++ appear?"},
		"Vitamin A/dose":                {"dose of vitamin a", "900 ug"},
	} {
		for _, text := range queries {
			if got := r.names(Query{Text: text}); len(got) == 0 || got[0] != want {
				t.Errorf("%q finds %q, want %q first", text, got, want)
			}
		}
	}
	for _, text := range []string{"What is the zeppelin?", "1973", "*", "\x00", strings.Repeat("é", 2000), strings.Repeat("qzx ", 500)} {
		r.mustFind(Query{Text: text})
	}
}

func TestReasonsAndTotal(t *testing.T) {
	r := library(t)
	hits, total := r.hits(r.current(), Query{Text: "does ozempic treat obesty"})
	want := []Reason{
		{Field: "predicate", Text: "treats", Words: []string{"treat"}},
		{Field: "alias", Text: "Ozempic", Words: []string{"ozempic"}},
		{Field: "value", Text: "Obesity", Words: []string{"obesty"}},
	}
	if diff := cmp.Diff(want, hits[0].reasons); diff != "" {
		t.Error(diff)
	}
	if total != 3 || len(hits) != 3 {
		t.Errorf("%d in all, %+v; want the question with two names once", total, hits)
	}
}

func TestFilters(t *testing.T) {
	r := library(t)
	other := claim("Tirzepatide", "nausea_rate", "30")
	other.SourceClass, other.Signatures[0].AgentID = assertion.Expert, assertion.AgentID{9}
	r.write(other)
	for _, filter := range []Filter{
		{Subject: "Tirz", SubjectPrefix: true}, {Subject: "Tirzepatide", Predicate: "queasiness"}, {Source: &other.SourceHash},
		{Agents: []assertion.AgentID{{8}, {9}}}, {Class: &other.SourceClass}, {Since: new(uint64(epoch + 2))},
	} {
		r.mustFind(Query{Text: "nausea", Filter: filter}, "Tirzepatide/nausea_rate")
	}
	r.mustFind(Query{Filter: Filter{Subject: "svc/", SubjectPrefix: true}}, "svc/checkout/maxHTTPRetries")
	r.mustFind(Query{Filter: Filter{Subject: "Ozempic", Predicate: "treats"}}, "Semaglutide/treats")
	r.mustFind(Query{Filter: Filter{Class: &other.SourceClass, Until: new(uint64(epoch + 1))}}) // no one claim is both
}

func TestScopeHidesOtherSubjectsAndSharedTexts(t *testing.T) {
	r := library(t)
	for text, scope := range map[string]string{"tirzepatide": "Sema", "ozempic": "Sema", "yearbook": "WHO"} {
		if hits, total := r.hits(r.current(), Query{Text: text, Scope: scope}); total != 0 {
			t.Errorf("%q within %q: %d, %v", text, scope, total, hits)
		}
	}
	r.write(claim("elsewhere", "note", "obesty")) // must not switch the correction off
	r.mustFind(Query{Text: "obesty", Scope: "Sema"}, "Semaglutide/treats")
}

func TestLaggingIndexShowsNothingHidden(t *testing.T) {
	secret := claim("door", "code", "swordfish", 1, 2)
	for name, hide := range map[string]assertion.Entry{
		"claim retracted":  retraction(secret),
		"source retracted": &assertion.SourceStatus{Source: secret.SourceHash, Retracted: true, Reason: "forged"},
		"rejected":         &assertion.QuarantineReview{Claim: secret.ContentHash(), Reviewer: "r", Reason: "no"},
	} {
		r := newStore(t, claim("door", "code", "other"), quarantined(secret)).start(Config{})
		r.mustFind(Query{Text: "swordfish"})
		r.write(&assertion.QuarantineReview{Claim: secret.ContentHash(), Approved: true, Reviewer: "r", Reason: "fine"})
		r.mustFind(Query{Text: "swordfish"}, "door/code")
		stale := r.current()
		r.write(hide)
		for _, q := range []Query{{Text: "swordfish"}, {Vector: secret.Vector}, {Filter: Filter{Source: &secret.SourceHash}}} {
			if hits, _ := r.hits(stale, q); hits != nil {
				t.Errorf("%s: a stale index shows %+v", name, hits)
			}
			if _, total := r.hits(r.current(), q); total != 0 {
				t.Errorf("%s: %+v still counts it", name, q)
			}
		}
	}
}

func TestOldClaimsOfABusyQuestionAreFound(t *testing.T) {
	s := newStore(t, claim("a", "note", "aardvark"), claim("b", "note", "badger", 0, 1))
	for i := range newestClaims + 10 {
		s.write(claim("a", "note", fmt.Sprint(i)), claim("b", "note", fmt.Sprint(i), 1, 0))
	}
	r := s.start(Config{})
	r.mustFind(Query{Text: "aardvark", Filter: Filter{Source: new(sourceOf("aardvark"))}}, "a/note")
	r.mustFind(Query{Vector: []float32{0, 1}, MinSimilarity: 0.9}, "b/note")
	s.write(&assertion.SourceStatus{Source: sourceOf("aardvark"), Retracted: true, Reason: "forged"})
	r.mustFind(Query{Text: "aardvark"})
}

func TestLookups(t *testing.T) {
	s := library(t).current()
	for name, want := range map[string][]string{
		"tirzepatid": {"Tirzepatide"}, "sao_paulo": {"São Paulo"}, "checkout": {"svc/checkout"}, "svc/zeppelin": nil, "Metformin": nil,
	} {
		if got, err := s.NearSubjects(name, "", 3); err != nil || !slices.Equal(got, want) {
			t.Errorf("near %q: %q, %v", name, got, err)
		}
	}
	nausea := []string{"nausea_rate"}
	for want, q := range map[string]ValueQuery{
		"Semaglutide":         {Folds: []string{"obesity"}},
		"Ozempic Tirzepatide": {Predicates: nausea, Range: &Range{math.Inf(-1), 20}},
		"Semaglutide:STEP1":   {Predicates: nausea, Range: &Range{45, 46}},
		"Tirzepatide":         {Predicates: []string{"HbA1c_change", "year"}, Range: &Range{-3, 0}},
		"Ozempic":             {Predicates: nausea, SubjectPrefix: "O"},
	} {
		questions, more, err := s.ByValue(q, 2)
		var got []string
		for _, question := range questions {
			got = append(got, question.Subject)
		}
		if err != nil || more || strings.Join(got, " ") != want {
			t.Errorf("%+v: %q, %t, %v; want %s", q, got, more, err, want)
		}
	}
	if count, err := s.Count("nausea_rate", "Sema"); count != 2 || err != nil {
		t.Errorf("counted %d, %v", count, err)
	}
}

func TestALookupByNameTakesAnySeparator(t *testing.T) {
	store, long := newStore(t), strings.Repeat("a-", maxTermBytes)
	store.write(claim("1", "of", "CVE-2024-7"), claim("2", "of", "cve_2024 7"), claim("3", "of", "CVE-2024-70"), claim("4", "of", "CVE2024-7"),
		claim("5", "of", "zinc"), claim("6", "of", strings.ReplaceAll(long, "-", "_")))

	s := store.start(Config{}).current()
	for name, want := range map[string]string{"cve-2024-7": "1 2", "cve 2024_70": "3", "cve-2024": "", "zinc": "5", long: "6"} {
		questions, _, err := s.ByValue(ValueQuery{Predicates: []string{"of"}, Names: []string{name}}, 10)
		var got []string
		for _, q := range questions {
			got = append(got, q.Subject)
		}

		slices.Sort(got)
		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("%.20s: %q, %v; want %s", name, got, err, want)
		}
	}
}

func TestALookupByValueIncludesALargeQuestionOnlyIfValuesWereCut(t *testing.T) {
	store := newStore(t)
	denial := claim("device", "load", "overload")
	denial.SourceMetadata, denial.Timestamp = []byte(`{"denies":true}`), 1
	entries := []assertion.Entry{denial}
	for i := range newestClaims + 10 {
		entries = append(entries, claim("device", "load", fmt.Sprint("level ", i)))
	}
	for i := range maxValueBytes/60_000 + newestClaims {
		entries = append(entries, claim("archive", "page", fmt.Sprint(i, strings.Repeat(".", 60_000*min(i/(newestClaims-5), 1)))))
	}
	for chunk := range slices.Chunk(entries, 20) {
		store.write(chunk...)
	}

	s := store.start(Config{}).current()
	for fold, want := range map[string]string{"level 0": "archive device", "overload": "archive device", "graz": "archive"} {
		questions, _, err := s.ByValue(ValueQuery{Folds: []string{fold}}, 10)
		var got []string
		for _, q := range questions {
			got = append(got, q.Subject)
		}
		slices.Sort(got)
		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("%s: %q, %v; want %s", fold, got, err, want)
		}
	}
}

func TestTiesGoToTheShorterNameThenTheAlphabet(t *testing.T) {
	r := newStore(t).start(Config{})
	for first := range 2 {
		var entries []assertion.Entry
		for i := range 1000 {
			entries = append(entries, claim(fmt.Sprint(2*i+first), "p", "same"))
		}
		r.write(entries...)
		r.current()
	}
	r.mustFind(Query{Text: "same 1500"}, "1500/p", "0/p", "1/p", "2/p", "3/p", "4/p", "5/p", "6/p", "7/p", "8/p")
}
