package pages

import (
	"regexp"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func TestPagesSaySinceWhenAnAnswerHasHeld(t *testing.T) {
	s := start(t, 1)
	s.stateAll("ada", []*client.ClaimBuilder{draft("shop", "state", assertion.Text("open"), "The scan")})
	b := s.signIn(rootKey)

	const question = "/console/question?subject=shop&predicate=state"
	dated := regexp.MustCompile(`[Ss]ince \d+ \w+ \d{4}`)
	for _, address := range []string{"/console/table?show=state", question, question + "&brief=true"} {
		if dated.MatchString(b.open(address).raw) || !dated.MatchString(b.open(address+"&since=true").raw) {
			t.Errorf("%s must give the time on request, and only then", address)
		}
	}

	if !dated.MatchString(b.open(question).click("Since when?").raw) {
		t.Error("the link does not lead to the time")
	}
	b.open(question + "&since=true&as_of=2090").shows("open")
}
