package pages

import (
	"net/http"
	"sync"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// holds checks what the form of a button would send for some fields, given as names and values.
func (p *page) holds(label string, want ...string) *page {
	p.b.t.Helper()
	fields := fieldsOf(p.find("button", label))
	for i := 0; i < len(want); i += 2 {
		if got := fields.Get(want[i]); got != want[i+1] {
			p.b.t.Errorf("the form %q has %s=%q, want %q", label, want[i], got, want[i+1])
		}
	}
	return p
}

// submit is press with all fields, of which the given ones are replaced.
func (p *page) submit(label string, typed ...string) *page {
	p.b.t.Helper()
	button := p.find("button", label)
	fields := fieldsOf(button)
	for i := 0; i < len(typed); i += 2 {
		fields.Set(typed[i], typed[i+1])
	}
	return p.b.send(http.MethodPost, actionOf(button), fields.Encode())
}

func TestADecisionRestsOnTheValuesThatItsPageHasShown(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	address := s.dispute("drug")
	b := s.signIn(rootKey)

	desk, single := b.open("/console/work"), b.open(address)
	s.state("cy", draft("drug", "rate", assertion.Number(31), "A cohort"))
	single.submit("Settle", "value", "2o", "reason", "By <the> book").status(http.StatusBadRequest).holds("Settle", "value", "2o", "reason", "By <the> book")
	single.submit("Settle", "reason", "By the book").status(http.StatusConflict).holds("Settle", "reason", "By the book").lacks("You had typed")
	again := desk.submit("Settle on 44", "reason", "The newer study").status(http.StatusConflict).shows("Nothing was changed", `"31"`, "Settle on 31")

	s.dispute("another drug")
	again.submit("Settle on 44").shows("is settled on 44")
	b.open("/console/decisions").shows("The newer study")

	s.state("dee", draft("drug", "rate", assertion.Number(7), "A poster"))
	challenged := b.open("/console/work?kind=decision")
	s.state("eve", draft("drug", "rate", assertion.Number(8), "A talk"))
	challenged.press("Keep").status(http.StatusConflict).press("Keep").shows("is settled on 44")
}

func TestASchemaFormKeepsBothSidesChanges(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	s.dispute("drug")
	b := s.signIn(rootKey)

	old := b.open("/console/predicate?name=rate")
	s.must(s.api.ChangePredicate(t.Context(), "rate", map[string]any{"type": "number", "unit": "%"}))
	old.submit("Save", "description", "How often").shows("is saved").holds("Save", "unit", "%", "description", "How often")
	old.submit("Save", "type", "text").status(http.StatusConflict).shows("type was set to number", "unit was set to %").holds("Save", "type", "text", "unit", "%")

	b.open("/console/predicate?name=rate").submit("Save", "tolerance", "a bit").status(http.StatusBadRequest).holds("Save", "tolerance", "a bit", "unit", "%")
}

func TestAPairThatNoLongerWaitsIsNotJoined(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	s.loadTowns()
	b := s.signIn(rootKey)

	var answers []*page
	old := b.open("/console/work?kind=pairs")
	for _, button := range old.posting() {
		if text(button) == "Same" && fieldsOf(button).Get("a") == "atlas:2" {
			answers = append(answers, b.send(http.MethodPost, actionOf(button), fieldsOf(button).Encode()))
		}
	}
	if len(answers) != 2 {
		t.Fatalf("%d pairs wait", len(answers))
	}
	answers[0].shows("are the same")
	answers[1].status(http.StatusConflict).shows("Nothing was changed", "no longer wait")
}

func TestAMemoryIsCorrectedOnlyAsItWasShown(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	b := s.signIn(rootKey)
	b.chat(client.InScope(t.Context(), "ann/"), `[{"subject":"me","predicate":"allergy","value":"nuts","quote":"allergic to nuts"}]`, "I am allergic to nuts.")
	b.open("/console/memory").submit("Save the correction", "value", "shellfish").shows("allergy shellfish", "still has the old words").lacks("previously")

	s.remember("ada", "bo/me", "home", "a call", assertion.Text("Graz"))
	old := b.open("/console/memory?scope=bo")
	s.remember("ada", "bo/me", "home", "a call", assertion.Text("Porto"))
	old.submit("Save the correction", "value", "Linz").status(http.StatusConflict).shows("Porto", "You had typed: Linz")
	s.answers("bo/me", "home", "Porto single_source")
}

func TestClicksAtTheSameTimeMakeOneKey(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	form := s.signIn(rootKey).open("/console/access")

	var clicks sync.WaitGroup
	for range 4 {
		clicks.Go(func() { form.submit("Create the key", "name", "Noor").shows("The API key for Noor") })
	}
	clicks.Wait()
	form.b.open("/console/access").shows("2 valid keys")

	limited := []string{"name", "Noor", "role", "write", "days", "7", "sources", "A shop\r\nA blog"}
	form.submit("Create the key", limited[:4]...).status(http.StatusCreated)
	form.submit("Create the key", limited...).status(http.StatusCreated)
	form.submit("Create the key", limited...).status(http.StatusOK)
}

func TestARuleIsMadeOnlyWithTheEffectThatItsPreviewHasShown(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	s.dispute("drug")
	old := s.signIn(rootKey).open("/console/prefer?prefer=" + assertion.SourceNamed("The trial").String())

	s.dispute("another drug")
	again := old.submit("Make it a standing rule").status(http.StatusConflict).shows("would change 2 answers by now")
	again.submit("Make it a standing rule").shows("The rule is saved")
}
