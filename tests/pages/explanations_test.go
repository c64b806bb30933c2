package pages

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func TestTheQuestionPageShowsTheFiguresThatDecided(t *testing.T) {
	s := start(t, 1, "truth-interval", "1s")
	for i := range 30 {
		subject := fmt.Sprint("lighthouse ", i)
		for j, source := range []string{"The list of lights", "A pilot book", "A chart"} {
			height := i
			if j > 0 && i%(j+2) == 0 {
				height += 100 * j
			}
			s.state(source, draft(subject, "height", assertion.Number(float64(height)), source))
		}
	}
	b, address := s.signIn(rootKey), question("lighthouse 3", "height")
	b.open(address).shows("How fast old claims lose weight.", "Leaves out claims dated later.", "skeptic: the most weight of evidence").
		shows("reduced by ageing", "A trial or other peer-reviewed work. It weighs 0.85, and by default does not age.")
	b.open(address+"&lens=trust").shows("How far the agent is trusted", "0.80 0.50")

	// The leader may learn again at any time, so the page and the API are compared until they agree.
	s.WaitFor("the page to show the reliabilities that the API explains", func() bool {
		found, err := s.api.Query(t.Context(), client.Query{Subject: "lighthouse 3", Predicate: "height", Lens: "truth", Explain: true})
		s.must(nil, err)
		page := b.open(address + "&lens=truth")
		for _, voice := range found.Resolution.Explanation.Weights {
			if voice.Reliability == nil || !strings.Contains(text(page.root), fmt.Sprintf("0.80 %.2f %.2f", *voice.Reliability, *voice.Independence)) {
				return false
			}
		}
		page.in("values").shows("score 0.")
		page.shows("A few reliable sources can outweigh many others.")
		return true
	})
}
