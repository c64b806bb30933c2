package pages

import (
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestMatchedRowsAreShownAndFoundByTheirLabels(t *testing.T) {
	s := start(t, 1)
	key := func(round int) string { return assertion.RowKey("t/", round, assertion.Hash{}) }
	for round, name := range []string{"<b>Cedar</b>", "Dunlin", "Dunlin"} {
		record := "t/atlas:" + string(rune('1'+round))
		s.state("ada", draft(record, "name", assertion.Text(name), "The atlas"))
		s.must(s.api.SetAlias(t.Context(), &assertion.Alias{Name: record, Canonical: key(round)}))
	}
	s.dispute("t/atlas:1")
	cedar := "<b>Cedar</b> " + key(0)

	for _, access := range []v1.KeyRequest{{Role: assertion.RoleReviewer}, {Role: assertion.RoleReviewer, SubjectPrefix: "t/"}} {
		b := s.signIn(s.key(access).Secret)
		for _, path := range []string{
			"/console/work", "/console/work?subject=<b>cedar</b>", "/console/table", "/?q=rate",
			"/console/entity?name=<b>cedar</b>", question("<b>Cedar</b>", "rate"),
		} {
			b.open(path).shows(cedar)
		}
		b.open("/console/table?find=ceda").shows(cedar).lacks("Dunlin")
		b.open("/console/entity?name=Dunlin").shows("Which", key(1), key(2), "t/atlas:3")
		b.open(question("Dunlin", "name")).click("Dunlin " + key(2)).shows("Dunlin " + key(2) + " · name")
	}
	s.signIn(rootKey).open("/console/work?subject=Dunlin").shows("give a key", key(1))

	stranger := s.signIn(s.key(v1.KeyRequest{Role: assertion.RoleReviewer, SubjectPrefix: "u/"}).Secret)
	stranger.open("/console/entity?name=Dunlin").lacks(key(1))
	stranger.open("/console/entity?name=" + key(0)).lacks("Cedar")
}

func TestRowsWithIDsShowTheirLabelsOnceAndAreSortedByThem(t *testing.T) {
	s := start(t, 1)
	s.load("countries.csv", jobSource{name: "atlas", rows: [][]string{
		{"AA", "capital", "Atlantis"},
		{"CZ", "name", "Czechia", "capital", "Prague"},
		{"DE", "name", "Germany", "capital", "Berlin"},
		{"FR", "title", "France", "capital", "Paris"},
	}}, jobSource{name: "guide", rows: [][]string{{"CZ", "name", "Czechland"}, {"DE", "capital", "Bonn"}}})
	s.state("ben", draft("user", "name", assertion.Text("Alice"), "A chat"))
	b := s.signIn(rootKey)
	wantOrder := func(p *page, want string) {
		t.Helper()
		var ids []string
		for _, box := range elements(p.in("table").root, "input") {
			ids = append(ids, attribute(box, "value"))
		}
		if got := strings.Join(ids, " "); got != want {
			t.Errorf("%s has the rows %s, want %s", p.Request.URL, got, want)
		}
	}

	p := b.counted("/console/table?all=true").shows("Germany DE", "France FR", "Alice", "in 3 columns").lacks("Alice user")
	wantOrder(p, "CZ FR DE AA user")
	if all := text(p.in("table").root); strings.Count(all, "Germany") != 1 || strings.Count(all, "France") != 1 {
		t.Errorf("a label is repeated in %s", all)
	}
	p.evidence("?").shows("Czechia", "Czechland")
	wantOrder(p.in("table").click(strings.Fields(p.headings())[0]).shows("sorted by label"), "DE FR CZ AA user")
	wantOrder(b.open("/console/table?show=capital").shows("Germany DE"), "CZ FR DE AA")
	wantOrder(b.open("/console/table?find=germany"), "DE")
	for _, path := range []string{"/console/work", "/console/entity?name=DE", question("DE", "capital")} {
		b.open(path).shows("Germany DE")
	}
}
