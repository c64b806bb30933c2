package label_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/label"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func wantLabel(f *querytest.Fixture, subject, want string) {
	f.Helper()
	if got := querytest.Run(f, label.Of, subject); got != want {
		f.Errorf("the label of %s is %q, want %q", subject, got, want)
	}
}

func TestWhichPredicateLabelsARow(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(&assertion.Schema{Name: "town", Aliases: []string{"name"}, Values: assertion.ValuesOne})
	wantLabel(f, f.WriteRow("", "", "a:0|town=Rye|title=Port"), "Rye")

	f = querytest.Empty(t)
	for i, c := range []struct{ noted, cells, want string }{
		{"firm", "firm=Cedar Works|name=Ann", "Cedar Works"},
		{"firm", "name=Ann", ""},
		{"", "name=Ann|title=Dr", "Ann"},
		{"", "title=On Moss|year=1999", "On Moss"},
		{"", "Name=Ann|title=Dr", "Ann"},
		{"", "colour=red", ""},
		{assertion.RecordPredicate, "name=Ann", "Ann"},
		{"a\x00b", "name=Ann", "Ann"},
		{"", "name=" + strings.Repeat("ä", 300), strings.Repeat("ä", 254) + "…"},
	} {
		wantLabel(f, f.WriteRow("", c.noted, fmt.Sprintf("a:%d|%s", i, c.cells)), c.want)
	}
}

func TestALabelIsTheAnswerOfItsRow(t *testing.T) {
	f := querytest.Empty(t)
	key := f.WriteRow("", "", "a:1|name=Praha", "b:1|name=Prague", "c:1|name=Prague")
	wantLabel(f, key, "Prague")

	retired := assertion.RowKey("", 2, assertion.Hash{})
	f.Write(&assertion.Alias{Name: retired, Canonical: key})
	wantLabel(f, retired, "Prague")

	f.Write(&assertion.Settlement{Subject: key, Predicate: "name", Value: new(assertion.Text("Prag")), Reason: "checked"})
	wantLabel(f, key, "Prag")
	answer := querytest.Run(f, label.Answer, query.AnswerRequest{Ask: querytest.Ask(key, "people"), Lens: query.ParsedDefaultLens})
	if answer.Label != "Prag" {
		t.Errorf("an answer has the label %q", answer.Label)
	}

	f.Write(&assertion.Settlement{Subject: key, Predicate: "name", Value: new(assertion.Reference("stemedb:unknown")), Reason: "checked"})
	wantLabel(f, key, "")

	tied := f.WriteRow("", "", "a:2|name=Wien", "b:2|name=Vienna")
	if got := querytest.Run(f, new(label.AnyRow).Texts, tied); !slices.Equal(query.SortedSet(got), []string{"Vienna", "Wien"}) {
		t.Errorf("a tied row is found by %q", got)
	}
}

func TestWhatMayNotBeShownIsNoLabel(t *testing.T) {
	f := querytest.Empty(t)
	for i, c := range []struct {
		admission assertion.Admission
		want      string
	}{
		{assertion.Admission{Findings: []assertion.Finding{{Code: "low_quality"}}}, "Ann"},
		{assertion.Admission{Findings: []assertion.Finding{{Code: "prompt_injection"}}}, ""},
		{assertion.Admission{Findings: []assertion.Finding{{Code: "low_quality"}}, Quarantine: true}, ""},
	} {
		record := fmt.Sprint("a:", i)
		key := f.WriteRow("", "", record, fmt.Sprint("b:", i))
		f.Write(&assertion.Admitted{Entry: querytest.Says(record, "name", "Ann", "a"), Admission: c.admission})
		wantLabel(f, key, c.want)
	}

	key, name := f.WriteRow("", "", "a:9|phone=555"), querytest.Says("a:9", "name", "Clara", "a")
	f.Write(name)
	wantLabel(f, key, "Clara")
	f.Write(&assertion.Erasure{ID: "aaaaaaaaaaaaaaaa", Reason: "asked", Claims: []assertion.Hash{name.ContentHash()}})
	wantLabel(f, key, "")
}

func TestARestrictedKeySeesOnlyTheLabelsThatItMayRead(t *testing.T) {
	f := querytest.Empty(t)
	key := f.WriteRow("hr/", "", "a:1|name=Ann")
	nameless := f.WriteRow("hr/", "", "a:2|phone=555")
	f.Write(querytest.Says("legal/case", "name", "Bob", "court"), &assertion.Alias{Name: "legal/case", Canonical: nameless})
	for scope, want := range map[string][2]string{"": {"Ann", "Bob"}, "hr/": {"Ann", ""}, "hr/row:": {}, "hr/a:": {}, "legal/": {}} {
		f.Options.Scope = scope
		wantLabel(f, key, want[0])
		wantLabel(f, nameless, want[1])
	}
}

