package job_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

// towns writes two tables that share two towns, and returns a job that matches them.
func (s *site) towns() string {
	s.Helper()
	s.write("atlas.csv", "id,name\n1,Alderminster\n2,Birchington\n3,Coldharbour\n")
	s.write("survey.csv", "id,name\n1,Birchington\n2,Alderminster\n3,Wroxeter\n")
	return `sources:
  atlas: {file: atlas.csv, mapping: &towns {subject_column: id, value_columns: [name]}}
  survey: {file: survey.csv, mapping: *towns}
match: {by: name, prefix: town/}
`
}

func TestAJobMatchesItsRecordsAndOwnsTheirAliases(t *testing.T) {
	s := newSite(t)
	var events []string
	s.options.Matching = func() func() {
		events = append(events, "begun")
		return func() { events = append(events, "done") }
	}
	text := s.towns()
	report := s.load(text)
	if m := report.Matches; m == nil || m.Records != 6 || m.Rows != 4 || report.Warnings != nil {
		t.Fatalf("the matches are %+v, with the warnings %q", m, report.Warnings)
	}
	s.equal("what the caller heard", events, []string{"begun", "done"})
	s.equal("the aliases of records", len(s.aliases()), 6)

	s.options.Prune = true
	s.equal("the leftovers", s.loadAgain(text).Leftovers.Count(), 0)
	unmatched, _, _ := strings.Cut(text, "match:")
	s.equal("the aliases that are left without the matching", len(s.dryRun(unmatched).Leftovers.Aliases), 6)
}

func TestTheWarningsOfTheMatchingAreThoseOfTheLoad(t *testing.T) {
	s := newSite(t)
	s.write("atlas.csv", "name\nAlderminster\nAlderminster\n")
	s.write("survey.csv", "name\nWroxeter\n")
	report := s.dryRun("sources: {atlas: {file: atlas.csv, mapping: &towns {value_columns: [name]}}, survey: {file: survey.csv, mapping: *towns}}\nmatch: {by: name}")
	s.equal("the warnings", report.Warnings, []string{"the source atlas has no ids, so rows that are equal in every cell are one record; it repeats 1 row"})
}

func TestMatchingNeedsBothRoles(t *testing.T) {
	s := newSite(t)
	s.loadAs(assertion.RoleWrite, "")
	_, err := s.writingNothing(s.towns(), false)
	s.refused(err, "the API key may not store all of the job: changing its aliases needs the role reviewer")
}

func TestFaultsOfMatchingAreNamed(t *testing.T) {
	s := newSite(t)
	_, err := s.tryOpen(strings.Replace(s.towns(), "by: name, ", "", 1))
	s.refused(err, "job.yaml: match: ")
	_, err = s.writingNothing(s.towns()+"aliases: [{alias: 'town/atlas:1', canonical: Alderminster}]", false)
	s.refused(err, `"town/atlas:1" is a record, and "match" decides its row`)

	opened := s.open(s.towns())
	s.fails = func(r *http.Request) bool { return strings.Contains(r.URL.Path, "alias") }
	_, err = s.run(opened, false)
	s.refused(err, injected)

	s.options.Rematch = true
	_, err = s.tryOpen("name: wells")
	s.refused(err, `--rematch needs a job with the key "match"`)
}

func TestWhichCodesJoinRecords(t *testing.T) {
	for _, c := range []struct {
		one, other, mapping, description string
		rows                             int
	}{
		{"TBD", "TBD", "", "", 2},
		{"N/A", "N/A", "", "", 2},
		{"not known", "not known", "", "type: code, loose_text: true", 2},
		{"NA", "NA", "", "", 1},
		{"NA", "NA", "missing: [NA]", "type: code", 2},
		{"TBD", "TBD", "missing: [NA]", "", 2},
		{"TBD", "TBD", "missing: []", "", 1},
		{"TBD", "TBD", "columns: {tag: {missing: [XXX]}}", "", 1},
		{"12-34 (5)", "12345", "", "type: code", 2},
		{"12-34 (5)", "12345", "", "type: code, loose_text: true", 1},
		{"12-34 (5)", "12345", "", "loose_text: true", 1},
		{"A+", "A-", "", "type: code, loose_text: true", 2},
	} {
		s := newSite(t)
		s.write("a.csv", "id,name,tag\n1,Alderminster,"+c.one+"\n")
		s.write("b.csv", "id,name,tag\n1,Wroxeter,"+c.other+"\n2,Coldharbour,Z9\n")
		report := s.load(`sources:
  a: {file: a.csv, mapping: &m {subject_column: id, value_columns: [name, tag], ` + c.mapping + `}}
  b: {file: b.csv, mapping: *m}
match: {by: name, code: tag}
predicates: {tag: {` + c.description + `}}
`)
		if got := report.Matches.Rows - 1; got != c.rows {
			t.Errorf("%+v: the two records are in %d rows", c, got)
		}
	}
}

func TestWhichValuesKeepRecordsApart(t *testing.T) {
	for _, c := range []struct {
		land, mapping, description string
		rows                       int
	}{
		{"N/A", "", "", 1},
		{"-", "", "", 1},
		{"NA", "", "", 2},
		{"none", "", "", 2},
		{"-", "", "type: code", 2},
		{"-", "columns: {land: {missing: [XXX]}}", "", 2},
	} {
		s := newSite(t)
		s.write("a.csv", "id,name,tag,land\n1,Alderminster,K4,"+c.land+"\n")
		s.write("b.csv", "id,name,tag,land\n1,Wroxeter,K4,GB\n2,Coldharbour,Z9,GB\n")
		report := s.load(`sources:
  a: {file: a.csv, mapping: &m {subject_column: id, value_columns: [name, tag, land], ` + c.mapping + `}}
  b: {file: b.csv, mapping: *m}
match: {by: name, code: tag, equal: land}
predicates: {land: {` + c.description + `}}
`)
		if got := report.Matches.Rows - 1; got != c.rows {
			t.Errorf("%+v: the two records are in %d rows", c, got)
		}
	}
}
