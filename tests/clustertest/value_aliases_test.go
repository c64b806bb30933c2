package clustertest

import (
	"errors"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// Version 0.4 cannot store an alias for one predicate. The current version raises the format of its data
// before it serves, and so takes one without an operator's help.
func TestAnAliasForOnePredicateIsTakenOnDataOfVersion04(t *testing.T) {
	suite.System(t, suite.OldReleases)
	t.Parallel()
	c := New(t, Options{Nodes: 1})
	n, current, old := c.Nodes[0], c.Nodes[0].Binary, BinaryOf(t, versions.V04, "stemedb")
	n.Binary = old
	c.do(c.Cluster.Start())
	c.WaitReady()
	alias := &assertion.Alias{Name: "CA", Canonical: "Canada", Predicate: "country"}
	if _, err := c.Client(n).SetAlias(t.Context(), alias); !errors.Is(err, client.Code(assertion.CodeUnknownField)) {
		t.Errorf("version 0.4: %v", err)
	}
	_, err := c.Client(n).SetAlias(t.Context(), &assertion.Alias{Name: "NYC", Canonical: "New York"})
	c.do(err)

	c.become(n, current)
	_, err = c.Client(n).SetAlias(t.Context(), alias)
	c.do(err)
	c.become(n, current)
	stored, err := c.Client(n).Aliases(t.Context(), client.Query{Predicate: "country"})
	c.do(err)
	if len(stored.Aliases) != 1 || stored.Aliases[0].Alias != *alias {
		t.Errorf("after a restart: %+v", stored.Aliases)
	}
}
