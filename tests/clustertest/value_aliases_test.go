package clustertest

import (
	"errors"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// Version 0.4 cannot read an alias for one predicate, so none is stored while a node may still go back to it.
func TestAnAliasForOnePredicateWaitsForItsFormat(t *testing.T) {
	suite.System(t, suite.OldReleases)
	t.Parallel()
	c := New(t, Options{Nodes: 1})
	n, current, previous := c.Nodes[0], c.Nodes[0].Binary, BinaryOf(t, versions.V04, "stemedb")
	n.Binary = previous
	c.do(c.Cluster.Start())
	c.WaitReady()
	alias := &assertion.Alias{Name: "CA", Canonical: "Canada", Predicate: "country"}
	if _, err := c.Client(n).SetAlias(t.Context(), alias); !errors.Is(err, client.Code(assertion.CodeUnknownField)) {
		t.Errorf("version 0.4: %v", err)
	}

	c.become(n, current)
	_, err := c.Client(n).SetAlias(t.Context(), alias)
	if !errors.Is(err, client.Code(v1.CodeFormatTooLow)) || !strings.Contains(err.Error(), "this alias needs format 7") {
		t.Errorf("before the format is raised: %v", err)
	}
	if _, err := c.Client(n).SetAliases(t.Context(), []assertion.Alias{*alias}); !errors.Is(err, client.Code(v1.CodeFormatTooLow)) {
		t.Errorf("a batch before the format is raised: %v", err)
	}
	_, err = c.Client(n).SetAlias(t.Context(), &assertion.Alias{Name: "NYC", Canonical: "New York"})
	c.do(err)
	c.become(n, previous)
	c.waitFormat(n, versions.V04.CommandFormat, versions.V04.CommandFormat)

	c.become(n, current)
	_, err = c.Client(n).RaiseFormat(t.Context())
	c.do(err)
	_, err = c.Client(n).SetAlias(t.Context(), alias)
	c.do(err)
	c.become(n, current)
	stored, err := c.Client(n).Aliases(t.Context(), client.Query{Predicate: "country"})
	c.do(err)
	if len(stored.Aliases) != 1 || stored.Aliases[0].Alias != *alias {
		t.Errorf("after a restart: %+v", stored.Aliases)
	}
}
