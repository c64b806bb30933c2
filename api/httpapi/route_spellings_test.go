package httpapi_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// cite stores a claim on a source, and registers the source by its name.
func (f *fixture) cite(subject, predicate, source string) {
	f.t.Helper()
	hash := client.SourceHash(source)
	f.put(signed(claim(func(a *assertion.Assertion) { a.Subject, a.Predicate, a.SourceHash = subject, predicate, hash }), "x"))
	f.record(&assertion.Source{Hash: hash, Title: source})
}

func (f *fixture) spell(req v1.SpellingsRequest, headers ...string) string {
	f.t.Helper()
	got := read[v1.SpellingsResponse](f.t, f.do(http.MethodPost, "/v1/spellings", text(f.t, req), append(headers, jsonType)...), http.StatusOK)
	var names []string
	for _, list := range [][]v1.Spelling{got.Subjects, got.Predicates, got.Sources} {
		for _, s := range list {
			if s.Changed != (s.Use != s.Given) || s.Changed && s.Note == "" {
				f.t.Errorf("inconsistent: %+v", s)
			}
			names = append(names, strings.Join(append([]string{s.Use}, s.Similar...), "~"))
		}
	}
	return strings.Join(names, "|")
}

func TestSpellingsInUse(t *testing.T) {
	f := newFixture(t)
	f.cite("North Quay", "berth_depth", "Harbour Survey")
	f.cite("CO", "license", "https://doi.org/10.4321/Tide.7")
	f.cite("Mill Road", "maximum_amount", "https://example.org/Page")
	f.cite("mill-road", "maximum_amount", "Harbour Survey")
	f.cite("mill-road", "license", "Harbour Survey")
	f.cite("ann/Green Tea", "brew_time", "Ann's diary")
	f.cite("ann/CO", "brew_time", "Ann's diary")
	f.record(&assertion.Alias{Name: "Old Wharf", Canonical: "North Quay"})
	f.put(signed(claim(func(a *assertion.Assertion) { a.SourceHash = client.SourceHash("doi:10.4321/bare") }), "x"))
	type names = []string
	for want, req := range map[string]v1.SpellingsRequest{
		"North Quay|berth_depth|Harbour Survey":               {Subjects: names{"north_quay"}, Predicates: names{"Berth Depth"}, Sources: names{"harbour-survey"}},
		"Mill Road|mill-road":                                 {Subjects: names{"Mill Road", "MILL_ROAD"}},
		"Old Wharf":                                           {Subjects: names{"old wharf"}},
		"Co~CO|NorthQuay~North Quay":                          {Subjects: names{"Co", "NorthQuay"}},
		"South Pier|South Pier|tide|tide|Log|Log":             {Subjects: names{"South Pier", "south-pier"}, Predicates: names{"tide", "Tide"}, Sources: names{"Log", "log"}},
		"licence~license|max-amount~maximum_amount":           {Predicates: names{"licence", "max-amount"}},
		"https://example.org/page":                            {Sources: names{"https://example.org/page"}},
		"ann/Green Tea|ann/Co~ann/CO":                         {Subjects: names{"ann/green tea", "ann/Co"}},
		"Ann/Green Tea|Brew time|ann's diary":                 {Subjects: names{"Ann/Green Tea"}, Predicates: names{"Brew time"}, Sources: names{"ann's diary"}, Scope: "Ann/"},
		"brew_time|Ann's diary":                               {Predicates: names{"Brew time"}, Sources: names{"ann's diary"}, Scope: "ann/"},
		"north_quay~North Quay|ann's diary~Ann's diary":       {Subjects: names{"north_quay"}, Sources: names{"ann's diary"}, Exact: true},
		"https://doi.org/10.4321/Tide.7|doi:10.4321/bare":     {Sources: names{"DOI:10.4321/tide.7", "http://dx.doi.org/10.4321%2FBARE"}, Exact: true},
		"ann/Green Tea":                                       {Subjects: names{"ann/green_tea"}, Scope: "ann/"},
		"jo_k@example.org|jo-k@example.org|order_17|order-17": {Subjects: names{"jo_k@example.org", "jo-k@example.org"}, Sources: names{"order_17", "order-17"}},
		"|a\x00b": {Subjects: names{"", "a\x00b"}},
	} {
		prints(t, fmt.Sprintf("%+v", req), f.spell(req), want)
	}

	f.cite("North Quay", "berth_depth", "Pilot Book") // after the sources were first read
	prints(t, "a newer source", f.spell(v1.SpellingsRequest{Sources: names{"pilot book"}}), "Pilot Book")

	f = guarded(t)
	for _, subject := range []string{"North Quay", "ann/Green Tea"} {
		title := "About " + strings.ReplaceAll(subject, "/", " ") // with a slash it would be a path, which is exact
		hash := client.SourceHash(title)
		f.record(signed(claim(func(a *assertion.Assertion) { a.Subject, a.SourceHash = subject, hash }), "x"), &assertion.Source{Hash: hash, Title: title})
	}
	key := "X-API-Key: " + f.newKey(v1.KeyRequest{Role: assertion.RoleReadOnly, SubjectPrefix: "ann/"}).Secret
	prints(t, "with a scoped key", f.spell(v1.SpellingsRequest{Subjects: names{"north quay", "ann/green tea"}, Sources: names{"about north quay", "about ann green tea"}}, key),
		"north quay|ann/Green Tea|about north quay|About ann Green Tea")
	f.record(signed(claim(func(a *assertion.Assertion) { a.Subject = "ann/a" }), "x"))
	for scope, want := range map[string]string{"": "ann/A", "ann/": "ann/a"} {
		use, _, _ := strings.Cut(f.spell(v1.SpellingsRequest{Subjects: names{"ann/A"}, Scope: scope}, key), "~")
		prints(t, fmt.Sprintf("a short name with a scoped key and the scope %q", scope), use, want)
	}
	narrow := "X-API-Key: " + f.newKey(v1.KeyRequest{Role: assertion.RoleReadOnly, SubjectPrefix: "ann/team"}).Secret
	f.record(signed(claim(func(a *assertion.Assertion) { a.Subject = "ann/team Harbour" }), "x"))
	prints(t, "with a key for a part of the scope", f.spell(v1.SpellingsRequest{Subjects: names{"ann/team harbour", "ann/green tea"}, Scope: "ann/"}, narrow),
		"ann/team Harbour|ann/green tea")
	refused(t, f.do(http.MethodPost, "/v1/spellings", `{"scope":"bob/"}`, key, jsonType), http.StatusForbidden, v1.CodeOutOfScope)
}

