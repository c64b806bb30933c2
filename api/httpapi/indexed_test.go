package httpapi_test

import (
	"context"
	"fmt"
	"io"
	"math"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/search/embedding"
	"github.com/stemedb/stemedb/internal/cluster"
)

// shortSighted is a store whose bounded scans across subjects end after the first claim, as in
// a large database. The rest has to come from the search index, or from a scan without a bound.
type shortSighted struct {
	*store
	fullScans *atomic.Int32
}

func (s shortSighted) Read(ctx context.Context, c cluster.Consistency) (httpapi.View, error) {
	v, err := s.store.Read(ctx, c)
	return shortSightedView{v, s.fullScans}, err
}

// shortenScans makes the fixture's store short-sighted, and returns its count of scans without a bound.
func (f *fixture) shortenScans() *atomic.Int32 {
	s := shortSighted{f.store, new(atomic.Int32)}
	f.server.Attach("n1", s)
	return s.fullScans
}

type shortSightedView struct {
	httpapi.View
	fullScans *atomic.Int32
}

func (v shortSightedView) Fork() io.Closer {
	return shortSightedView{v.View.Fork().(httpapi.View), v.fullScans}
}

func (v shortSightedView) Walk(f assertion.Filter, scan int, visit func(*assertion.Claim) bool) (bool, error) {
	if scan == math.MaxInt {
		v.fullScans.Add(1)
		return v.View.Walk(f, scan, visit)
	}
	if f.Subject != "" && !f.SubjectPrefix || f.Retracted {
		return v.View.Walk(f, scan, visit)
	}
	return v.View.Walk(f, scan, func(claim *assertion.Claim) bool {
		visit(claim)
		return false
	})
}

func (v shortSightedView) Subjects(string, string, int) ([]string, string, error) {
	return nil, "more", nil
}

func TestAskingThroughTheSearchIndex(t *testing.T) {
	f := drugs(newFixture(t))
	fullScans := f.shortenScans()
	obesity := func() string {
		got := fetched[v1.FindResponse](f, "/v1/find?where=treats:obesity")
		return fmt.Sprint(matchedSubjects(got), got.Truncated)
	}
	prints(t, "without the index", obesity(), "[Liraglutide Orlistat Semaglutide] false")
	prints(t, "full scans without the index", fullScans.Swap(0), "1")

	follower := f.startSearch(embedding.Service{})
	checkFindCases(f)
	prints(t, "referrers", fetched[v1.DescribeResponse](f, "/v1/subjects/obesity").Totals.ReferredBy, "3")
	prints(t, "a typo", fetched[v1.DescribeResponse](f, "/v1/subjects/Netformin").DidYouMean, "[Metformin]")
	treats := fetched[v1.DirectoryResponse](f, "/v1/directory?cursor=7").Predicates[0]
	prints(t, "directory", []any{treats.Name, treats.Subjects, treats.Approximate}, "[treats 4 false]")

	follower.paused.Store(true)
	f.record(fact("Tirzepatide", "treats", "obesity"), fact("Insulin", "treats", "diabetes"))
	prints(t, "while the index lags", obesity(), "[Liraglutide Orlistat Semaglutide Tirzepatide] false")
	prints(t, "full scans with the index", fullScans.Load(), "0")

	// The log does not say which claims come back with a source.
	f.record(&assertion.SourceStatus{Source: fact("HiddenBySource", "treats", "obesity").SourceHash, Reason: "genuine"})
	if got := obesity(); !strings.Contains(got, "HiddenBySource") {
		t.Errorf("a reinstated claim is missing: %s", got)
	}
}
