package clustertest

import (
	"errors"
	"testing"

	"github.com/stemedb/stemedb/internal/localcluster"
)

const (
	// Released is the commit of the newest released version, 0.2. Today's nodes run beside
	// its nodes while a cluster is upgraded, and open its data.
	Released = "7ca6a8089b82a9a0b3d62bffe98b4fb8c904b6da"
	// FirstReleased is the commit of version 0.1, whose data today's nodes open too.
	FirstReleased = "a51182b0af422a025ef2e88e26f53dc7682dbcc6"
)

// ReleasedBinary is a program of the newest released version, built from the checkout's
// history. Where that is not there, the test is skipped.
func ReleasedBinary(t testing.TB, name string) string {
	t.Helper()
	return BinaryOf(t, Released, name)
}

// BinaryOf is a program as a commit has it; without the history the test is skipped.
func BinaryOf(t testing.TB, commit, name string) string {
	t.Helper()
	path, err := localcluster.BuildCommit(t.Context(), commit, "cmd/"+name)
	if errors.Is(err, localcluster.ErrNoHistory) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	return path
}
