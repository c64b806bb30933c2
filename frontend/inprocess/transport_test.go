package inprocess

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func post(ctx context.Context, caller *http.Request, body io.Reader, handler http.HandlerFunc) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, URL+"/a%2Fb?c=d", body)
	if err != nil {
		return nil, err
	}
	return Client(handler, caller).Do(request)
}

func TestHandlerSeesTheCallersAddressButNotItsCredentials(t *testing.T) {
	caller := httptest.NewRequest(http.MethodGet, "/", nil)
	caller.RemoteAddr = "127.0.0.7:99"
	caller.Header.Set("X-Forwarded-For", "127.0.0.8")
	caller.Header.Set("Authorization", "Bearer secret")
	response, err := post(t.Context(), caller, strings.NewReader("hello"), func(w http.ResponseWriter, r *http.Request) {
		w.Header()["X-StemeDB-Index"] = []string{"7"}
		w.WriteHeader(http.StatusCreated)
		fmt.Fprintf(w, "%s %s %v ", r.RemoteAddr, r.RequestURI, r.Header)
		io.Copy(w, r.Body)
	})
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if want := "127.0.0.7:99 /a%2Fb?c=d map[X-Forwarded-For:[127.0.0.8]] hello"; err != nil || string(body) != want {
		t.Errorf("got %q, %v; want %q", body, err, want)
	}
	if response.StatusCode != http.StatusCreated || response.Header.Get("X-StemeDB-Index") != "7" {
		t.Errorf("got %s, %v", response.Status, response.Header)
	}
}

func TestBodiesStreamUntilTheResponseIsClosed(t *testing.T) {
	upload, send := io.Pipe()
	ended := false
	response, err := post(t.Context(), nil, upload, func(w http.ResponseWriter, r *http.Request) {
		http.NewResponseController(w).Flush()
		io.Copy(w, r.Body)
		ended = true
	})
	if err != nil {
		t.Fatal(err)
	}
	send.Write([]byte("ping"))
	echo := make([]byte, 4)
	if _, err := io.ReadFull(response.Body, echo); err != nil || string(echo) != "ping" {
		t.Errorf("got %q, %v", echo, err)
	}
	response.Body.Close()
	if !ended {
		t.Error("the handler outlived the response")
	}
}

func TestAnIncompleteResponseIsAnError(t *testing.T) {
	for _, written := range []string{"", "half"} {
		for _, want := range []error{context.Canceled, io.ErrUnexpectedEOF} {
			ctx, cancel := context.WithCancel(t.Context())
			response, err := post(ctx, nil, nil, func(w http.ResponseWriter, _ *http.Request) {
				if written != "" {
					io.WriteString(w, written)
				}
				if want != context.Canceled {
					panic(http.ErrAbortHandler)
				}
				cancel()
			})
			if err == nil {
				_, err = io.ReadAll(response.Body)
				response.Body.Close()
			}
			cancel()
			if !errors.Is(err, want) {
				t.Errorf("after %q: got %v, want %v", written, err, want)
			}
		}
	}
}
