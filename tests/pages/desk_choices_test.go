package pages

import (
	"net/http"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestTheDeskDecidesOnlyTheDisputedValuesOfAList(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	s.must(s.api.ChangePredicate(t.Context(), "colour", map[string]any{"values": "many"}))
	s.state("ada", draft("Flag", "colour", assertion.Text("red"), "A book"))
	s.state("ada", draft("Flag", "colour", assertion.Text("blue"), "A book"))
	s.state("ben", draft("Flag", "colour", assertion.Text("blue"), "A photo").Metadata(map[string]any{assertion.MetaDenies: true}))

	desk := s.signIn(rootKey).open("/console/work").shows("Not in dispute: red", "Settle on blue").lacks("Settle on red")
	if strings.Contains(desk.raw, "valid_until") {
		t.Error("a decision on a list is offered an end")
	}
	desk.submit("Settle on not blue").shows("is settled on not blue", "0 disputes")
	desk.b.open(question("Flag", "colour")).in("answer").shows("red")
}

func TestADecisionOnAListWithoutASchemaKeepsItsOtherValues(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	s.remember("ada", "Flag", "colour", "A book", assertion.Text("red"), assertion.Text("blue"))
	s.state("ben", draft("Flag", "colour", assertion.Text("blue"), "A photo").Metadata(map[string]any{assertion.MetaDenies: true}))

	s.signIn(rootKey).open("/console/work").shows("Not in dispute: red").lacks("Settle on red").submit("Settle on blue").shows("0 disputes")
	s.answers("Flag", "colour", "blue, red settled")
}

func TestADecisionAtTheDeskCanEnd(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	s.dispute("drug")
	b := s.signIn(rootKey)

	b.open("/console/work").submit("Settle on 44", "valid_until", "soon").status(http.StatusBadRequest).
		holds("Settle on 44", "valid_until", "soon").submit("Settle on 44", "valid_until", "2090-03").shows("until 1 Mar 2090")

	s.state("cy", draft("drug", "rate", assertion.Number(31), "A cohort"))
	b.open("/console/work").submit("Keep", "valid_until", "2091").shows("until 1 Jan 2091")
}

func TestDecisionsMadeAtOnceAreUndoneFromAnyList(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	s.dispute("drug 1")
	s.dispute("drug 2")
	b := s.signIn(rootKey)
	b.open("/console/prefer?prefer="+assertion.SourceNamed("The trial").String()).submit("Settle the ticked", "reason", "Newer")

	b.open("/console/decisions").click("2 questions at once").shows("Undo all 2")
	b.open("/console/decisions?subject=drug+2").press("Undo all 2").shows("2 questions are as they were")
}

func TestAHistoryEndsAtItsDateAndNamesItsSources(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	s.state("ada", draft("Hut", "beds", assertion.Number(4), "A guide").At(year2020))
	s.must(s.api.Settle(t.Context(), &assertion.Settlement{Subject: "Hut", Predicate: "beds", Value: new(assertion.Number(5)), Reason: "Counted"}))
	b, address := s.signIn(rootKey), question("Hut", "beds")

	b.open(address + "&history=as_of").in("history").shows("Counted")
	b.open(address + "&history=as_of&as_of=2021").in("history").lacks("Counted")

	for beds := range 4 { // several within a second, unless the machine is very slow
		s.state("ada", draft("Inn", "beds", assertion.Number(float64(beds)), "A guide").At(year2020+uint64(beds)))
	}
	for _, row := range elements(b.open(question("Inn", "beds")+"&history=known_at").in("history").shows("From A guide").root, "tr")[1:] {
		for _, link := range elements(row, "a") {
			b.open(attribute(link, "href")).in("answer").shows(text(elements(row, "b")[0]) + " Single source")
		}
	}
}

func TestTiedValuesKeepTheirQuotes(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	s.state("ada", draft("Drive", "size", assertion.Text(`5" disk`), "A book").At(year2020))
	s.state("ben", draft("Drive", "size", assertion.Text(`8" disk`), "A photo").At(year2020))
	b := s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleReviewer}).Secret)

	for _, address := range []string{question("Drive", "size"), "/console/work", "/console/table", "/console/entity?name=Drive"} {
		b.open(address).shows(`5" disk`).lacks(`\"`)
	}
}