func TestNothingIsReadForOtherSubjects(t *testing.T) {
	var withoutView query.Reader
	text, err := label.Of(withoutView, "row:boat")
	key, among, failed := label.Among(withoutView, []string{"Ozempic", "Semaglutide"})
	if text+key+among != "" || err != nil || failed != nil {
		t.Errorf("got %q, %q, %q, %v and %v", text, key, among, err, failed)
	}
}

func TestRowsAreFoundByTheirLabelsOnly(t *testing.T) {
	f := querytest.Empty(t)
	if querytest.Run(f, func(r query.Reader, _ int) (bool, error) { return label.AnyRows(r) }, 0) {
		t.Error("an empty database has rows")
	}
	country := f.WriteRow("", "", "a:1|name=Georgia", "b:1|name=Georgia")
	f.WriteRow("", "", "a:2|name=Tbilisi|country=Georgia")
	outvoted := f.WriteRow("", "", "a:3|name=Georgia", "b:3|name=Sakartvelo", "c:3|name=Sakartvelo")
	f.Write(querytest.Says("Peach State", "name", "Georgia", "a"))
	var questions []assertion.Question
	for _, q := range []string{"a:1|name", "b:1|name", "a:2|country", "a:3|name", "Peach State|name"} {
		subject, predicate, _ := strings.Cut(q, "|")
		questions = append(questions, assertion.Question{Subject: subject, Predicate: predicate})
	}

	got := querytest.Run(f, func(r query.Reader, text string) ([]v1.LabelledRow, error) { return label.Rows(r, text, questions) }, " GEORGIA")
	if want := []v1.LabelledRow{{Key: country, Label: "Georgia", Records: []string{"a:1", "b:1"}}}; querytest.AsJSON(got) != querytest.AsJSON(want) {
		t.Errorf("the rows with the label are %+v", got)
	}
	named, want := querytest.Run(f, label.RowsNamedBy, questions), query.SortedSet([]string{country, outvoted})
	if len(named) != 2 || named[0].Key != want[0] || named[1].Key != want[1] {
		t.Errorf("the questions name the rows %+v", named)
	}
}

func TestARowWhoseRecordsAreGoneKeepsItsPredicate(t *testing.T) {
	f := querytest.Empty(t)
	key, entries := querytest.MatchedRow("", "firm", "a:1|firm=Cedar Works|name=Ann")
	f.Write(entries...)
	f.Write(querytest.Supersede(entries[0].(*assertion.Assertion), assertion.Retracts, querytest.Now))
	wantLabel(f, key, "Cedar Works")
}

func TestAnImportedRowIsLabelledUnderItsID(t *testing.T) {
	f := querytest.Empty(t)
	want := func(subject, want string) {
		t.Helper()
		if got := querytest.Run(f, new(label.AnyRow).Of, subject); got != want {
			t.Errorf("the label of %s is %q, want %q", subject, got, want)
		}
	}
	germany := querytest.Says("eu/DE", "name", "Germany", "atlas")
	france := querytest.Says("eu/FR", "Title", "France", "atlas")
	f.Write(germany, france, querytest.Says("user", "name", "Alice", "chat"), &assertion.Alias{Name: "eu/DEU", Canonical: "eu/DE"})
	f.Write(querytest.Importing(germany), querytest.Importing(france))
	key := f.WriteRow("", "", "atlas:1|name=Rye")
	for subject, text := range map[string]string{"eu/DE": "Germany", "eu/FR": "France", key: "Rye", "atlas:1": "", "eu/DEU": "", "user": "", "none": ""} {
		want(subject, text)
	}
	wantLabel(f, "eu/DE", "") // which is what answers and files have

	f.Write(&assertion.Settlement{Subject: "eu/DE", Predicate: "name", Value: new(assertion.Text("Deutschland")), Reason: "checked"})
	f.Write(&assertion.Erasure{ID: "aaaaaaaaaaaaaaaa", Reason: "asked", Claims: []assertion.Hash{france.ContentHash()}})
	want("eu/FR", "")
	for scope, text := range map[string]string{"": "Deutschland", "eu/": "Deutschland", "hr/": ""} {
		f.Options.Scope = scope
		want("eu/DE", text)
	}
}
