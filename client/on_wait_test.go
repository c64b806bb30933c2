package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
)

func TestOnWaitHearsOfRetries(t *testing.T) {
	busy, _ := server(t, func(_ int32, w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "2")
		problem(w, http.StatusServiceUnavailable, v1.CodeOverloaded)
	})
	heard := 0
	c := newClient(t, []string{busy.URL}, WithAttempts(3), OnWait(func(reason error) {
		if errors.Is(reason, Code(v1.CodeOverloaded)) {
			heard++
		}
	}))
	if _, err := c.AssertJSON(t.Context(), []byte("{}")); err == nil || heard != 2 {
		t.Errorf("heard of %d pauses between three attempts: %v", heard, err)
	}
}

func TestOnWaitHearsWhyARequestIsHeld(t *testing.T) {
	held, release := context.WithCancelCause(t.Context())
	defer release(nil)
	node, _ := server(t, func(_ int32, w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v1/health" {
			fmt.Fprint(w, `{"status":"no_leader"}`)
			return
		}
		<-held.Done()
		created(w, "7")
	})
	c := newClient(t, []string{node.URL}, WithAttempts(1), OnWait(release))
	if _, err := c.AssertJSON(t.Context(), []byte("{}")); err != nil {
		t.Fatal(err)
	}
	if reason := context.Cause(held); !strings.Contains(reason.Error(), "has no leader") {
		t.Errorf("the reason is %v", reason)
	}
}

func TestTheClientWaitsForAsLongAsAPrivateNodeBuilds(t *testing.T) {
	var asked atomic.Int32
	node, _ := server(t, func(_ int32, w http.ResponseWriter, _ *http.Request) {
		if asked.Add(1) == 4 {
			created(w, "7")
		} else {
			problem(w, http.StatusServiceUnavailable, v1.CodeBuilding)
		}
	})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	heard := 0
	c := newClient(t, []string{node.URL}, WithAttempts(1), OnWait(func(error) {
		heard++
		if heard == 5 {
			cancel()
		}
	}))
	if _, err := c.AssertJSON(ctx, []byte("{}")); err != nil || heard != 3 {
		t.Errorf("heard of the progress %d times: %v", heard, err)
	}
	if _, err := c.AssertJSON(ctx, []byte("{}")); !errors.Is(err, context.Canceled) || !errors.Is(err, Code(v1.CodeBuilding)) {
		t.Errorf("a caller who gives up gets %v", err)
	}
}
