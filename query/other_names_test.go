package query_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/exporter"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// withDosage adds a claim of the blog under another name of the predicate, with a value that has aliases.
func withDosage(t *testing.T) *fixture {
	f := newFixture(t)
	dosage := *f.blog
	dosage.Predicate, dosage.Object, dosage.Signatures = "dosage", assertion.Text("high"), nil
	dosage.Sign(claimtest.Key("reader"), now)
	f.write(&dosage, &assertion.Predicate{Name: "dose", Aliases: []string{"dosage"}, Values: assertion.ValuesOne},
		&assertion.Alias{Name: "high", Canonical: "large"}, &assertion.Alias{Name: "big", Canonical: "large"},
		&assertion.Settlement{Subject: "Ozempic", Predicate: "dosage", Value: new(assertion.Number(20)), Reason: "as labelled"})
	return f
}

func TestAQuestionIsReportedOnceUnderAllItsNames(t *testing.T) {
	f := withDosage(t)
	skeptic := f.lens("skeptic")
	for subject, want := range map[string]string{"": "Semaglutide", "Ozempic": "Ozempic", "Oz*": "Ozempic"} {
		a := ask(strings.TrimSuffix(subject, "*"), "")
		a.Filter.SubjectPrefix = a.Filter.Subject != subject
		diff, err := f.engine.Diff(t.Context(), f.options, query.DiffRequest{Ask: a, Lens: skeptic, Axis: query.AxisAsOf, From: now - 100, To: now, Limit: 10})
		if err != nil {
			t.Fatal(err)
		}
		if got := diff.Response.Questions; len(got) != 1 || got[0].Subject != want || got[0].Predicate != "dose" || len(got[0].Added) != 3 {
			t.Errorf("the diff of %q has %+v, want the dose of %s with three claims", subject, got, want)
		}
	}
	if got := run(f, query.Reader.Impact, query.ImpactRequest{Source: f.blog.SourceHash, Lens: skeptic, Limit: 10}).Questions; len(got) != 1 {
		t.Errorf("the impact has %+v, want one question", got)
	}
	got := run(f, query.Reader.Directory, query.DirectoryRequest{Lens: skeptic, Window: query.Window{Limit: 10}}).Predicates
	if len(got) != 1 || got[0].Subjects != 1 || len(got[0].Examples) != 1 {
		t.Errorf("the directory has %+v, want one predicate of one subject", got)
	}
}

func TestAWatchFollowsOtherNames(t *testing.T) {
	f := withDosage(t)
	f.write(dose("Metformin", 500, assertion.Clinical))
	for _, c := range []struct {
		aliases bool
		scope   string
		events  int
	}{{true, "", 4}, {false, "", 1}, {true, "Sema", 1}} {
		filter := ask("Semaglutide", "dose").Filter
		watch, events := query.Watch{Claims: &filter, Decisions: &filter, Aliases: c.aliases}, 0
		f.options.Scope = c.scope
		err := f.engine.With(t.Context(), f.options, func(r query.Reader) (err error) {
			_, _, err = r.WatchEvents(&watch, func(v1.Event) (bool, error) { events++; return false, nil })
			return err
		})
		if err != nil || events != c.events {
			t.Errorf("%+v: %d events (%v)", c, events, err)
		}
	}
}

func TestAnExportHasWhatIsSelectedUnderAllItsNames(t *testing.T) {
	f := withDosage(t)
	f.write(dose("Metformin", 500, assertion.Clinical), &assertion.Alias{Name: "Glucophage", Canonical: "Metformin"},
		&assertion.Source{Hash: f.blog.SourceHash, Title: "a blog"})
	view, err := f.log.Read(t.Context(), cluster.Consistency{})
	if err != nil {
		t.Fatal(err)
	}
	defer view.Close()
	for _, filter := range []assertion.Filter{{Subject: "Sema", SubjectPrefix: true}, {Subject: "Semaglutide", Predicate: "dose"}} {
		var file bytes.Buffer
		trailer, err := exporter.Write(view, &file, exporter.Request{Filter: filter})
		if err != nil {
			t.Fatal(err)
		}
		for kind, want := range map[string]int{"assertion": 3, "alias": 3, "source": 1, "predicate": 1, "settlement": 1} {
			if got := trailer.Records[kind]; got != want {
				t.Errorf("%+v: %d records of the kind %s, want %d:\n%s", filter, got, kind, want, &file)
			}
		}
	}
}
