package find_test

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/paging"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestFindComparesAmountsWithoutADescription(t *testing.T) {
	f := querytest.New(t)
	for predicate, values := range map[string][]string{
		"rent":   {"80 EUR", "€700", "1.5k EUR"},
		"fee":    {"80 EUR", "700 EUR", "90 USD"},
		"notice": {"28 days", "3 months", "36 h"},
		"height": {"4808 m", "900 m", "15,000 ft"},
		"cargo":  {"7 MT", "12 MT", "7 kg"},
		"opened": {"25 November 2023", "2023-11-26", "2023-11-25"},
	} {
		for i, value := range values {
			a := querytest.Dose(string(rune('a'+i)), 0, assertion.Regulatory)
			a.Predicate, a.Object, a.Signatures = predicate, assertion.Text(value), nil
			a.Sign(claimtest.Key("catalogue"), now)
			f.Write(a)
		}
	}
	for _, test := range []struct{ where, sort, want, note string }{
		{"rent<200", "", "a", ""},
		{"rent>=700 EUR", "", "bc", ""},
		{"rent=1500 euros", "", "c", ""},
		{"rent", "rent", "cba", ""},
		{"fee<200", "", "a", "taken to mean 200 EUR"},
		{"fee<200 USD", "", "c", "cannot compare"},
		{"fee", "fee", "bac", "each kind is sorted by itself"},
		{"notice=4 weeks", "", "a", ""},
		{"notice!=4 weeks", "notice", "bc", ""},
		{"height=15774 ft", "", "a", ""},
		{"height>1 km", "height", "ac", ""},
		{"cargo", "cargo", "cab", "sorted as texts"},
		{"opened=Nov 25, 2023", "", "ac", ""},
	} {
		found := querytest.Run(f, find.Find, find.FindRequest{
			Lens: f.Lens("skeptic"), Where: []string{test.where}, Sort: test.sort, Descending: true, Window: paging.Window{Limit: 10},
		})
		got, notes := "", strings.Join(found.Notes, "\n")
		for _, match := range found.Matches {
			got += match.Subject
		}
		if got != test.want || !strings.Contains(notes, test.note) || test.note == "" && notes != "" {
			t.Errorf("%s by %q: %q with the notes %q, want %q and %q", test.where, test.sort, got, notes, test.want, test.note)
		}
	}
}
