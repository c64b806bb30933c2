package pages

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func (p *page) isTable(headings, subjects string) *page {
	p.b.t.Helper()
	got := p.headings() + ": " + strings.Join(p.subjects(), " ")
	if want := headings + ": " + subjects; got != want {
		p.b.t.Errorf("%s has %q, want %q", p.Request.URL, got, want)
	}
	return p
}

func TestTheTableOpensOnTheLatestDataSet(t *testing.T) {
	s := start(t, 1)
	s.load("atlas.csv",
		jobSource{"atlas", 1, [][]string{{"red/town:1", "state", "Kent", "river", "Ouse"}, {"red/town:2", "state", "Fife", "river", "Tay"}}},
		jobSource{"census", 2, [][]string{{"red/town:3", "state", "Fife"}}})
	lakes := s.load("<b>lakes.csv", jobSource{"survey", 0, [][]string{{"blue/Ness", "state", "Moray", "depth", "230"}, {"blue/Awe", "depth", "94"}}})
	s.state("ben", draft("blue/Ness", "depth", assertion.Text("227"), "A diary").At(year2020))

	b := s.signIn(rootKey)
	b.counted("/")
	p := b.open("/console/table").shows("Data set <b>lakes.csv", "Jobs atlas, census Imports <b>lakes.csv Prefixes blue/* red/*").lacks("Reset").
		isTable("Subject state depth", "blue/Awe blue/Ness").hasCells("230")
	p.evidence("?2").shows("survey", "A diary")
	if file := p.file(); len(file) != 3 || len(file[0]) != 7 {
		t.Errorf("the file of the data set is %q", file)
	}

	p.click("atlas, census").isTable("Subject state river", "red/town:1 red/town:2 red/town:3").
		click("river").isTable("Subject state river", "red/town:1 red/town:2 red/town:3").click("Reset").shows("Data set atlas, census")
	p.click("red/*").shows("Data set red/*").lacks("chosen by name").isTable("Subject state river", "red/town:1 red/town:2 red/town:3")
	p.click("All subjects").shows("Data set All subjects", "5 subjects in 3 columns")
	b.open("/console/imports/" + lakes.String()).click("Open its subjects").shows("2 subjects")
	b.open("/console/table?find=town&import=" + lakes.String()).click("Look among all subjects").shows("3 subjects")

	// The links of version 0.7 name no data set.
	b.open("/console/table?show=state").shows("4 subjects in 1 column")
	b.open("/console/table?import=lakes").status(http.StatusBadRequest).shows("choose a data set")

	// A later load of the job has only the source that has changed.
	s.load("census.csv", jobSource{"census", 2, [][]string{{"red/town:4", "state", "Avon"}}})
	b.counted("/")
	b.open("/console/table").shows("Data set atlas, census", "red/town:1", "red/town:4").lacks("Ness")

	team := s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleReadOnly, SubjectPrefix: "red/"}).Secret)
	team.counted("/")
	team.crawl("/console/table", 1, func(p *page) { p.status(http.StatusOK).lacks("blue/", "lakes", "survey", "depth") })
	team.open("/console/table").shows("Prefixes red/town:*")
	team.open("/console/table?import="+lakes.String()).status(http.StatusBadRequest).shows("There is no import").lacks("blue/", "lakes")
}

func TestAMostlyEmptyPageListsEachSubjectWithItsAnswers(t *testing.T) {
	s := start(t, 1)
	var drafts []*client.ClaimBuilder
	for i := range 50 {
		drug, town := fmt.Sprintf("drug:%02d", i), fmt.Sprintf("town:%02d", i)
		drafts = append(drafts, draft(drug, fmt.Sprint("effect_", i), assertion.Text("<i>mild"), "The label"),
			draft(town, "river", assertion.Text("Tay"), "The atlas"))
	}
	s.stateAll("ada", drafts)
	s.dispute("drug:07")

	b := s.signIn(rootKey)
	b.counted("/")
	p := b.open("/console/table").shows("100 subjects").lacks("no room").hasCells("effect 49 <i>mild, Single source", "rate *20, Disputed")
	if p.headings() != "Subject Answers" || len(p.cells()) != 51 {
		t.Errorf("the page has %d answers under %q", len(p.cells()), p.headings())
	}
	if file := p.file(); len(file) != 101 || len(file[0]) != 1+3*52 {
		t.Errorf("its file has %d lines and %d columns", len(file), len(file[0]))
	}

	if next := p.click("Next page").shows("Rows 51 to 100", "leaves out 51 empty columns"); next.headings() != "Subject river" {
		t.Errorf("the towns have the columns %q", next.headings())
	}
	if chosen := b.open("/console/table?show=effect_1&show=effect_2&show=rate"); chosen.headings() != "Subject effect 1 effect 2 rate" {
		t.Errorf("the chosen columns became %q", chosen.headings())
	}
}
