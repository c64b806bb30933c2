package pages

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// listed follows the pages of a list of memories, and returns what a pattern finds on each.
func listed(p *page, pattern string) (pages [][]string) {
	for {
		pages = append(pages, regexp.MustCompile(pattern).FindAllString(text(p.in("memories").root), -1))
		if !p.has("Next page") {
			return pages
		}
		p = p.click("Next page")
	}
}

func TestTheMemoryPageShowsOneScope(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	b := s.signIn(rootKey)
	text := assertion.Text
	b.remember("ada", "Bo", "allergy", "a call", text("shellfish"))
	b.remember("ada", "https://example.org/a", "title", "a visit", text("Tides"))
	b.chat(client.InScope(t.Context(), "bob/"), "", "My bicycle is green.")
	var history []any
	var numbers []string
	for i := range 60 {
		numbers = append(numbers, fmt.Sprintf("no%d.", i))
		history = append(history, "Understood, "+numbers[i])
	}
	ann := client.InScope(t.Context(), "ann/")
	b.chat(ann, `[{"subject":"me","predicate":"city","value":"Graz","quote":"Understood, no1."},
		{"subject":"me","predicate":"city","value":"Porto","action":"update","quote":"Understood, no2."}]`, history...)
	b.remember("ada", "ann/me", "pet", "a call", text("cat"))
	b.remember("ben", "ann/me", "pet", "a form", text("cat"))
	b.remember("ada", "ann/me", "car", "a call", text("van"))
	b.remember("ada", "ann/me", "car", "a call", text("bus"))

	facts := b.open("/console/memory").shows("Memory of ann", "Without a scope", "bob")
	facts.in("memories").shows("me · city Porto", "me · car bus", "Correct", "Forget").lacks("Understood", "Graz", "car van", "ann/", "shellfish", "Unnamed")
	if got := listed(facts, `pet cat|[0-9a-f]{12}`); !slices.Equal(got[0], []string{"pet cat"}) {
		t.Errorf("each fact must be listed once, and without a hash: %q", got)
	}
	b.open("/console/memory?scope=/").in("memories").shows("shellfish", "Tides").lacks("Porto")
	b.open("/console/memory?scope=bob").shows("There are no facts here").click("Conversations").shows("bicycle").lacks("Understood")
	b.open("/console/memory?scope=bob&find=Porto").shows("No memory matches")
	b.open("/console/memory?scope=/&find=Porto").shows("No memory matches")
	b.open("/console/memory?find=Porto").shows("ann/me")

	const message = `no\d+\. (Outdated )?\d`
	texts := facts.click("Conversations").lacks("bicycle")
	if got := listed(texts, message); len(got) != 1 || len(got[0]) != 20 {
		t.Errorf("the beginning of the conversation is %q", got)
	}
	whole := listed(texts.click("Read all 60 passages"), `no\d+\.`)
	if got := slices.Compact(slices.Concat(whole...)); len(whole) != 2 || !slices.Equal(got, numbers) {
		t.Errorf("the conversation reads %q", whole)
	}
	b.open("/console/memory?only=texts&cursor=x").status(http.StatusBadRequest)
}

func TestListsOfMemoriesFilterBeforeTheyPage(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	b := s.signIn(rootKey)
	var drafts []*client.ClaimBuilder
	for i := range 60 {
		drafts = append(drafts, draft(fmt.Sprint("guest", i), "room", assertion.Number(float64(i)), "the desk").At(year2020))
		drafts = append(drafts, draft(fmt.Sprint("ann/thing", i), "colour", assertion.Text("red"), "the desk").At(year2020))
	}
	s.stateAll("ada", drafts)
	b.counted("/")
	b.send(http.MethodPost, "/console/demo", "")
	for scope, pattern := range map[string]string{"/": `guest\d+ ·`, "ann": `thing\d+ ·`} {
		pages := listed(b.open("/console/memory?scope="+scope), pattern)
		all := slices.Concat(pages...)
		slices.Sort(all)
		if len(pages) != 2 || len(pages[0]) != 50 || len(all) != 60 || len(slices.Compact(all)) != 60 {
			t.Errorf("the scope %s has the pages %q", scope, pages)
		}
	}
}
