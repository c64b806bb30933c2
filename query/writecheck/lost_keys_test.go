package writecheck_test

import (
	"cmp"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query/writecheck"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// byMemory marks claims as a memory does.
func byMemory(claims []*assertion.Assertion) []*assertion.Assertion {
	for _, a := range claims {
		metadata := `{"agent":"` + a.Signatures[0].AgentID.Short() + `"`
		if rest, has := strings.CutPrefix(string(a.SourceMetadata), "{"); has {
			a.SourceMetadata = []byte(metadata + "," + rest)
		} else {
			a.SourceMetadata = []byte(metadata + "}")
		}
	}
	return claims
}

func TestALostKeyStopsOnlyWhatWouldLeaveItsClaimInPlace(t *testing.T) {
	for name, tc := range map[string]struct {
		predicate, old, claims, updates, replaces string
		// oldName and name are those of the two keys.
		oldName, name          string
		plain, restricted, all bool
		want                   bool
	}{
		"another value":               {old: "x at=-9", claims: "y", want: true},
		"the same value":              {old: "x at=-9", claims: "x"},
		"the value that it had last":  {old: "x at=-9; y at=-8", claims: "y"},
		"another source":              {old: "x at=-9", claims: "y source=2"},
		"the same list":               {predicate: "many", old: "x+y at=-9", claims: "x+y"},
		"a shorter list":              {predicate: "many", old: "x+y+z at=-9", claims: "x+y", want: true},
		"a further value":             {predicate: "many", old: "x at=-9", claims: "y"},
		"an update":                   {old: "x at=-9", updates: "y source=2", want: true},
		"an update that agrees":       {old: "x at=-9; y at=-8", updates: "y source=2"},
		"an older update":             {old: "x at=-9", updates: "y source=2 at=-9000"},
		"an update of what has ended": {old: "x at=-9 until=-5", updates: "y source=2"},
		"a denial of its value":       {old: "x at=-9", updates: "x denied source=2", want: true},
		"a denial of another value":   {old: "x at=-9", updates: "y denied source=2"},
		"replacing its value":         {predicate: "many", old: "x at=-9", updates: "y source=2", replaces: "x", want: true},
		"replacing another value":     {predicate: "many", old: "x at=-9", updates: "y source=2", replaces: "z"},
		"anything in the scope":       {old: "x at=-9", all: true, want: true},
		"no memory":                   {old: "x at=-9", claims: "y", plain: true},
		"the same name":               {old: "x at=-9", claims: "y", oldName: "ada", name: "ada", want: true},
		"another name":                {old: "x at=-9", claims: "y", oldName: "ada", name: "bob"},
		"only the old key is named":   {old: "x at=-9", claims: "y", oldName: "ada"},
		"only the new key is named":   {old: "x at=-9", claims: "y", name: "ada"},
		"a team's key":                {old: "x at=-9", updates: "y", name: "ada", restricted: true, want: true},
		"a team's other source":       {old: "x at=-9", updates: "y source=2", name: "ada", restricted: true},
	} {
		t.Run(name, func(t *testing.T) {
			f, predicate := newFixture(t), cmp.Or(tc.predicate, "one")
			old := f.claims(predicate, tc.old)
			if !tc.plain {
				old = byMemory(old)
			}
			if tc.oldName != "" {
				old = append(old, f.claims("name", tc.oldName+" on=agent:"+claimtest.Agent("owner").String())...)
			}
			f.store(old)

			unsigned := func(statements string) (claims []assertion.Assertion) {
				if statements == "" {
					return nil
				}
				for _, a := range f.claims(predicate, statements) {
					a.Signatures = nil
					claims = append(claims, *a)
				}
				return claims
			}
			req := v1.SignerCheckRequest{Name: tc.name, Claims: unsigned(tc.claims), Updates: unsigned(tc.updates), All: tc.all}
			if tc.replaces != "" {
				req.Replaces = []assertion.ObjectValue{assertion.Text(tc.replaces)}
			}

			for key, want := range map[string]bool{"new": tc.want, "owner": false} {
				req.AgentID = claimtest.Agent(key)
				got := querytest.Run(f.Fixture, writecheck.FindLostKey, writecheck.LostKeyRequest{SignerCheckRequest: req, CannotStateName: tc.restricted})
				if (got.LostKey != nil) != want {
					t.Errorf("the key %q gets %+v", key, got.LostKey)
				}
			}
		})
	}
}
