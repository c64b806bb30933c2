package job_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/job"
)

const describedAndJoined = "predicates: {depth: {type: number}}\naliases: [{alias: Old Well, canonical: W-1}]\n"

func TestAJobIsComparedLoadedAndFoundUnchanged(t *testing.T) {
	s := newSite(t)
	text := "sources:\n" + s.source("survey", "W-1,41 W-2,17", "") + s.source("atlas", "W-1,40", "") + describedAndJoined
	depth := &assertion.Schema{Name: "depth", Type: "number", Values: assertion.ValuesOne}
	check := func(r *job.Report, dryRun bool) {
		t.Helper()
		var sources []string
		for _, source := range r.Sources {
			sources = append(sources, fmt.Sprintf("%s from %s adds %d", source.Name, source.File, source.Edition.Added))
		}
		s.equal("the sources", sources, []string{"atlas from " + s.path("atlas.csv") + " adds 1", "survey from " + s.path("survey.csv") + " adds 2"})
		s.equal("the descriptions", r.Predicates, []job.PredicateChange{{After: depth}})
		s.equal("the aliases", r.Aliases, job.AliasChanges{Added: []assertion.Alias{{Name: "Old Well", Canonical: "W-1"}}})
		if r.DryRun != dryRun || !r.Changed || (r.Import == nil) != dryRun || r.Answers != nil || r.Warnings != nil || r.Leftovers.Count() != 0 {
			t.Errorf("the report is %+v", r)
		}
	}
	check(s.dryRun(text), true)

	report := s.load(text)
	check(report, false)
	s.equal("the claims", s.values(), []string{"W-1=40", "W-1=41", "W-2=17"})
	s.equal("the stored aliases", s.aliases(), []string{"Old Well>W-1"})
	s.equal("the description", s.description("depth"), depth)
	s.equal("the claims that the survey has created", report.Sources[1].Created, 2)
	imports, err := s.admin.Imports(t.Context(), nil, "", 10)
	if err != nil || len(imports.Imports) != 1 || imports.Imports[0].ID != *report.Import {
		t.Errorf("the imports are %+v and %v, want only %s", imports, err, report.Import)
	}

	again := s.loadAgain(text)
	s.equal("the aliases of the second load", again.Aliases, job.AliasChanges{Unchanged: 1})
	s.equal("the descriptions of the second load", again.Predicates, []job.PredicateChange{})
}

// Programs read the report as JSON, and go through its lists.
func TestTheListsOfAReportAreNeverNull(t *testing.T) {
	s := newSite(t)
	got, err := json.Marshal(s.loadAgain("name: empty"))
	s.must(err)
	s.equal("the report", string(got), `{"dry_run":false,"changed":false,"predicates":[],"aliases":{"added":[],"removed":[],"unchanged":0,"unlisted":0},`+
		`"sources":[],"leftovers":{"sources":[],"aliases":[],"descriptions":[],"pruned":false},"challenged":0}`)
}

func TestALaterLoadStoresOnlyTheSourcesThatChangedAndListsTheirAnswers(t *testing.T) {
	s := newSite(t)
	atlas := s.source("atlas", "W-3,9", "")
	s.load("sources:\n" + atlas + s.source("survey", "W-1,41 W-2,17", ""))
	report := s.load("sources:\n" + atlas + s.source("survey", "W-1,42 W-2,17", "") + s.source("wiki", "W-4,5", ""))
	s.equal("the claims", s.values(), []string{"W-1=42", "W-2=17", "W-3=9", "W-4=5"})
	if report.Answers == nil || report.Answers.Count != 2 || report.Answers.Import != *report.Import {
		t.Fatalf("the changed answers are %+v", report.Answers)
	}
	var got []string
	for _, source := range report.Sources {
		got = append(got, fmt.Sprintf("%s has %d editions", source.Name, source.Edition.Editions))
	}
	s.equal("the sources", got, []string{"atlas has 0 editions", "survey has 1 editions", "wiki has 1 editions"})
}

func TestAnswersAreListedUnlessTheJobAndAllItsSourcesAreNew(t *testing.T) {
	s := newSite(t)
	survey := "sources:\n" + s.source("survey", "W-1,41 W-2,17", "")
	for _, step := range []struct {
		what, job       string
		listed, imports bool
	}{
		{"a new job with a new source", "name: first\n" + survey, false, true},
		{"a new job that takes the source over", "name: second\n" + survey, true, true},
		{"that job with a new source", "name: second\n" + survey + s.source("atlas", "W-1,40", ""), true, true},
		{"a job without sources", "name: third\naliases: [{alias: W-2, canonical: W-1}]", true, false},
	} {
		if r := s.load(step.job); (r.Answers != nil) != step.listed || (r.Import != nil) != step.imports || r.Warnings != nil {
			t.Errorf("%s: the answers %+v, the import %v and the warnings %q", step.what, r.Answers, r.Import, r.Warnings)
		}
	}
}

