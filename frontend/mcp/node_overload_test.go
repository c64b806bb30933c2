package mcp

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/frontend/inprocess"
	"github.com/stemedb/stemedb/internal/load/bodies"
)

// busyAPI refuses its first two requests with a code, and then echoes the body.
type busyAPI struct {
	API
	code, retryAfter string
	asked            atomic.Int32
}

func (*busyAPI) ChargeOnce(ctx context.Context) context.Context { return ctx }

func (b *busyAPI) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	if b.asked.Add(1) > 2 {
		fmt.Fprintf(w, "{%s}", body)
		return
	}
	w.Header().Set("Content-Type", v1.MediaProblem)
	w.Header().Set("Retry-After", b.retryAfter)
	w.WriteHeader(http.StatusServiceUnavailable)
	fmt.Fprintf(w, `{"status": 503, "code": %q}`, b.code)
}

func TestTheNodeEndpointWaitsOutOverloadAndNothingElse(t *testing.T) {
	for _, tc := range []struct {
		code, retryAfter string
		status           int
		asked            int32
	}{
		{v1.CodeOverloaded, "0", http.StatusOK, 3},
		{v1.CodeOverloaded, "60", http.StatusServiceUnavailable, 1},
		{v1.CodeNoLeader, "0", http.StatusServiceUnavailable, 1},
	} {
		api := &busyAPI{code: tc.code, retryAfter: tc.retryAfter}
		server := httptest.NewServer(NodeHandler{API: api, Bodies: bodies.ForProcess()})
		status := send(t, http.MethodPost, server.URL+Path, listTools).StatusCode
		server.Close()
		if status != tc.status || api.asked.Load() != tc.asked {
			t.Errorf("%+v: %d requests gave %d", tc, api.asked.Load(), status)
		}
	}
}

func TestARepeatedRequestKeepsItsBody(t *testing.T) {
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, inprocess.URL, strings.NewReader("words"))
	if err != nil {
		t.Fatal(err)
	}
	response, err := patient{inprocess.Transport{Handler: &busyAPI{code: v1.CodeOverloaded}}, overloadPatience}.RoundTrip(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if said, _ := io.ReadAll(response.Body); string(said) != "{words}" {
		t.Errorf("the third attempt gave %s", said)
	}
}
