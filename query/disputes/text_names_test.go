package disputes_test

import (
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestAReportListsTextsUnderTheirNames(t *testing.T) {
	f := querytest.Empty(t)
	for _, text := range []string{"one", "two"} {
		passage := querytest.Passages("ann/", "page", text)[0]
		f.Write(passage, querytest.Extracted(passage, "ann/pier", text, "so"), querytest.Passages("bob/", "chat", text)[0])
	}
	for prefix, want := range map[string]string{"": "map[chat:0 page:2]", "ann/": "map[page:2]", "bob/": "map[chat:0]"} {
		got := map[string]int{}
		report := querytest.Run(f, func(r query.Reader, req disputes.SourceReportRequest) (*v1.SourceReport, error) {
			return new(disputes.Tracker).SourceReport(t.Context(), r, req)
		}, disputes.SourceReportRequest{Prefix: prefix})
		for _, s := range report.Sources {
			got[s.Name] = s.Claims
			if s.Hash != query.SourceHash(s.Name) {
				t.Errorf("%s has the hash %s", s.Name, s.Hash)
			}
		}
		if fmt.Sprint(got) != want {
			t.Errorf("under %q the sources are %v, want %s", prefix, got, want)
		}
	}
}