func TestTheCallerCanStopALoadOnceEverythingIsCompared(t *testing.T) {
	s, tooLarge := newSite(t), errors.New("too large")
	s.options.Admit = func() error { return tooLarge }
	_, err := s.writingNothing("sources:\n"+s.source("survey", "W-1,41", "")+describedAndJoined, false)
	if !errors.Is(err, tooLarge) || err.Error() != "nothing was stored: too large" {
		t.Errorf("got %v", err)
	}
}

func TestTheCallerHearsHowFarASlowPublicationHasCome(t *testing.T) {
	s := newSite(t)
	s.store.slow = true
	var heard []string
	s.options.Publishing = func(stored, records uint64) { heard = append(heard, fmt.Sprint(stored, " of ", records)) }
	s.load(describedAndJoined)
	s.equal("the progress", heard, []string{"0 of 2"})
	s.equal("the stored aliases", s.aliases(), []string{"Old Well>W-1"})
}

func TestTwoEntriesMayNotHaveClaimsOfOneSource(t *testing.T) {
	s := newSite(t)
	s.write("mixed.csv", "well,depth,by\nW-1,40,survey\n")
	_, err := s.writingNothing("sources:\n  mixed: {file: mixed.csv, mapping: {subject_column: well, value_columns: [depth], source_column: by}}\n"+s.source("survey", "W-1,41", ""), false)
	s.refused(err, `nothing was stored: source survey: its file and that of mixed both have claims of "survey", so each would withdraw the other's: put them in one file or folder`)
}

func TestALoadIsCompleteEvenIfItsChangedAnswersCannotBeListed(t *testing.T) {
	s := newSite(t)
	s.load("sources:\n" + s.source("survey", "W-1,41", ""))
	s.fails = func(r *http.Request) bool { return r.URL.Path == "/v1/diff" }
	report, err := s.run(s.open("sources:\n"+s.source("survey", "W-1,42", "")), false)
	if err != nil {
		t.Fatal(err)
	}
	want := fmt.Sprintf("the load is complete, but the changed answers could not be listed (stemectl answer diff --import %s): ", report.Import.Short())
	if got := fmt.Sprint(s.values()); got != "[W-1=42]" || len(report.Warnings) != 1 || !strings.HasPrefix(report.Warnings[0], want) {
		t.Errorf("the load leaves %s, with the warnings %q", got, report.Warnings)
	}
}

// Each request of a load fails in turn. The load says so, and either all of it counts or none.
func TestALoadIsAllOrNothingWhicheverRequestFails(t *testing.T) {
	s := newSite(t)
	s.load("sources:\n" + s.source("survey", "W-1,41", "") + s.source("old", "W-9,1", ""))
	s.options.Prune = true
	j := "sources:\n" + s.source("survey", "W-1,42", "") + "predicates: {depth: {prefer: [wiki]}}\naliases: [{alias: Old Well, canonical: W-1}]"
	state := func() string { return fmt.Sprint(s.values(), s.aliases(), s.description("depth") != nil) }
	const before, after = "[W-1=41 W-9=1] [] false", "[W-1=42] [Old Well>W-1] true"
	for failAt := int64(1); ; failAt++ {
		s.fails = nil
		opened := s.open(j)
		var requests atomic.Int64
		s.fails = func(*http.Request) bool { return requests.Add(1) == failAt }
		report, err := s.run(opened, false)
		if err != nil {
			if !strings.Contains(err.Error(), injected) || state() != before {
				t.Fatalf("request %d fails with %v, and leaves %s", failAt, err, state())
			}
			continue
		}
		// The first failure that does not stop the load comes after its publication.
		want := "the load is complete, but its new aliases could not be checked: "
		if state() != after || !slices.ContainsFunc(report.Warnings, func(w string) bool { return strings.HasPrefix(w, want) }) {
			t.Errorf("request %d fails with the warnings %q, and leaves %s", failAt, report.Warnings, state())
		}
		break
	}
	imports, err := s.admin.Imports(t.Context(), nil, "", 100)
	if err != nil || len(imports.Imports) != 2 {
		t.Errorf("the failed loads have left imports behind: %+v, %v", imports, err)
	}
}

