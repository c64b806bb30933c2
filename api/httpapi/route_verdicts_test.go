package httpapi_test

import (
	"net/http"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

func TestFiguresThatAreNotWaitedForSayHowOldTheyAre(t *testing.T) {
	f := guarded(t)
	defer f.server.FollowDisputes(nil)()
	root := "X-API-Key: " + rootSecret
	scoped := "X-API-Key: " + f.newKey(v1.KeyRequest{Role: assertion.RoleReadOnly, SubjectPrefix: "pond"}).Secret
	for n, subject := range []string{"lake", "pond", "tarn"} {
		f.record(cited("clerk", "atlas of "+subject, subject, "fish", "char"))
		wait.For(t, "the figures to be current", func() bool {
			counts, report := fetched[v1.VerdictsResponse](f, "/v1/verdicts?wait_ms=0", root), sourceReportOf(f, "wait_ms=0", root)
			for got, fresh := range map[*int]v1.Freshness{&counts.Entities: counts.Freshness, &report.Total: report.Freshness} {
				if current := !fresh.Counting && !fresh.Outdated; current != (*got == n+1) || fresh.Counting != (fresh.CountedAt == 0) {
					t.Fatalf("%d of %d are counted, and the response says %+v", *got, n+1, fresh)
				}
			}
			return counts.Entities == n+1 && report.Total == n+1
		})
	}
	wait.For(t, "the figures of a prefix", func() bool { return !sourceReportOf(f, "wait_ms=100", scoped).Counting })
	prints(t, "in scope", coverage(sourceReportOf(f, "wait_ms=0", scoped)), "atlas of pond 1 1 0/0")
	prints(t, "a page", coverage(sourceReportOf(f, "wait_ms=0&limit=1&cursor=2", root)), "atlas of tarn 1 1 0/0")
	refused(t, f.do(http.MethodGet, "/v1/verdicts?wait_ms=-1", "", root), http.StatusBadRequest, v1.CodeInvalidParameter)
}

func TestATableNeedNotCountBeyondItsPage(t *testing.T) {
	f := drugs(newFixture(t))
	if got := tableOf(f, "limit=2&total=false"); !got.AtLeast || got.Total != 3 || got.Rows != 2 || got.NextCursor != "2" {
		t.Errorf("the first page ends with %+v", got.TableEnd)
	}
	if got := tableOf(f, "limit=2&cursor=3&total=false"); got.AtLeast || got.Total != 5 || got.NextCursor != "" {
		t.Errorf("the last page ends with %+v", got.TableEnd)
	}
}
