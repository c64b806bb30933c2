package index_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

func TestTheLastCommitByATime(t *testing.T) {
	log := indextest.New(t, 100)
	for _, entry := range []assertion.Entry{claimtest.Claim(1), &assertion.Alias{Name: "a", Canonical: "b"}, claimtest.Claim(2)} {
		if _, err := log.Write(t.Context(), cluster.Caller{}, entry); err != nil {
			t.Fatal(err)
		}
		log.Clock += 100
	}
	view, err := log.View()
	if err != nil {
		t.Fatal(err)
	}
	defer view.Close()

	for at, want := range map[uint64]uint64{99: 0, 100: 100, 199: 100, 200: 200, 299: 200, 900: 300} {
		if got, err := view.LastCommitBy(at); got != want || err != nil {
			t.Errorf("by %d: %d (%v), want %d", at, got, err, want)
		}
	}
}
