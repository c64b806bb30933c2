package query_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/query/exporter"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/query/records"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestAQuestionIsReportedOnceUnderAllItsNames(t *testing.T) {
	f := querytest.WithDosage(t)
	skeptic := f.Lens("skeptic")
	for subject, want := range map[string]string{"": "Semaglutide", "Ozempic": "Ozempic", "Oz*": "Ozempic"} {
		a := querytest.Ask(strings.TrimSuffix(subject, "*"), "")
		a.Filter.SubjectPrefix = a.Filter.Subject != subject
		diff, err := changes.Diff(t.Context(), f.Engine, f.Options, changes.DiffRequest{Ask: a, Lens: skeptic, Axis: changes.AxisAsOf, From: now - 100, To: now, Limit: 10})
		if err != nil {
			t.Fatal(err)
		}
		if got := diff.Response.Questions; len(got) != 1 || got[0].Subject != want || got[0].Predicate != "dose" || len(got[0].Added) != 3 {
			t.Errorf("the diff of %q has %+v, want the dose of %s with three claims", subject, got, want)
		}
	}
	if got := querytest.Run(f, records.Impact, records.ImpactRequest{Source: f.Blog.SourceHash, Lens: skeptic, Limit: 10}).Questions; len(got) != 1 {
		t.Errorf("the impact has %+v, want one question", got)
	}
	got := querytest.Run(f, find.Directory, find.DirectoryRequest{Lens: skeptic, Window: paging.Window{Limit: 10}}).Predicates
	if len(got) != 1 || got[0].Subjects != 1 || len(got[0].Examples) != 1 {
		t.Errorf("the directory has %+v, want one predicate of one subject", got)
	}
}

func TestAnExportHasWhatIsSelectedUnderAllItsNames(t *testing.T) {
	f := querytest.WithDosage(t)
	f.Write(querytest.Dose("Metformin", 500, assertion.Clinical), &assertion.Alias{Name: "Glucophage", Canonical: "Metformin"},
		&assertion.Source{Hash: f.Blog.SourceHash, Title: "a blog"})
	view, err := f.Store.Read(t.Context(), cluster.Consistency{})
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
