package main

import (
	"testing"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func TestNothingIsWrittenWhileTheAddressesLeadToTwoDatabases(t *testing.T) {
	first, second := startGuardedNode(t), startGuardedNode(t)
	both := first
	both.url += "," + second.url

	for _, line := range []string{first.importing("shop", "tent,green"), "erase --yes --reason ticket --subject tent", "cluster snapshot"} {
		both.run(rootSecret, line, shell.ExitError, "different databases, so nothing was written: "+first.url+" belongs to .*"+second.url)
	}
	both.run(rootSecret, "cluster health --json", shell.ExitOK, `(?s)"assertions_count": ?0.*"assertions_count": ?0`)
}
