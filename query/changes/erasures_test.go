package changes_test

import (
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestATeamIsToldOnlyOfItsOwnClaimsBesideAnErasure(t *testing.T) {
	f := querytest.Empty(t)
	ours, theirs := querytest.ClaimOf("list: a/mill roof slate"), querytest.ClaimOf("list: b/barn roof tin")
	both := []assertion.Hash{ours.ContentHash(), theirs.ContentHash()}
	f.Write(ours, theirs)
	f.Write(&assertion.Erasure{ID: "e", Reason: "asked", Claims: []assertion.Hash{{1}, {2}}, Beside: both})

	for scope, want := range map[string][]assertion.Hash{"": both, "a/": both[:1]} {
		f.Options.Scope = scope
		events := querytest.Run(f, changes.Feed, changes.FeedRequest{Limit: 10}).Events
		if got := events[len(events)-1].Erasure.Beside; !slices.Equal(got, want) {
			t.Errorf("the scope %q is told of %v, want %v", scope, got, want)
		}
	}
}
