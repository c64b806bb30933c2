package pages

import (
	"fmt"
	"net/http"
	"net/url"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func TestTheDeskKeepsItsPlaceAndUndoes(t *testing.T) {
	s := start(t, 1)
	for i := range 23 {
		s.dispute(fmt.Sprintf("drug %02d", i))
	}
	s.state("ada", draft("drug 00", "form", assertion.Text("pill"), "A leaflet").Metadata(map[string]string{"title": "A leaflet", "quote": "Swallow it whole"}))
	s.state("ben", draft("drug 00", "form", assertion.Text("syrup"), "The trial"))
	b := s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleReviewer, Name: "Rae"}).Secret)

	b.open("/console/work").shows("24 disputes wait", "Swallow it whole").click("Next page").shows("drug 22")
	b.open("/console/work?predicate=form").shows("1 dispute waits").in("queue").lacks("rate")
	b.open("/console/work?subject=drug+1*").shows("10 disputes wait")
	b.open("/console/work?source=A+leaflet").shows("1 dispute waits")

	done := b.open("/console/work?subject=drug+07").press("Settle on 44", "reason", "The newer study").shows("drug 07 · rate is settled on 44", "0 disputes")
	b.open(done.Request.URL.RequestURI()).press("Undo").shows("Undone", "is open again", "1 dispute waits")
	b.open("/console/decisions?by=rae").shows("Rae", "Reopened", "Settled on 44", "The newer study")
	b.open("/console/decisions?subject=DRUG+07&predicate=Rate").shows("The newer study")
	b.open("/console/work?subject=DRUG+07").shows("1 dispute waits")
	b.open("/console/decisions?by=nobody").shows("No decision passes")
}

func TestPreferringASourceIsUndoneAsOne(t *testing.T) {
	s := start(t, 1)
	for _, subject := range []string{"a", "b", "c", "d", "e"} {
		s.dispute(subject)
	}
	s.state("ada", draft("f", "rate", assertion.Number(1), "The label"))
	s.state("cy", draft("f", "rate", assertion.Number(2), "A blog"))
	b := s.signIn(rootKey)
	form := url.Values{"back": {"/console/work"}, "place": {"0"}, "reason": {"Trials are better"}}
	for _, n := range elements(b.open("/console/work").root, "option") {
		if text(n) == "The trial" {
			form.Set("prefer", attribute(n, "value"))
		}
	}
	preview := b.open("/console/prefer?prefer="+form.Get("prefer")).shows("Prefer The trial", "Of 6 disputes, 5 would be settled", "1 dispute left out")
	for _, n := range elements(preview.root, "input") {
		if attribute(n, "name") == "decide" {
			form.Add("decide", attribute(n, "value"))
		}
	}
	form["decide"] = form["decide"][:4] // e is unticked
	colleague := func(subject string) {
		s.must(s.api.Settle(t.Context(), &assertion.Settlement{Subject: subject, Predicate: "rate", Value: new(assertion.Number(20)), Reason: "By the label", By: "Cy"}))
	}
	colleague("a")
	s.dispute("g") // the preview has not shown it
	b.send(http.MethodPost, "/console/prefer", form.Encode()).shows("3 questions are settled", "1 question had changed", "3 disputes wait")

	colleague("b")
	b.open("/console/decisions").shows("3 questions at once", "2 unchanged since").press("Undo all").shows("2 questions are as they were", "1 question had changed")
	b.open("/console/work").shows("5 disputes wait")
	b.open(question("b", "rate")).shows("20 Settled", "By the label")
}

func TestPreferringASourceOffersAStandingRule(t *testing.T) {
	s := start(t, 1)
	s.dispute("a")
	s.state("cy", draft("a", "rate", assertion.Number(1), "A blog"))
	s.state("dee", draft("a", "rate", assertion.Number(1), "A forum"))
	b := s.signIn(rootKey)
	b.open("/console/prefer?prefer="+assertion.SourceNamed("The trial").String()).press("Make it a standing rule", "on", "rate").shows("The rule is saved", "0 disputes wait")
	b.open(question("a", "rate")).shows(`A standing rule prefers the source "The trial"`)
	b.open(question("a", "rate") + "&lens=skeptic").lacks("A standing rule prefers")
	b.open("/console/work?kind=outvoted").shows("1 dispute in which a preferred source is outvoted")

	// A form that was opened before the rule was made does not clear it.
	b.send(http.MethodPost, "/console/describe", url.Values{"back": {"/console/predicate?name=rate"}, "name": {"rate"}, "type": {"number"}}.Encode()).shows("Preferred sources", "The trial")
}

