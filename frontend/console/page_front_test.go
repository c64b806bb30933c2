package console

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func TestTheFrontPageWaitsOnlyForAReportThatCanEndInTime(t *testing.T) {
	for answers, want := range map[int]string{reportedInTime: "120", reportedInTime + 1: "0"} {
		waits := make(chan string, 1)
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			waits <- r.URL.Query().Get("wait_ms")
			w.Header().Set("Content-Type", "application/json")
			_ = json.NewEncoder(w).Encode(v1.SourceReportLine{Report: &v1.SourceReport{Total: 3}})
		}))
		t.Cleanup(node.Close)

		api, err := client.New([]string{node.URL}, client.WithAttempts(1))
		if err != nil {
			t.Fatal(err)
		}

		view := &frontView{VerdictsResponse: &v1.VerdictsResponse{Counts: v1.VerdictCounts{Total: answers}}}
		if err := view.countSources(&visit{ctx: t.Context(), api: api}, countWait); err != nil {
			t.Fatal(err)
		}

		if got := <-waits; got != want || view.Sources != 3 {
			t.Errorf("with %d answers, it waits %s ms and shows %d sources; want %s ms and 3", answers, got, view.Sources, want)
		}
	}
}
