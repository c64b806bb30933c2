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

func TestThePreviewOfARuleCountsWhatItsButtonChanges(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	var weak, strong []*client.ClaimBuilder
	for i := range 14 {
		subject := fmt.Sprint("pier", i)
		if i >= 3 { // these are no disputes, because the logbook hardly counts against the harbour master
			strong = append(strong, draft(subject, "berths", assertion.Number(4), "The harbour master").Source("The harbour master", assertion.Regulatory).Confidence(1))
		} else {
			strong = append(strong, draft(subject, "berths", assertion.Number(4), "The pilot").Source("The pilot", assertion.Anecdotal).Confidence(0.5))
		}
		weak = append(weak, draft(subject, "berths", assertion.Number(6), "A logbook").Source("A logbook", assertion.Anecdotal).Confidence(0.4))
	}
	s.stateAll("ada", strong)
	s.stateAll("ben", weak)

	b := s.signIn(rootKey)
	b.open("/console/table?verdict=open").shows("3 subjects")
	prefer := "/console/prefer?prefer=" + client.SourceHash("A logbook").String()
	b.open(prefer+"&subject=pier1").shows("That would change 14 answers today", "pier13", "Of 1 dispute")
	b.open(prefer).shows("That would change 14 answers today", "Of 3 disputes").press("Make it a standing rule", "on", "berths")

	b.open(prefer + "&predicate=berths").shows("already prefers this source for berths").lacks("Make it a standing rule")
	b.counted("/").shows("No dispute waits")
	b.open("/console/table?verdict=open").shows("No subject fits")
	b.open("/console/table?verdict=open&show=berths").shows("No subject fits")
	b.open("/console/table?verdict=disputed").shows("pier1")
}

func TestThePreviewAddsUpTheRulesForSeveralPredicates(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	s.dispute("drug")
	s.state("ada", draft("drug", "dose", assertion.Number(1), "The label"))
	s.state("ben", draft("drug", "dose", assertion.Number(2), "The trial").Confidence(0.7))

	s.signIn(rootKey).open("/console/prefer?prefer="+client.SourceHash("The trial").String()).shows("That would change 2 answers today").
		press("Make it a standing rule", "on", "dose", "on", "rate").shows("The rule is saved", "0 disputes wait")
}

func TestARuleLeavesChallengedDecisionsWaiting(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	s.dispute("drug")
	s.must(s.api.Settle(t.Context(), &assertion.Settlement{Subject: "drug", Predicate: "rate", Value: new(assertion.Number(20)), Reason: "the label"}))
	s.state("cy", draft("drug", "rate", assertion.Number(31), "A new study"))

	s.signIn(rootKey).open("/console/prefer?predicate=rate&prefer="+client.SourceHash("A new study").String()).
		shows("That would change 0 answers today", "1 challenged decision would still wait")
}

func TestAnEditionCountsAndListsAllTheAnswersThatItChanged(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	var rows [][]string
	for i := range 130 {
		rows = append(rows, []string{fmt.Sprintf("buoy%03d", i), "colour", "red"})
	}
	made := s.load("buoys.csv", jobSource{"chart", 0, rows})

	p := s.signIn(rootKey).open("/console/imports/" + made.String()).shows("It changed 130 answers")
	p.in("changed-answers").lacks("buoy129")
	p.click("List all changed answers").in("changed-answers").shows("buoy000")
}

func TestATableIsSortedByAColumnThatBeginsWithAMinus(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	s.load("drift.csv", jobSource{"log", 0, [][]string{{"a", "-drift", "2", "drift", "1"}, {"b", "-drift", "1", "drift", "0"}, {"c", "-drift", "3", "drift", "2"}}})

	p := s.signIn(rootKey).open("/console/table?show=-drift").click("-drift").isTable("Subject -drift", "b a c").lacks("highest first")
	p.click("-drift").isTable("Subject -drift", "c a b").shows("highest first")
	if !strings.HasPrefix(p.click("Download CSV").raw, "\ufeffsubject") {
		t.Error("the CSV file has no byte order mark")
	}
}

func TestAListOfPrefixesIsNoPrefix(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	s.key(v1.KeyRequest{Role: assertion.RoleWrite, SubjectPrefix: "Smith, Jo/"})
	s.signIn(rootKey).open("/console/access").press("Create the key", "name", "both", "role", "write", "prefix", "north/, south/").
		status(http.StatusBadRequest).shows("has only one prefix").lacks("subject_prefix")
}

func TestATeamOpensAScopeWithinItsPrefix(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	s.remember("planner", "shop/ann/user", "city", "chat", assertion.Text("Ghent"))
	s.remember("planner", "shop/bob/user", "city", "chat", assertion.Text("Leeds"))

	team := s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleReadOnly, SubjectPrefix: "shop/"}).Secret)
	team.open("/console/memory?scope=shop").shows("Ghent", "Leeds")
	team.open("/console/memory?scope=shop/ann").shows("Ghent").lacks("Leeds")
	team.open("/console/memory?scope=bank").status(http.StatusForbidden).shows("outside the subjects")
}
