package find_test

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestAliasWarnings(t *testing.T) {
	for name, c := range map[string]struct{ claims, predicate, scope, want string }{
		"values of one predicate":  {claims: "x country CA, y country Canada"},
		"names of one predicate":   {claims: "x country CA, y nation Canada"},
		"only subjects":            {claims: "CA size big, Canada size big"},
		"a predicate of codes":     {claims: "x country CA, y iso CA"},
		"another team's predicate": {claims: "a/x country CA, b/y state CA", scope: "a/"},
		"two predicates":           {claims: "x country Canada, y state ca", want: `values of "country", "state";`},
		"one subject":              {claims: "x country CA, Canada size big", want: `gives the subject "Canada" another name`},
		"two subjects":             {claims: "x country CA, CA size big, Canada size big", want: "merges the two subjects"},
		"references":               {claims: "x seat CA, CA size big, Canada size big"},
		"references and texts":     {claims: "x seat CA, y state CA", want: `values of "seat", "state";`},
		"for one predicate":        {claims: "x country CA, y state CA, CA size big", predicate: "country"},
		"for a misspelt predicate": {claims: "x country CA", predicate: "cuontry", want: "no claim has the predicate"},
		"for a predicate of codes": {claims: "x iso CA", predicate: "iso"},
		"for a predicate of dates": {claims: "x born CA", predicate: "born", want: "has the type date"},
	} {
		t.Run(name, func(t *testing.T) {
			f := querytest.Empty(t)
			alias := &assertion.Alias{Name: "CA", Canonical: "Canada", Predicate: c.predicate}
			f.Write(alias, &assertion.Schema{Name: "country", Aliases: []string{"nation"}}, &assertion.Schema{Name: "iso", Type: assertion.TypeCode},
				&assertion.Schema{Name: "born", Type: assertion.TypeDate}, &assertion.Schema{Name: "seat", Type: assertion.TypeEntity})
			for claim := range strings.SplitSeq(c.claims, ",") {
				words := strings.Fields(claim)
				f.Write(querytest.Says(words[0], words[1], words[2], "crm"))
			}
			f.Options.Scope = c.scope
			got := ""
			for _, warning := range querytest.Run(f, find.AliasWarnings, alias) {
				got += warning.Message
			}
			if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
