package tableview

import (
	"net/url"
	"strings"
	"testing"
)

func TestFiltersBecomeConditions(t *testing.T) {
	for filter, want := range map[Filter]string{
		{"price", "<", "20"}:      "price< 20",
		{"price", "any", ""}:      "price",
		{"price", "missing", ""}:  "! price",
		{"class", "in", "A, B"}:   "class= [A, B]",
		{"class", "in", "[A, B]"}: "class= [A, B]",
		{"class", "in", `"A, B"`}: `class= ["A, B"]`,
	} {
		params := url.Values{"column": {filter.Column}, "op": {filter.Operator}, "value": {filter.Value}}
		a, err := Parse(params)
		if got := a.Query().Where; err != nil || len(got) != 1 || got[0] != want {
			t.Errorf("%v became %q (%v), want %q", filter, got, err, want)
		}
	}
}

func TestAnAddressKeepsItsView(t *testing.T) {
	for given, want := range map[string]string{
		"entity=b%0D%0Aa*&entity=b&lens=default&page=1": "entity=b&entity=a%2A",
		"entity=*walnut*&sort=-price":                   "find=walnut&sort=-price",
		"find=&entity=":                                 "all=true",
		"page=2&all=true":                               "page=2",
		"import=" + strings.Repeat("ab", 32):            "import=" + strings.Repeat("ab", 32),
		"entity=*":                                      "entity=%2A",
		"find=+*oak*&entity=north/*":                    "entity=north%2F%2A&find=oak",
		"column=&op=%3D&value=&column=p&op=any&value=7": "column=p&op=any&value=",
	} {
		for _, query := range []string{given, want} {
			params, _ := url.ParseQuery(query)
			if a, err := Parse(params); err != nil || strings.TrimPrefix(a.String(), Path+"?") != want {
				t.Errorf("%s became %s (%v), want %s", query, a, err, want)
			}
		}
	}
}
