package inprocess

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
)

// URL is a base URL for clients of a Transport. Its host is never looked up.
const URL = "http://this-node.invalid"

// callerHeaders say where a request came from and which trace it belongs to.
var callerHeaders = []string{"X-Forwarded-For", "X-Request-Id", "Traceparent", "Tracestate"}

// Transport is an http.RoundTripper that answers every request with Handler.
type Transport struct {
	Handler http.Handler
	// Caller, if not nil, is the request on whose behalf requests are sent. Handler
	// sees its address, proxies, request id and trace, but none of its credentials.
	Caller *http.Request
}

// Client returns a client that calls handler on behalf of caller, which may be nil.
func Client(handler http.Handler, caller *http.Request) *http.Client {
	return &http.Client{
		Transport:     Transport{Handler: handler, Caller: caller},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
}

// RoundTrip returns as soon as the handler has written its header. A handler that
// panics looks like a broken connection, as it does behind an http.Server.
func (t Transport) RoundTrip(request *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithCancel(request.Context())
	incoming := t.incoming(ctx, request)
	requestBody := incoming.Body
	reader, writer := io.Pipe()
	w := &responseWriter{header: http.Header{}, body: writer, started: make(chan struct{})}
	if request.Method == http.MethodHead {
		w.body = io.Discard
	}
	// A handler that is blocked on either body cannot notice its context.
	stop := context.AfterFunc(ctx, func() {
		writer.CloseWithError(ctx.Err())
		requestBody.Close()
	})

	var failure error
	done := make(chan struct{})
	go func() {
		defer close(done)
		failure = serve(t.Handler, w, incoming)
		if stop() {
			requestBody.Close()
		}
		writer.CloseWithError(failure)
	}()

	select {
	case <-w.started:
	case <-done:
	}
	body := &responseBody{Reader: reader, cancel: cancel, done: done}
	if err := ctx.Err(); err != nil {
		body.Close()
		return nil, err
	}
	if w.response == nil {
		body.Close()
		return nil, failure
	}
	w.response.Request, w.response.Body = request, body
	return w.response, nil
}

// incoming turns a client's request into what a server would hand to its handler.
func (t Transport) incoming(ctx context.Context, request *http.Request) *http.Request {
	in := request.Clone(ctx)
	in.RequestURI = request.URL.RequestURI()
	in.URL.Scheme, in.URL.Host = "", ""
	if in.Body == nil {
		in.Body = http.NoBody
	}
	if in.Body != http.NoBody && in.ContentLength == 0 {
		in.ContentLength = -1 // clients say "unknown" with 0, servers with -1
	}
	if t.Caller != nil {
		in.RemoteAddr, in.Host, in.TLS = t.Caller.RemoteAddr, t.Caller.Host, t.Caller.TLS
		for _, name := range callerHeaders {
			if values := t.Caller.Header[name]; values != nil {
				in.Header[name] = slices.Clone(values)
			}
		}
	}
	return in
}

// serve runs the handler and returns why its response is incomplete, if it is.
func serve(handler http.Handler, w http.ResponseWriter, r *http.Request) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("the handler aborted (%v): %w", p, io.ErrUnexpectedEOF)
		}
	}()
	handler.ServeHTTP(w, r)
	w.WriteHeader(http.StatusOK)
	return r.Context().Err()
}

// responseWriter is the handler's end of a response.
type responseWriter struct {
	header   http.Header
	body     io.Writer
	response *http.Response // set once, before started is closed
	started  chan struct{}
}

func (w *responseWriter) Header() http.Header { return w.header }

func (w *responseWriter) WriteHeader(status int) {
	if w.response != nil || status < http.StatusOK {
		return
	}
	// Handlers may write to the map directly; over a connection, names arrive canonical.
	header := make(http.Header, len(w.header))
	for name, values := range w.header {
		for _, value := range values {
			header.Add(name, value)
		}
	}
	w.response = &http.Response{
		StatusCode: status, Status: fmt.Sprintf("%d %s", status, http.StatusText(status)),
		Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1, Header: header, ContentLength: -1,
	}
	close(w.started)
}

func (w *responseWriter) Write(p []byte) (int, error) {
	w.WriteHeader(http.StatusOK)
	return w.body.Write(p)
}

// Flush only has the header to send, because the body is not buffered.
func (w *responseWriter) Flush() { w.WriteHeader(http.StatusOK) }

// responseBody is the client's end of a response.
type responseBody struct {
	io.Reader
	cancel context.CancelFunc
	done   <-chan struct{}
}

// Close cancels the handler and waits until it has returned.
func (b *responseBody) Close() error {
	b.cancel()
	<-b.done
	return nil
}