func TestAnswersNameOtherSpellings(t *testing.T) {
	f := newFixture(t)
	for _, q := range [][2]string{{"North Quay", "berth_depth"}, {"north-quay", "Berth depth"}, {"North Quay", "berth-depth"},
		{"NORTH QUAY", "berth_depth"}, {"north_quay", "length"}, {"NorthQuay", "berth_depth"}, {"ann/Tea", "p"}, {"Ann/Tea", "p"}} {
		f.cite(q[0], q[1], "survey")
	}
	f.record(&assertion.Alias{Name: "NORTH QUAY", Canonical: "North Quay"})
	others := func(query string) []v1.Suggestion {
		return fetched[v1.AnswerResponse](f, "/v1/answer?"+query).OtherSpellings
	}
	prints(t, "those that are not joined", others("subject=North+Quay&predicate=berth_depth"), "[North Quay/berth-depth north-quay/Berth depth]")
	prints(t, "another scope", others("subject=ann/Tea&predicate=p"), "[]")
}

func TestLintNamesTheFormsOfOneDOI(t *testing.T) {
	f := newFixture(t)
	for _, source := range []string{"10.4321/tide.7", "https://doi.org/10.4321/TIDE.7", "10.4321/tide.8"} {
		f.cite("North Quay", "berth_depth", source)
	}
	findings := fetched[v1.LintResponse](f, "/v1/lint?kind=near_sources").Findings
	if len(findings) != 1 {
		t.Fatalf("findings: %+v", findings)
	}
	prints(t, "names", findings[0].Names, "[10.4321/tide.7 https://doi.org/10.4321/TIDE.7]")
}

