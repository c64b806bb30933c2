package pages

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func TestARuleCountsTheTiesThatItEnds(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	for subject, years := range map[string][2]float64{"Ashby": {1800, 1900}, "Brent": {1900, 1800}} {
		s.state("ada", draft(subject, "founded", assertion.Number(years[0]), "almanac").At(year2020))
		s.state("ben", draft(subject, "founded", assertion.Number(years[1]), "gazette").At(year2020))
	}

	b := s.signIn(rootKey)
	for _, source := range []string{"almanac", "gazette"} {
		b.open("/console/prefer?prefer="+client.SourceHash(source).String()).shows("That would change 2 answers today", "2 answers would change")
	}
}

func TestARuleIsNotMadeIfItWouldChangeOtherAnswersThanItsPreview(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	s.dispute("drug")
	old := s.signIn(rootKey).open("/console/prefer?prefer=" + assertion.SourceNamed("The trial").String()).shows("would change 1 answer today")

	s.must(s.api.Settle(t.Context(), &assertion.Settlement{Subject: "drug", Predicate: "rate", Value: new(assertion.Number(20)), Reason: "the label"}))
	s.dispute("another drug")
	again := old.submit("Make it a standing rule").status(http.StatusConflict).shows("would make other changes by now", "would change 1 answer today")
	again.submit("Make it a standing rule").shows("The rule is saved")
}

func TestAnOfferIsNotAcceptedIfARowThatItDoesNotListHasChanged(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	outvote := func(from, to int) {
		for source, capital := range map[string]string{"gazetteer": "Newtown", "blog": "Oldtown", "wiki": "Oldtown"} {
			var claims []*client.ClaimBuilder
			for i := from; i < to; i++ {
				claims = append(claims, draft(fmt.Sprintf("land%02d", i), "capital", assertion.Text(capital), source).At(year2020))
			}
			s.stateAll(source, claims)
		}
	}
	settle := func(i int) {
		s.must(s.api.Settle(t.Context(), &assertion.Settlement{Subject: fmt.Sprintf("land%02d", i), Predicate: "capital", Value: new(assertion.Text("Newtown")), Reason: "Checked"}))
	}

	outvote(0, 16)
	for i := range 5 {
		settle(i)
	}
	old := s.signIn(rootKey).open("/console/rules").shows("11 answers would change", "land14").lacks("land15")

	settle(15)
	outvote(16, 17)
	again := old.submit("Accept this rule").status(http.StatusConflict).shows("would make other changes by now", "11 answers would change")
	again.submit("Accept this rule").status(http.StatusOK)
}

func TestAnEditionIsNotSignedIfItWouldChangeOtherCellsThanItsPreview(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	keys := importFile(t, s, "id,v\na,1\nb,1\n", mapping.Mapping{Source: "list", SubjectColumn: "id", ValueColumns: []string{"v"}}, importer.Options{})
	a, b := s.answers("a", "v", "1 single_source"), s.answers("b", "v", "1 single_source")
	supersede := func(claim assertion.Hash, how assertion.SupersessionType, at uint64) {
		record := &assertion.Supersession{Superseded: claim, Type: how, Reason: "Checked", Timestamp: at}
		record.Sign(claimtest.Key("ada"))
		s.must(s.api.Supersede(t.Context(), record))
	}

	supersede(a, assertion.Retracts, year2020)
	p := s.signIn(rootKey).chooseFile("id,v\na,2\nb,2\n", "next_of", "list", "keys", keys).wouldSign(2)
	p.shows("1 added", "1 changed")

	supersede(a, assertion.Restores, year2020+1)
	supersede(b, assertion.Retracts, year2020)
	p.post("/console/import/prepare", p.fields()).status(http.StatusConflict).shows("would make other changes by now")
	p.set().wouldSign(2).shows("1 added", "1 changed")
}

