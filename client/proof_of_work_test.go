package client

import (
	"encoding/json"
	"net/http"
	"strconv"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// A proof of work is dated by the cluster's time, whatever this machine's clock says.
func TestWorkIsDatedByTheCluster(t *testing.T) {
	const clusterTime = 4_000_000_000
	claim := signed(t)
	s, n := server(t, func(n int32, w http.ResponseWriter, r *http.Request) {
		if n == 1 {
			w.Header().Set("Content-Type", v1.MediaProblem)
			w.WriteHeader(http.StatusPreconditionRequired)
			json.NewEncoder(w).Encode(v1.Problem{Status: http.StatusPreconditionRequired, Code: v1.CodeWorkRequired,
				Work: &v1.WorkDemand{AgentID: claim.Signatures[0].AgentID, Bits: 4, WindowSeconds: assertion.WorkWindowSeconds, Time: clusterTime}})
			return
		}
		if got := r.Header.Get(v1.HeaderPoWTimestamp); got != strconv.Itoa(clusterTime) {
			t.Errorf("the proof is dated %s, want %d", got, clusterTime)
		}
		created(w, "1")
	})
	if _, err := newClient(t, []string{s.URL}).Assert(t.Context(), claim); err != nil || n.Load() != 2 {
		t.Errorf("after %d requests: %v", n.Load(), err)
	}
}
