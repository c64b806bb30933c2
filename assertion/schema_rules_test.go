package assertion

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
)

func TestStandingRulesStayUnlessAWriteNamesThem(t *testing.T) {
	const both = `,"prefer":["a","b"],"lens":"recency"`
	for _, c := range []struct{ before, written, stored, inForce string }{
		{both, ``, both, both},
		{both, `,"prefer":["c"]`, `,"prefer":["c"],"lens":"recency"`, `,"prefer":["c"],"lens":"recency"`},
		{both, `,"prefer":[]`, `,"prefer":[],"lens":"recency"`, `,"lens":"recency"`},
		{both, `,"lens":""`, `,"prefer":["a","b"],"lens":"default"`, `,"prefer":["a","b"]`},
		{`,"prefer":[],"lens":""`, ``, `,"prefer":[],"lens":"default"`, ``},
		{both, `,"removed":true`, `,"removed":true`, `,"removed":true`},
		{both + `,"removed":true`, ``, ``, ``},
		{`,"changes":true,"rivals_within":"1h"`, ``, ``, ``},
	} {
		const start = `{"name":"p","values":"one"`
		read := func(fields string) *Schema {
			p, err := DecodeSchemaJSON([]byte(start + fields + "}"))
			if err != nil {
				t.Fatal(err)
			}
			return p
		}
		fields := func(p *Schema) string {
			text, _ := json.Marshal(p)
			return strings.TrimPrefix(string(text[:len(text)-1]), start)
		}
		stored := read(c.written).Keeping(read(c.before))
		if got, inForce := fields(stored), fields(stored.InForce()); got != c.stored || inForce != c.inForce {
			t.Errorf("%s after %s: %s is stored and %s is in force, want %s and %s", c.written, c.before, got, inForce, c.stored, c.inForce)
		}
	}
}

func TestRivalSeconds(t *testing.T) {
	for within, want := range map[string]uint64{"": 86400, "1d": 86400, "24h": 86400, "1h30m": 5400, "0s": 0} {
		if got := (&Schema{Changes: true, RivalsWithin: within}).RivalSeconds(); got != want {
			t.Errorf("%q is %d seconds, want %d", within, got, want)
		}
	}
}

func TestErasingTheNameOfAPreferredSourceKeepsTheRule(t *testing.T) {
	p := &Schema{Name: "p", Aliases: []string{"q"}, Prefer: []string{"codes", "Notes of Mira Lang"}}
	before := p.Preferred()
	Redact(p, 1<<slices.Index(Texts(p), "Notes of Mira Lang"))
	if strings.Contains(p.Prefer[1], "Mira") || p.Prefer[0] != "codes" || !slices.Equal(p.Preferred(), before) {
		t.Errorf("the rule is %q after the erasure", p.Prefer)
	}
}