func TestWritesPointToSimilarNames(t *testing.T) {
	f := newFixture(t)
	for i, step := range []struct{ subject, predicate, want string }{
		{"Harbour Board", "license", "[]"},
		{"Harbour Board", "maximum_amount", "[]"},
		{"Harbor Board", "licence", "[Harbour Board license]"},
		{"Harbor Board", "max-amount", "[maximum_amount]"},
		{"Plan A", "minimum_amount", "[]"},
		{"Plan B", "licence", "[]"},
	} {
		prints(t, fmt.Sprint("write ", i), warned(f.post("/v1/assert", fact(step.subject, step.predicate, i)).Warnings), step.want)
	}
}

func TestWritesSayWhatTheyReplace(t *testing.T) {
	f, at := newFixture(t), now-100
	state := func(source string, marked bool, values ...string) (claims []*assertion.Assertion) {
		at++
		for _, value := range values {
			claims = append(claims, claim(func(a *assertion.Assertion) {
				a.Object, a.Timestamp, a.SourceHash = assertion.Text(value), at, client.SourceHash(source)
			}))
		}
		if marked {
			if err := assertion.MarkLists(claims...); err != nil {
				t.Fatal(err)
			}
		}
		for _, a := range claims {
			signed(a, "x")
		}
		return claims
	}
	values := func(claims []v1.OwnClaim) (texts []string) {
		for _, c := range claims {
			texts = append(texts, c.Object.String())
		}
		return texts
	}
	batch := func(claims []*assertion.Assertion) (replaced [][]string) {
		for _, result := range read[v1.BatchResponse](t, f.do(http.MethodPost, "/v1/assert/batch", text(t, claims), jsonType), http.StatusOK).Results {
			replaced = append(replaced, values(result.Replaced))
		}
		return replaced
	}
	for _, mate := range state("tin", true, "oats", "rye") {
		got := f.post("/v1/assert", mate)
		prints(t, "a value of a list", values(append(got.Replaced, got.OwnClaims...)), "[]")
	}
	prints(t, "another list", batch(state("tin", true, "malt", "Oats")), "[[rye] []]")
	prints(t, "one value", values(f.post("/v1/assert", state("tin", false, "corn")[0]).Replaced), "[malt Oats]")
	prints(t, "the same again", values(f.post("/v1/assert", state("tin", false, "corn")[0]).Replaced), "[]")
	prints(t, "separate values of another source", batch(state("box", false, "rice", "soy")), "[[] [rice]]")
	at -= 50
	prints(t, "an older value", values(f.post("/v1/assert", state("tin", false, "spelt")[0]).Replaced), "[]")
}

func TestRemovingAnAliasSaysWhatStillJoins(t *testing.T) {
	f := newFixture(t)
	f.record(&assertion.Alias{Name: "A", Canonical: "B"}, &assertion.Alias{Name: "C", Canonical: "B"}, &assertion.Alias{Name: "D", Canonical: "B"})
	for _, step := range []struct{ name, canonical, want string }{
		{"A", "C", "[{A B false } {C B false }]"},
		{"B", "A", "[{A B false }]"},
		{"A", "B", "[]"},
	} {
		w := f.do(http.MethodPost, "/v1/concepts/aliases", text(t, assertion.Alias{Name: step.name, Canonical: step.canonical, Removed: true}), jsonType)
		got := read[v1.AssertResponse](t, w, w.Code)
		prints(t, step.name+" from "+step.canonical, got.StillJoinedBy, step.want)
		prints(t, "warned", len(got.Warnings) > 0, fmt.Sprint(step.want != "[]"))
	}
}
