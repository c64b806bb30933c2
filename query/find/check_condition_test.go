package find_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query/find"
)

func TestWhichConditionsPassBeforeTheirClaimsAreStored(t *testing.T) {
	schemas := map[string]*assertion.Schema{
		"advisory": {Type: assertion.TypeEntity}, "severity": {Allow: []string{"LOW", "HIGH"}, Ordered: true}, "score": nil,
	}
	lookUp := func(name string) (*assertion.Schema, bool, error) {
		schema, inUse := schemas[name]
		return schema, inUse, nil
	}

	for _, c := range []struct {
		condition             string
		passes, passesLenient bool
	}{
		{"advisory.severity>LOW", true, true},
		{"!advisory.score<7.5", true, true},
		{"advisory.score<high", false, false},
		{"advisory.vendor=Acme", false, true},
		{"score.severity", false, true},
	} {
		strict, lenient := find.CheckCondition(c.condition, false, lookUp), find.CheckCondition(c.condition, true, lookUp)
		if (strict == nil) != c.passes || (lenient == nil) != c.passesLenient {
			t.Errorf("%s: %v, and if lenient: %v", c.condition, strict, lenient)
		}
	}
}
