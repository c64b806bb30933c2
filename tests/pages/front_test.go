package pages

import (
	"net/http"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func TestTheFrontPageBeginsWithWhatNeedsADecision(t *testing.T) {
	s := start(t, 1)
	s.load("atlas.csv", jobSource{"atlas", 1, [][]string{{"t/Avon", "river", "Ouse"}}})
	root := s.signIn(rootKey)
	root.counted("/").lacks("STEMEDB_ROOT_API_KEY").shows("What needs a decision", "No dispute waits").lacks("memories", "doubtful", "quarantine")

	s.dispute("t/drug")
	team := s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleReadOnly, SubjectPrefix: "t/"}).Secret)
	for _, b := range []*browser{root, team} {
		p := b.counted("/")
		var sections []string
		for _, section := range elements(p.root, "section") {
			sections = append(sections, attribute(section, "id"))
		}
		got := text(elements(p.root, "h1")[0]) + ": " + strings.Join(sections, " ")
		if got != "What needs a decision: disputes verdicts predicates imports memories" {
			t.Errorf("the front page is %q", got)
		}
		p.in("disputes").shows("t/drug").click("Review 1 open dispute").in("queue").shows("t/drug")
	}
}

func TestTheFrontPageCallsOnlyMemoriesMemories(t *testing.T) {
	s := start(t, 1)
	b := s.signIn(rootKey)
	b.counted("/").click("API reference").status(http.StatusOK).shows("curl 'http://localhost:18180/v1/health'")

	remembered := map[string]string{"agent": claimtest.Agent("ada").Short()}
	s.state("ada", draft("Jon", "city", assertion.Text("Graz"), "chat").Metadata(remembered))
	b.counted("/").shows("Newest memories", "API reference")

	s.dispute("drug")
	b.counted("/").shows("Newest claims").lacks("memories")
}

func TestSearchShowsJoinedSubjectsUnderOneName(t *testing.T) {
	s := start(t, 1)
	s.state("ada", draft("Aldertn", "river", assertion.Text("Senn"), "A map"))
	s.must(s.api.SetAlias(t.Context(), &assertion.Alias{Name: "Aldertn", Canonical: "Alderton"}))
	s.signIn(rootKey).open("/?q=Senn").shows("Alderton · river").lacks("Aldertn")
}
