package clustertest

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// Version 0.4 cannot store an alias for one predicate. The current version raises the format of its data
// before it serves, and so takes one without an operator's help.
func TestAnAliasForOnePredicateIsTakenOnDataOfVersion04(t *testing.T) {
	t.Parallel()
	c, _ := openRecording(t, versions.V04, killedWAL)
	c.startRecorded()
	n := c.Nodes[0]

	alias := &assertion.Alias{Name: "CA", Canonical: "Canada", Predicate: "country"}
	_, err := c.Client(n).SetAlias(t.Context(), alias)
	c.do(err)

	c.become(n, n.Binary)
	stored, err := c.Client(n).Aliases(t.Context(), client.Query{Predicate: "country"})
	c.do(err)
	if len(stored.Aliases) != 1 || stored.Aliases[0].Alias != *alias {
		t.Errorf("after a restart: %+v", stored.Aliases)
	}
}
