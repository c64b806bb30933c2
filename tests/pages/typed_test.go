package pages

import (
	"encoding/json"
	"net/http"
	"net/url"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestATypedNameIsJoinedInItsSpellingInUse(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	for _, town := range []string{"Dunmere", "Dunmere Town", "Gull Haven"} {
		s.state("ada", draft(town, "county", assertion.Text("Fife"), "A list with "+town))
	}
	b := s.signIn(rootKey)
	join := func(typed string) *page { return b.open("/console/entity?name=Dunmere").press("Join", "name", typed) }

	join("dunmere ").status(http.StatusBadRequest).shows("the name of this subject").lacks("canonical")
	join("Dunmere Town ").shows("The names are joined", "Dunmere Town is an alias").lacks("No claim is about")
	join("gull haven").shows("The names are joined", "Gull Haven is an alias").lacks("No claim is about")
	join("Old Quay").shows("No claim is about “Old Quay” yet")
	b.open(question("Dunmere", "county")).shows("3 claims")
}

func TestATypedValueTakesTheTypeOfItsQuestion(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	s.state("ada", draft("Hut", "cost", assertion.Number(12.5), "A guide"))
	b := s.signIn(rootKey)

	for _, c := range []struct{ predicate, kind, typed, want string }{
		{"cost", "", "12.50", `"Number","value":12.5`},
		{"version", "", "12.50", `"Text","value":"12.50"`},
		{"cost", "Text", "12.5", `"Text","value":"12.5"`},
		{"cost", "Number", "9007199254740993", "would lose digits"},
		{"cost", "Number", "7 m", "must be a number"},
	} {
		asked := url.Values{"field": {"value"}, "subject": {"Hut"}, "predicate": {c.predicate}, "type": {c.kind}, "value": {c.typed}}
		if got := b.open("/console/state/names?" + asked.Encode()).raw; !strings.Contains(got, c.want) {
			t.Errorf("%+v is read as %s", c, got)
		}
	}

	b.open(question("Hut", "cost")).submit("Settle", "value", "12.50", "reason", "Asked").shows("The question is settled")
	s.answers("Hut", "cost", "12.5 settled")
}

func TestAClaimOnALabelIsOfferedItsRow(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	s.loadTowns()

	var near []struct {
		Subject string
		Doubt   bool
	}
	s.must(nil, json.Unmarshal([]byte(s.signIn(rootKey).open("/console/state/near?subject=alderminster&predicate=mayor").raw), &near))
	if len(near) != 1 || !assertion.IsRowKey(near[0].Subject) || !near[0].Doubt {
		t.Errorf("the form offers %+v", near)
	}
}

func TestTheAuditLogTakesAPartOfAKeysName(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	s.key(v1.KeyRequest{Name: "Winter intern", Role: assertion.RoleReadOnly})
	s.signIn(s.key(v1.KeyRequest{Name: "Summer intern", Role: assertion.RoleReadOnly}).Secret).open(s.dispute("drug"))
	b := s.signIn(rootKey)

	b.open("/console/audit?by=summ").shows("this page shows “Summer intern”").in("reads").shows("subject=drug")
	b.open("/console/audit?by=intern").shows("No API key is called", "Winter intern").lacks("No read").click("Summer intern").shows("subject=drug")
	b.open("/console/audit?by=nobody").shows("No API key is called “nobody”").lacks("No read")
	b.open("/console/audit?by=winter+intern").shows("No read in these logs").lacks("No API key")
}
