package query_test

import (
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestAScopeListsTheNamesThatItsAgentsGaveThemselves(t *testing.T) {
	f := querytest.Empty(t)
	naming := func(signer, named, name string) *assertion.Assertion {
		return querytest.ClaimOf(signer + ": " + assertion.AgentSubjectPrefix + claimtest.Agent(named).String() + " name " + name)
	}
	f.Write(querytest.ClaimOf("ann: a/x size 1"), querytest.ClaimOf("bob: a/y size 1"), querytest.ClaimOf("cat: b/x size 1"),
		naming("ann", "ann", "Ann"), naming("bob", "bob", "Bob"), naming("cat", "cat", "Cat"), naming("ann", "bob", "Robert"))
	for scope, want := range map[string][]string{"a/": {"Ann", "Bob"}, "b/": {"Cat"}, "c/": nil, "": {"Ann", "Bob", "Cat", "Robert"}} {
		f.Options.Scope = scope
		for _, limit := range []int{1, 10} {
			var got []string
			for req := (query.Request{Ask: query.Ask{Filter: query.Under(assertion.AgentSubjectPrefix, assertion.AgentNamePredicate)}, Limit: limit}); len(got) < 10; {
				page := querytest.Run(f, query.Reader.Query, req)
				for _, claim := range page.Assertions {
					got = append(got, claim.Object.String())
				}
				req.Cursor = page.NextCursor
				if req.Cursor == "" || len(page.Assertions) != limit {
					break
				}
			}
			slices.Sort(got)
			if !slices.Equal(got, want) {
				t.Errorf("scope %q in pages of %d: %v, want %v", scope, limit, got, want)
			}
		}
	}
	if query.AsksForAgentNames(query.Under("agent:", "size")) || query.AsksForAgentNames(query.Under("b/", "name")) {
		t.Error("other claims than the names of agents are read outside the scope")
	}
}
