package find_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func TestFindCoversMoreCandidatesThanItCollects(t *testing.T) {
	suite.System(t, suite.Slow)
	suite.NoRace(t, suite.MuchData)
	f := querytest.New(t)
	f.Lakes(20_100)
	f.Write(&assertion.Alias{Name: "lake:1", Canonical: "lake:2"},
		&assertion.Settlement{Subject: "lake:7", Predicate: "depth", Value: new(assertion.Number(99_999)), Reason: "sounded"})
	request := find.FindRequest{Ask: querytest.Ask("", ""), Lens: f.Lens("skeptic"), Sort: "depth", Descending: true, Window: paging.Window{Limit: 2}}
	check := func(want string) {
		t.Helper()
		found := querytest.Run(f, find.Find, request)
		got := fmt.Sprintf("%d %t %q", found.Total, found.Truncated, found.NextCursor)
		for _, m := range found.Matches {
			got += " " + m.Subject
		}
		if got != want {
			t.Errorf("%v from %d: %s, want %s", request.Where, request.Window.Offset, got, want)
		}
	}
	check(`20099 false "2" lake:7 lake:10049`)
	request.Where, request.Descending, request.Window.Offset = []string{"depth", "depth>=10"}, false, 3
	check(`20089 false "5" lake:10063 lake:10064`)

	request.Patience = time.Nanosecond
	if found := querytest.Run(f, find.Find, request); !found.Truncated || !strings.Contains(fmt.Sprint(found.Notes), "time limit") {
		t.Errorf("out of time: truncated is %t, with the notes %q", found.Truncated, found.Notes)
	}
}
