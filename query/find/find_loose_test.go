package find_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/paging"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestFindHonoursLooseText(t *testing.T) {
	f := querytest.New(t)
	f.Write(&assertion.Predicate{Name: "town", Values: assertion.ValuesOne, LooseText: true})
	for i, value := range []string{"Besançon-Viotte", "Besancon Viotte", "Évry 2", "Evry -2"} {
		for _, predicate := range []string{"town", "label"} {
			a := querytest.Dose(string(rune('a'+i)), 0, assertion.Regulatory)
			a.Predicate, a.Object, a.Signatures = predicate, assertion.Text(value), nil
			a.Sign(claimtest.Key("gazetteer"), now)
			f.Write(a)
		}
	}
	for where, want := range map[string]string{
		"town=besancon, viotte": "ab", "town!=Besancon/Viotte": "cd", "town~çon vio": "ab", "town=Evry 2": "c", "town~Évry": "cd",
		"label=Besancon Viotte": "b", "label~Évry": "c",
	} {
		got := ""
		for _, match := range querytest.Run(f, find.Find, find.FindRequest{Lens: f.Lens("skeptic"), Where: []string{where}, Window: paging.Window{Limit: 10}}).Matches {
			got += match.Subject
		}
		if got != want {
			t.Errorf("%s: %q, want %q", where, got, want)
		}
	}
}