func TestTheDescriptionThatAPredicateWillHave(t *testing.T) {
	s := newSite(t)
	s.write("old.csv", "well,owner\nW-1,Kim\n")
	s.load("name: old\nsources: {old: {file: old.csv, mapping: {subject_column: well, value_columns: [owner]}}}\npredicates: {level: {type: number}, flow: {type: number}}")
	j := s.open("sources:\n" + s.source("survey", "W-1,41", "") + "predicates: {level: {type: integer}}")
	s.done(s.run(j, true))
	for name, want := range map[string]string{"level": "integer", "flow": "number", "depth": "undescribed", "owner": "undescribed", "colour": "unknown", "a\x00": "unknown"} {
		description, known, err := j.Predicate(t.Context(), name)
		got := "unknown"
		if known && description != nil {
			got = string(description.Type)
		} else if known {
			got = "undescribed"
		}
		if got != want || err != nil {
			t.Errorf("%q is %s with %v, want %s", name, got, err, want)
		}
	}
	s.fails = func(*http.Request) bool { return true }
	_, _, err := j.Predicate(t.Context(), "colour")
	s.refused(err, injected)
}

func TestOnlyDescriptionsThatDifferAreStored(t *testing.T) {
	s := newSite(t)
	s.describe(assertion.Schema{Name: "depth", Type: "number", Lens: "recency"})
	s.describe(assertion.Schema{Name: "level", Type: "number", Aliases: []string{"height"}})
	s.loadAgain("predicates: {depth: {type: number}, gone: {removed: true}}") // the standing rule is no difference
	report := s.dryRun("predicates: {depth: {type: integer}, height: {type: number}}")
	s.equal("the changes", report.Predicates, []job.PredicateChange{
		{Before: s.description("depth"), After: &assertion.Schema{Name: "depth", Type: "integer", Values: assertion.ValuesOne}},
		{After: &assertion.Schema{Name: "height", Type: "number", Values: assertion.ValuesOne}},
	})
}

func TestAReportNamesTheStandingRulesThatTheJobLacks(t *testing.T) {
	s := newSite(t)
	survey := "sources:\n" + s.source("survey", "W-1,41", "")
	s.describe(assertion.Schema{Name: "depth", Aliases: []string{"deep"}, Prefer: []string{"survey"}, Lens: "recency"})
	s.describe(assertion.Schema{Name: "level", Lens: "recency"})
	both := job.Rules{Predicate: "depth", Prefer: []string{"survey"}, Lens: "recency"}
	for predicates, want := range map[string][]job.Rules{
		"{}":                                   {both},
		"{depth: {}}":                          {both},
		"{deep: {}}":                           {both},
		"{area: {}, level: {}}":                {both, {Predicate: "level", Lens: "recency"}},
		"{deep: {}, level: {}}":                {both, {Predicate: "level", Lens: "recency"}},
		"{depth: {prefer: []}}":                {{Predicate: "depth", Lens: "recency"}},
		"{depth: {prefer: ''}}":                {{Predicate: "depth", Lens: "recency"}},
		"{depth: {lens: default}}":             {{Predicate: "depth", Prefer: []string{"survey"}}},
		"{depth: {prefer: [], lens: default}}": nil,
		"{depth: {removed: true}}":             nil,
	} {
		s.equal(predicates, s.dryRun(survey+"predicates: "+predicates).OtherRules, want)
	}
}

func TestAReportWarnsOfSourcesThatAreMissingOrRetracted(t *testing.T) {
	s := newSite(t)
	s.load("name: other\nsources:\n" + s.source("atlas", "W-1,40", ""))
	text := "sources:\n" + s.source("survey", "W-1,41", "") + "predicates: {depth: {prefer: [survey, atlas, wiki]}}"
	missing := `the predicate depth prefers the source "wiki", which neither the job nor the cluster has`
	s.equal("at first", s.load(text).Warnings, []string{missing})
	s.done(s.admin.SetSourceStatus(t.Context(), &assertion.SourceStatus{Source: client.SourceHash("survey"), Retracted: true, Reason: "made up"}))
	s.equal("after a retraction", s.loadAgain(text).Warnings,
		[]string{missing, `the source "survey" is retracted, so its claims count for nothing; to bring them back, run: stemectl source reinstate survey --reason TEXT`})
}
