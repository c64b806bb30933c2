package pages

import (
	"fmt"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// cells are those of the table that have an answer, each as its mark, its value and its title.
func (p *page) cells() (cells []string) {
	for _, td := range elements(p.in("table").root, "td") {
		for _, link := range elements(td, "a") {
			cells = append(cells, text(link)+", "+attribute(link, "title"))
		}
	}
	return cells
}

func (p *page) hasCells(wanted ...string) *page {
	p.b.t.Helper()
	all := strings.Join(p.cells(), "\n")
	for _, cell := range wanted {
		if !strings.Contains(all, cell) {
			p.b.t.Errorf("%s has no cell %q:\n%.1500s", p.Request.URL, cell, all)
		}
	}
	return p
}

// evidence is what the script shows when the cell whose text begins with a label is selected.
func (p *page) evidence(label string) *page {
	p.b.t.Helper()
	return p.b.open(attribute(p.in("table").find("a", label), "href") + "&brief=true").in("cell")
}

func (p *page) headings() string {
	var headings []string
	for _, th := range elements(elements(p.in("table").root, "thead")[0], "th") {
		headings = append(headings, text(th))
	}
	return strings.Join(headings, " ")
}

// jobSource is the edition of one source in a load. A row is a subject followed by predicates and values.
type jobSource struct {
	name     string
	position uint64
	rows     [][]string
}

// load records the editions of some sources as one import, and returns its id.
func (s *site) load(file string, sources ...jobSource) assertion.Hash {
	s.t.Helper()
	id, key := client.SourceHash(file), claimtest.Key("ada")
	for i, source := range sources {
		hash := client.SourceHash(source.name)
		added := assertion.ImportStep{Import: id, Source: hash, File: file, Action: assertion.ImportAdded, Timestamp: year2020}
		var claims []*assertion.Assertion
		for _, row := range source.rows {
			for at := 1; at < len(row); at += 2 {
				claim, err := draft(row[0], row[at], assertion.Text(row[at+1]), source.name).At(year2020).Sign(key)
				s.must(nil, err)
				claims = append(claims, claim)
				added.Hashes = append(added.Hashes, claim.ContentHash())
			}
		}
		s.must(s.api.AssertBatchWithSources(s.t.Context(), claims, map[assertion.Hash]string{hash: source.name}))
		edition := assertion.ImportStep{
			Import: id, Source: hash, File: file, Action: assertion.ImportEdition, Timestamp: year2020, Position: source.position, Last: i == len(sources)-1,
		}
		added.Sign(key)
		edition.Sign(key)
		s.must(s.api.RecordImport(s.t.Context(), []assertion.ImportStep{added}, false))
		s.must(s.api.RecordImport(s.t.Context(), []assertion.ImportStep{edition}, false))
	}
	return id
}

func TestATableIsPlainSmallAndInTheOrderOfItsJob(t *testing.T) {
	s := start(t, 1)
	atlas, survey := jobSource{name: "atlas", position: 1}, jobSource{name: "survey", position: 2}
	for i := range 60 {
		town := fmt.Sprintf("town:%02d", i)
		atlas.rows = append(atlas.rows, []string{town, "name", fmt.Sprint("Town ", i), "river", "Avon", "height", "120", "founded", "1200", "area", "3"})
		survey.rows = append(survey.rows, []string{town, "county", "Kent", "height", "120"})
	}
	survey.rows[0] = append(survey.rows[0], "river", "Ouse", "founded", "1300")
	atlas.rows[59] = []string{"town:59", "zip", "TN1", "name", "Town 59"}
	s.load("second.csv", survey)
	s.load("first.csv", atlas)
	s.state("ben", draft("town:01", "advice", assertion.Text("Go by train"), "A diary"))
	s.must(s.api.SetRules(t.Context(), "founded", []string{"survey", "atlas"}, ""))
	s.must(s.api.SetRules(t.Context(), "county", nil, "recency"))

	b := s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleReadOnly}).Secret)
	p := b.counted("/console/table?all=true").hasCells("Avon, Single source", "120, Confirmed", "?Avon or Ouse, Tied", "decided by a standing rule")
	for _, view := range []*page{p, p.click("Next page")} {
		if got, want := view.headings(), "name zip river height founded area county advice"; got != want {
			t.Errorf("%s has the columns %q, want %q", view.Request.URL, got, want)
		}
	}
	if marks := len(elements(p.in("table").root, "i")); marks != 1 {
		t.Errorf("%d cells have a mark, but only one needs attention", marks)
	}
	p.shows("Tied: 1 cell").evidence("?Avon").shows("Tied", "Answer Ouse survey").click("All claims").in("claims").shows("atlas", "survey")

	const bytesPerCell = 200 // which includes the headings of the rows and the rest of the page
	const names = 50         // which are in the first column
	if cells := len(p.cells()) + names; cells != 301 || len(p.raw) > cells*bytesPerCell {
		t.Errorf("the page has %d bytes for %d cells, but may have %d for each of 301", len(p.raw), cells, bytesPerCell)
	}

	b.open("/console/rules").in("in-force").shows("founded Prefer survey, then atlas.", "county Use the lens recency.").lacks("river").
		click("Where it is outvoted").shows("in which a preferred source is outvoted")
	s.must(s.api.SetRules(t.Context(), "founded", []string{}, ""))
	s.must(s.api.SetRules(t.Context(), "county", nil, assertion.DefaultLens))
	b.open("/console/rules").shows("No standing rule is in force")
}
