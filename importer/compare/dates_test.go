package compare

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestAStoredDateThatMeansTheSameDayIsUnchanged(t *testing.T) {
	const unchanged, changed = "editions=1 unchanged=1", "editions=1 changed=1"
	for _, c := range []struct {
		kind                      assertion.ValueType
		order, stored, now, class string
		want, claims              string
	}{
		{"date", "", "11/21/2023", "2023-11-21", "", unchanged, "a=11/21/2023@100"},
		{"date", "mdy", "02/01/2020", "2020-02-01", "", unchanged, "a=02/01/2020@100"},
		{"date", "dmy", "02/01/2020", "2020-02-01", "", changed, "a=2020-02-01@200"},
		{"date", "", "02/01/2020", "2020-02-01", "", changed, "a=2020-02-01@200"},
		{"date", "", "2020", "2020-01-01", "", changed, "a=2020-01-01@200"},
		{"date", "", "Soon", "soon", "", changed, "a=soon@200"},
		{"date", "", "11/21/2023", "2023-11-21", "Regulatory", changed, "a=2023-11-21@200"},
		{"date", "", "11/21/2023;12/25/2021", "2023-11-21;2021-12-25", "", unchanged, "a=11/21/2023@100 a=12/25/2021@100"},
		{"date", "", "11/21/2023;12/25/2021", "2023-11-21;2021-12-26", "", changed, "a=2021-12-26@200 a=2023-11-21@200"},
		{"date", "", "11/21/2023;12/25/2021", "2023-11-21", "", changed, "a=2023-11-21@200"},
		{"date", "", "11/21/2023", "2023-11-21;2021-12-25", "", changed, "a=2021-12-25@200 a=2023-11-21@200"},
		{"text", "", "11/21/2023", "2023-11-21", "", changed, "a=2023-11-21@200"},
	} {
		t.Run(c.stored+" and "+c.now, func(t *testing.T) {
			cluster := newCluster(t)
			cluster.descriptions["v"] = &assertion.Schema{Name: "v", Type: c.kind, DateOrder: c.order}
			first, next := rows("a,"+c.stored, 100), rows("a,"+c.now, 200)
			first.mapping.Split, next.mapping.Split, next.mapping.SourceClass = ";", ";", c.class
			cluster.edition(first)
			expectCounts(t, cluster.edition(next), c.want)
			cluster.expect(c.claims)
			expectCounts(t, cluster.compare(next), "unchanged=1")
		})
	}
}
