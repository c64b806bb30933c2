package httpapi_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/internal/process/localnode"
)

func TestRoutesDeclareTheirDemandOnAnEmbeddedNode(t *testing.T) {
	f := newFixture(t)
	nausea(f)

	for _, tc := range []struct {
		target               string
		needsSearch, lasting bool
	}{
		{"/v1/query", false, false},
		{"/v1/concepts/Semaglutide", false, false},
		{"/v1/table", true, false},
		{"/v1/watch", true, true},
	} {
		node := demand.New()
		node.Offer(demand.Search, demand.Work{Build: func(context.Context, uint64) error { return nil }})

		ctx := node.Serve(t.Context())
		request := httptest.NewRequestWithContext(ctx, http.MethodHead, tc.target, nil)
		request.Header.Set(localnode.HeaderNoSuggestions, "true")
		f.server.ServeHTTP(httptest.NewRecorder(), request)
		node.Stop()

		lasting := false
		select {
		case <-node.Kept():
			lasting = true
		default:
		}
		if needsSearch := demand.Gates(ctx, demand.Search); needsSearch != tc.needsSearch || lasting != tc.lasting {
			t.Errorf("%s waits for search: %t, and is lasting: %t", tc.target, needsSearch, lasting)
		}
	}
}