func TestARuleCanBeMadeForSomeOfThePreviewedPredicates(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	var label, trial []*client.ClaimBuilder
	for i := range 60 { // more than each of 20 rules may list
		for p := range 20 {
			if p == 0 || i == 0 {
				subject, predicate := fmt.Sprint("drug", i), fmt.Sprint("rate", p)
				label = append(label, draft(subject, predicate, assertion.Number(20), "The label"))
				trial = append(trial, draft(subject, predicate, assertion.Number(44), "The trial").Confidence(0.7))
			}
		}
	}
	s.stateAll("ada", label)
	s.stateAll("ben", trial)

	b, prefer := s.signIn(rootKey), "/console/prefer?prefer="+assertion.SourceNamed("The trial").String()
	b.open(prefer).submit("Make it a standing rule", "on", "rate0").shows("The rule is saved")
	b.counted("/console/table?all=true").shows("On this page, standing rules decide 50 cells")
	b.open("/console/table?entity=drug1").shows("A standing rule decides 1 cell").lacks("On this page, a")
}

func TestAnInterruptedImportCountsWhatItHasStored(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	id, key := assertion.NewStageID(), claimtest.Key("ada")
	var claims []*assertion.Assertion
	for i := range 7 {
		claim, err := draft(fmt.Sprint("buoy", i), "colour", assertion.Text("red"), "chart").At(year2020).Sign(key)
		s.must(nil, err)
		claims = append(claims, claim)
	}
	s.must(s.api.AssertBatch(client.ForImport(t.Context(), id), claims))

	step := assertion.ImportStep{
		Import: id, Source: client.SourceHash("chart"), File: "buoys.csv", Action: assertion.ImportAdded, Timestamp: year2020,
		Hashes: []assertion.Hash{claims[0].ContentHash(), claims[1].ContentHash()},
	}
	step.Sign(key)
	s.must(s.api.RecordImport(t.Context(), []assertion.ImportStep{step}, false))

	s.signIn(rootKey).open("/console/imports").shows("at least 2").click("buoys.csv").shows("7 added", "This takes 7 claims out")
}

func TestTheListOfChangedAnswersHasEachOnce(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	var rows [][]string
	for i := range 1010 {
		rows = append(rows, []string{fmt.Sprintf("buoy%04d", i), "colour", "red"})
	}
	made := s.load("buoys.csv", jobSource{"chart", 0, rows})

	first := s.signIn(rootKey).open("/console/imports/"+made.String()+"?changes=all").shows("It changed 1,010 answers", "numbers 1 to 1,000")
	first.in("changed-answers").shows("buoy0000", "buoy0999").lacks("buoy1000")
	second := first.click("Next page").shows("numbers 1,001 to 1,010").lacks("Next page")
	second.in("changed-answers").shows("buoy1000", "buoy1009").lacks("buoy0999")
}

func TestAKeyThatHasSignedSeveralFilesIsNamedForItsSource(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	b, address := s.signIn(rootKey), "/console/source/"+client.SourceHash("chart").String()

	s.load("may.csv", jobSource{"chart", 0, [][]string{{"buoy", "colour", "red"}}})
	b.open(address).shows("Importer of may.csv")
	s.load("june.csv", jobSource{"chart", 0, [][]string{{"beacon", "colour", "green"}}})
	b.open(address).shows("Importer of chart").lacks("Importer of june.csv")
}

func TestComparingRowsOfTheTable(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	s.load("boats.csv", jobSource{"register", 0, [][]string{{"Star*", "mast", "1"}, {"Starling", "mast", "2"}, {"Tern", "mast", "3"}}})
	b := s.signIn(rootKey)
	p := b.open("/console/table?find=star").isTable("Subject mast", "Star* Starling")

	fields := fieldsOf(p.find("button", "Compare"))
	b.open("/console/table?"+fields.Encode()).isTable("Subject mast", "Star* Starling").shows("Tick the rows")

	fields.Set("entity", attribute(elements(p.in("table").root, "input")[0], "value"))
	b.open("/console/table?"+fields.Encode()).isTable("Subject mast", "Star*")
}
