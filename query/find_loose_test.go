package query_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func TestFindHonoursLooseText(t *testing.T) {
	f := newFixture(t)
	f.write(&assertion.Predicate{Name: "town", Values: assertion.ValuesOne, LooseText: true})
	for i, value := range []string{"Besançon-Viotte", "Besancon Viotte", "Évry 2", "Evry -2"} {
		for _, predicate := range []string{"town", "label"} {
			a := dose(string(rune('a'+i)), 0, assertion.Regulatory)
			a.Predicate, a.Object, a.Signatures = predicate, assertion.Text(value), nil
			a.Sign(claimtest.Key("gazetteer"), now)
			f.write(a)
		}
	}
	for where, want := range map[string]string{
		"town=besancon, viotte": "ab", "town!=Besancon/Viotte": "cd", "town~çon vio": "ab", "town=Evry 2": "c", "town~Évry": "cd",
		"label=Besancon Viotte": "b", "label~Évry": "c",
	} {
		got := ""
		for _, match := range run(f, query.Reader.Find, query.FindRequest{Lens: f.lens("skeptic"), Where: []string{where}, Window: query.Window{Limit: 10}}).Matches {
			got += match.Subject
		}
		if got != want {
			t.Errorf("%s: %q, want %q", where, got, want)
		}
	}
}
