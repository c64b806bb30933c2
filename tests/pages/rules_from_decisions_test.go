package pages

import (
	"fmt"
	"net/http"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestTheDeskOffersARuleThatTheDecisionsFavour(t *testing.T) {
	s := start(t, 1)
	for i := range 7 {
		subject := fmt.Sprint("land", i)
		s.state("ada", draft(subject, "capital", assertion.Text("Newtown"), "atlas"))
		s.state("ben", draft(subject, "capital", assertion.Text("Oldtown"), "blog"))
		s.state("cy", draft(subject, "capital", assertion.Text("Oldtown"), "wiki"))
	}
	b := s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleReviewer, Name: "Rae"}).Secret)
	b.open("/console/work?sort=truth").shows("7 disputes wait").lacks("suggest a standing rule")
	for i := range 5 {
		s.must(s.api.Settle(t.Context(), &assertion.Settlement{Subject: fmt.Sprint("land", i), Predicate: "capital", Value: new(assertion.Text("Newtown")), Reason: "Checked"}))
	}
	b.open("/console/work").shows("The decisions suggest a standing rule", "prefer atlas for capital")
	s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleReadOnly, Name: "Rob"}).Secret).open("/console/rules").shows("On offer").lacks("Accept this rule")
	b.send(http.MethodPost, "/console/accept-rule", "offer=votes").status(http.StatusConflict)

	rules := b.open("/console/work").click("Standing rules").shows("wins 5 and loses 0 of 5 decisions", "2 answers would change", "land6")
	rules.press("Accept this rule").shows("The rule is accepted").lacks("On offer")
	b.open("/console/work").shows("0 disputes").lacks("suggest a standing rule")
}

func TestTheDeskTestsASourceBeforeItOffersIt(t *testing.T) {
	s := start(t, 1)
	for i := range 5 {
		subject := fmt.Sprint("tie", i)
		s.state("ada", draft(subject, "capital", assertion.Text("Newtown"), "atlas"))
		s.state("ben", draft(subject, "capital", assertion.Text("Oldtown"), "blog"))
		s.must(s.api.Settle(t.Context(), &assertion.Settlement{Subject: subject, Predicate: "capital", Value: new(assertion.Text("Newtown")), Reason: "Checked"}))
	}
	s.state("ada", draft("clearland", "capital", assertion.Text("Newtown"), "atlas"))
	for _, source := range []string{"blog", "wiki", "forum", "guide", "almanac"} {
		s.state(source, draft("clearland", "capital", assertion.Text("Oldtown"), source))
	}
	b := s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleReviewer, Name: "Rae"}).Secret)
	b.open("/console/work").shows("atlas wins 5 and loses 0", "would overturn 1 answer", "clearland", "Your decision tests the rule").lacks("suggest a standing rule")
	b.open("/console/work?subject=tie*").lacks("clearland")
	b.open("/console/work?kind=decision").lacks("clearland")
	b.open("/console/rules").shows("Not tested enough", "clearland").lacks("Accept this rule")

	b.open("/console/work").press("Settle on Newtown").shows("The decisions suggest a standing rule").lacks("Your decision tests the rule")
}