func TestTheFormRefusesAValueOfTheWrongTypeAndSettlesOnAList(t *testing.T) {
	s := start(t, 1)
	address := s.dispute("a")
	b := s.signIn(rootKey)
	form := url.Values{"back": {address}, "subject": {"a"}, "predicate": {"rate"}, "value": {"2o"}, "reason": {"Measured"}}
	b.send(http.MethodPost, "/console/settle", form.Encode()).shows("Nothing was stored", "the type number")
	for _, n := range elements(b.open(address).root, "input") {
		if attribute(n, "name") == "also" {
			form.Add("also", attribute(n, "value"))
		}
	}
	form.Set("force", "on")
	form.Set("denied", "on")
	b.send(http.MethodPost, "/console/settle", form.Encode()).shows("The question is settled.", "not 2o, 20, 44 Settled")
	if got, err := s.api.Answer(t.Context(), client.Query{Subject: "a", Predicate: "rate"}); err != nil || len(got.Shown) != 3 || got.Verdict != v1.VerdictSettled {
		t.Errorf("%+v, %v", got, err)
	}
}

func TestADecisionInTheConsoleCanEnd(t *testing.T) {
	s := start(t, 1)
	address := s.dispute("a")
	b := s.signIn(rootKey)
	form := url.Values{"back": {address}, "subject": {"a"}, "predicate": {"rate"}, "value": {"20"}, "reason": {"For now"}, "valid_until": {"soon"}}
	b.send(http.MethodPost, "/console/settle", form.Encode()).shows("The date cannot be read")

	form.Set("valid_until", "2090-03")
	b.send(http.MethodPost, "/console/settle", form.Encode()).shows("The question is settled.", "until 1 Mar 2090")
	b.open("/console/decisions?ends_before=2090-04").shows("For now", "until 1 Mar 2090")
	b.open("/console/decisions?ends_before=2090-02").lacks("For now")

	// To keep a decision does not prolong it.
	held, err := s.api.Answer(t.Context(), client.Query{Subject: "a", Predicate: "rate"})
	if err != nil {
		t.Fatal(err)
	}
	form = url.Values{"back": {address}, "subject": {"a"}, "predicate": {"rate"}, "last_decision": {fmt.Sprint(held.LastDecision)}}
	b.send(http.MethodPost, "/console/keep", form.Encode()).shows("until 1 Mar 2090: For now (confirmed)")
}

func TestTheDeskAdvisesOnSpellings(t *testing.T) {
	s := start(t, 1)
	for predicate, values := range map[string][2]string{"town": {"Malmö", "Malmo"}, "account": {"QX12 3400", "QX123400"}, "form": {"pill", "syrup"}} {
		s.state("ada", draft("shop", predicate, assertion.Text(values[0]), "A leaflet"))
		s.state("ben", draft("shop", predicate, assertion.Text(values[1]), "The register"))
	}

	b := s.signIn(rootKey)
	b.open("/console/work?predicate=town").shows("differ only in accents").click("give the predicate a schema").shows("Ignore accents and punctuation")
	b.open("/console/work?predicate=account").shows("differ only in spaces", "with the type code and “Ignore")
	b.open("/console/work?predicate=form").shows("syrup").lacks("give the predicate a schema")
}

func TestAnOverlapIsSavedWithAWarning(t *testing.T) {
	b := start(t, 1).signIn(rootKey)
	describe := func(name, alias string) *page {
		form := url.Values{"back": {"/console/predicate?name=" + name}, "name": {name}, "aliases": {alias}}
		return b.send(http.MethodPost, "/console/describe", form.Encode())
	}
	describe("hue", "tincture").lacks("is also a name")
	saved := describe("colour", "hue").shows("The schema is saved", "is also a name", "tincture")

	for _, n := range elements(saved.root, "textarea") {
		if attribute(n, "name") == "aliases" && n.FirstChild.Data != "hue\n" {
			t.Errorf("the form would store the aliases %q", n.FirstChild.Data)
		}
	}
}
