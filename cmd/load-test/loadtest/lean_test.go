package loadtest

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

func TestALeanClientHidesNoFailure(t *testing.T) {
	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	var connections sync.Map
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		connections.Store(r.RemoteAddr, true)
		switch r.URL.Path {
		case "/refused":
			w.WriteHeader(http.StatusNotFound)
			fmt.Fprintf(w, `{"code":%q}`, v1.CodeAssertionNotFound)
		case "/cut":
			w.Header().Set("Content-Length", "100")
			fmt.Fprint(w, "half")
		case "/hung":
			giveUp()
			<-r.Context().Done()
			panic(http.ErrAbortHandler) // or an empty answer could still reach the client
		default:
			fmt.Fprint(w, strings.Repeat("long ", 10_000))
		}
	}))
	defer server.Close()
	roots := x509.NewCertPool()
	roots.AddCert(server.Certificate())
	c, err := client.New([]string{server.URL}, lean(roots, true))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for _, step := range []struct {
		path        string
		fault       error
		connections int
	}{
		{"/", nil, 1}, {"/refused", client.Code(v1.CodeAssertionNotFound), 1}, {"/", nil, 1},
		{"/cut", client.ErrUnreachable, 1}, {"/", nil, 2}, {"/hung", client.ErrUnreachable, 2},
	} {
		body, err := c.Document(ctx, 0, step.path)
		opened := 0
		connections.Range(func(_, _ any) bool { opened++; return true })
		if !errors.Is(err, step.fault) || err == nil && string(body) != "{}" || opened != step.connections {
			t.Errorf("%s: %.20q, %v, %d connections so far", step.path, body, err, opened)
		}
	}
}
