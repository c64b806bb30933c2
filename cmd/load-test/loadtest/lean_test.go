package loadtest

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"
)

func TestALeanConnectionHidesNoFailure(t *testing.T) {
	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	long := strings.Repeat("long ", 10_000)
	var connections sync.Map
	server := httptest.NewTLSServer(http.StripPrefix("/below", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		connections.Store(r.RemoteAddr, true)
		switch r.URL.Path {
		case "/echo":
			body, _ := io.ReadAll(r.Body)
			fmt.Fprintf(w, "%s %s %s %s", r.Method, r.Header.Get("X-API-Key"), r.Header.Get("Content-Type"), body)
		case "/chunked":
			fmt.Fprint(w, long)
		case "/long":
			w.Header().Set("Content-Length", strconv.Itoa(len(long)))
			fmt.Fprint(w, long)
		case "/no-claim":
			http.Error(w, `{"code":"assertion_not_found"}`, http.StatusNotFound)
		case "/last":
			w.Header().Set("Connection", "close")
			fmt.Fprint(w, "bye")
		case "/cut":
			w.Header().Set("Content-Length", "100")
			fmt.Fprint(w, "half")
		case "/hung":
			giveUp()
			<-r.Context().Done()
			panic(http.ErrAbortHandler) // or an empty answer could still reach the client
		default:
			status, _ := strconv.Atoi(r.URL.Path[1:])
			http.Error(w, "no", status)
		}
	})))
	defer server.Close()
	o := &Options{APIKey: "secret", RootCAs: x509.NewCertPool()}
	o.RootCAs.AddCert(server.Certificate())
	c, err := newLeanConn(ctx, server.URL+"/below/", o)
	if err != nil {
		t.Fatal(err)
	}
	defer c.close()
	for _, step := range []struct {
		path        string
		sent        []byte
		want        string
		fault       error
		connections int
	}{
		{"/echo", nil, "GET secret  ", nil, 1},
		{"/echo", []byte("{}"), "POST secret application/json {}", nil, 1},
		{"/chunked", nil, long, nil, 1},
		{"/long", nil, long, nil, 1},
		{"/no-claim", nil, "", errNotFound, 1},
		{"/404", nil, "", errAskTheSDK, 1},
		{"/429", nil, "", errAskTheSDK, 1},
		{"/503", nil, "", errAskTheSDK, 1},
		{"/500", nil, "", errServerFault, 1},
		{"/last", nil, "bye", nil, 1},
		{"/cut", nil, "", errAskTheSDK, 2},
		{"/long", nil, long, nil, 3},
		{"/hung", nil, "", errAskTheSDK, 3},
	} {
		body, err := c.send(step.path, step.sent)
		opened := 0
		connections.Range(func(_, _ any) bool { opened++; return true })
		if !errors.Is(err, step.fault) || string(body) != step.want || opened != step.connections {
			t.Errorf("%s: %.40q, %v, %d connections so far", step.path, body, err, opened)
		}
	}
}

func TestALeanConnectionLeavesANodeThatHangsToTheSDK(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/hung" {
			<-r.Context().Done()
		}
	}))
	defer server.Close()
	c, err := newLeanConn(t.Context(), server.URL, &Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer c.close()
	c.patience = 10 * time.Millisecond
	for _, path := range []string{"/hung", "/"} {
		if _, err := c.send(path, nil); !errors.Is(err, errAskTheSDK) {
			t.Errorf("%s: %v", path, err)
		}
		c.patience = leanPatience
	}
	c.restsUntil = time.Now()
	if _, err := c.send("/", nil); err != nil {
		t.Errorf("after its rest: %v", err)
	}
}

func TestWritersConnectBeforeTheirFirstRequest(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer server.Close()
	roots := x509.NewCertPool()
	roots.AddCert(server.Certificate())

	lean, err := newLeanConn(t.Context(), server.URL, &Options{RootCAs: roots})
	if err != nil {
		t.Fatal(err)
	}
	defer lean.close()

	s := &scenario{writers: []*worker{{lean: lean}, {}}}
	s.connectWriters()
	opened := lean.conn

	if _, err := lean.send("/", nil); err != nil || opened == nil || lean.conn != opened {
		t.Errorf("the request used %v, and %v was open: %v", lean.conn, opened, err)
	}
}
