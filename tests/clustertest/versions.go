package clustertest

import (
	"errors"
	"testing"

	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// BinaryOf returns a program of a released version, built from the checkout's history.
// If the checkout lacks that history, the test is skipped.
func BinaryOf(t testing.TB, release versions.Release, name string) string {
	t.Helper()
	suite.OnlyInSystemTests(t, suite.OldReleases)
	path, err := release.Build(t.Context(), name)
	if errors.Is(err, localcluster.ErrNoHistory) {
		suite.Missing(t, err)
	}
	if err != nil {
		t.Fatal(err)
	}
	return path
}
