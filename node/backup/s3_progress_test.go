package backup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// pipes is a listener whose connections are in memory, so that a test can let hours pass.
type pipes struct {
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once
}

func (p *pipes) Accept() (net.Conn, error) {
	select {
	case conn := <-p.conns:
		return conn, nil
	case <-p.closed:
		return nil, net.ErrClosed
	}
}

func (p *pipes) Close() error   { p.once.Do(func() { close(p.closed) }); return nil }
func (p *pipes) Addr() net.Addr { return &net.TCPAddr{} }

// withBucket runs a test with a fake clock, against a bucket whose requests the handler answers.
func withBucket(t *testing.T, handler http.HandlerFunc, test func(*testing.T, *bucket)) {
	t.Helper()
	t.Setenv("AWS_ENDPOINT_URL_S3", "http://127.0.0.1:1") // never dialled
	t.Setenv("AWS_ACCESS_KEY_ID", "test")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "test-secret")
	synctest.Test(t, func(t *testing.T) {
		listener := &pipes{conns: make(chan net.Conn), closed: make(chan struct{})}
		server := &http.Server{Handler: handler}
		go server.Serve(listener)
		defer server.Close()
		b, err := openBucket("bucket")
		if err != nil {
			t.Fatal(err)
		}
		b.network.DialContext = func(context.Context, string, string) (net.Conn, error) {
			near, far := net.Pipe()
			select {
			case listener.conns <- far:
				return near, nil
			case <-listener.closed: // net/http finishes a dial after its request has ended
				return nil, net.ErrClosed
			}
		}
		defer b.network.CloseIdleConnections()
		test(t, b)
	})
}

// serveObject answers a request for content, in parts of 1,000 bytes. It calls before with the
// offset of each part.
func serveObject(w http.ResponseWriter, r *http.Request, content []byte, tag string, before func(offset int)) {
	w.Header().Set("ETag", `"`+tag+`"`)
	http.ServeContent(flushing{w}, r, "", time.Unix(1e9, 0), &partsReader{bytes.NewReader(content), before})
}

type flushing struct{ http.ResponseWriter }

func (f flushing) Write(p []byte) (int, error) {
	defer f.ResponseWriter.(http.Flusher).Flush()
	return f.ResponseWriter.Write(p)
}

type partsReader struct {
	content *bytes.Reader
	before  func(offset int)
}

func (p *partsReader) Seek(offset int64, whence int) (int64, error) {
	return p.content.Seek(offset, whence)
}

func (p *partsReader) Read(b []byte) (int, error) {
	p.before(int(p.content.Size()) - p.content.Len())
	return p.content.Read(b[:min(len(b), 1000)])
}

func TestADownloadEndsOnlyWithoutProgress(t *testing.T) {
	content := noise(1, 20_000)
	var stalledAt atomic.Int64
	everyPartOnce := func(offset int) bool { return offset > 0 && stalledAt.Swap(int64(offset)) != int64(offset) }
	for name, c := range map[string]struct {
		pause       time.Duration // before each part
		stalls      func(offset int) bool
		ignoreRange bool
		replaced    bool
		says        string // the error, if there is to be one
	}{
		"it is slow":                  {pause: s3Stall - time.Second},
		"it stalls after every part":  {stalls: everyPartOnce},
		"it stalls for good":          {stalls: func(offset int) bool { return offset == 5000 }, says: "no byte has moved for 30s"},
		"the store ignores the range": {stalls: func(offset int) bool { return offset == 5000 && everyPartOnce(offset) }, ignoreRange: true},
		"it is replaced meanwhile":    {stalls: everyPartOnce, replaced: true, says: "PreconditionFailed"},
	} {
		t.Run(name, func(t *testing.T) {
			stalledAt.Store(0)
			var requests, parts atomic.Int32
			withBucket(t, func(w http.ResponseWriter, r *http.Request) {
				tag := "first"
				if requests.Add(1) > 1 && c.replaced {
					tag = "second"
				}
				if c.ignoreRange {
					r.Header.Del("Range")
				}
				w.Header().Set("Content-Type", "application/octet-stream")
				serveObject(w, r, content, tag, func(offset int) {
					time.Sleep(c.pause)
					if c.stalls != nil && c.stalls(offset) {
						<-r.Context().Done()
						panic(http.ErrAbortHandler)
					}
					parts.Add(1)
				})
			}, func(t *testing.T, b *bucket) {
				got, err := fs.ReadFile(b.Open(t.Context(), "backup"), "state")
				switch {
				case c.says != "":
					if err == nil || !strings.Contains(err.Error(), c.says) || !strings.Contains(err.Error(), "backup/state") {
						t.Errorf("the error is %v, want one that names the file and says %q", err, c.says)
					}
				case err != nil || !bytes.Equal(got, content):
					t.Errorf("%d of %d bytes have come: %v", len(got), len(content), err)
				case !c.ignoreRange && parts.Load() != 20:
					t.Errorf("%d parts were sent of 20", parts.Load())
				}
			})
		})
	}
}

func TestAnUploadEndsOnlyWithoutProgress(t *testing.T) {
	for name, c := range map[string]struct {
		pause  time.Duration // before each 4 KiB
		stalls int32         // how many requests get no answer
		ok     bool
	}{
		"it takes half an hour": {pause: 3 * time.Second, ok: true},
		"it stalls twice":       {stalls: 2, ok: true},
		"it stalls for good":    {stalls: 1000},
	} {
		t.Run(name, func(t *testing.T) {
			var requests atomic.Int32
			withBucket(t, func(w http.ResponseWriter, r *http.Request) {
				for err := error(nil); err == nil; {
					time.Sleep(c.pause)
					_, err = io.CopyN(io.Discard, r.Body, 4<<10)
				}
				if requests.Add(1) <= c.stalls {
					<-r.Context().Done()
				}
			}, func(t *testing.T, b *bucket) {
				u := &upload{bucket: b, name: "backup", tags: map[string]string{}}
				err := u.put(t.Context(), "state", noise(1, 2400<<10), false)
				if c.ok && (err != nil || requests.Load() != c.stalls+1) || !c.ok && !errors.Is(err, errStalled) {
					t.Errorf("after %d requests: %v", requests.Load(), err)
				}
			})
		})
	}
}

func TestOnlyABucketThatHasWorkedIsWaitedFor(t *testing.T) {
	for name, c := range map[string]struct {
		worked bool
		idle   time.Duration // since then
		status int
		outage time.Duration
		ok     bool
	}{
		"a short outage":           {true, 0, http.StatusServiceUnavailable, s3Outage / 2, true},
		"too many requests":        {true, 0, http.StatusTooManyRequests, s3Outage / 2, true},
		"a long outage":            {true, 0, http.StatusServiceUnavailable, 2 * s3Outage, false},
		"a refusal":                {true, 0, http.StatusForbidden, s3Outage / 2, false},
		"it has never worked":      {false, 0, http.StatusServiceUnavailable, s3Outage / 2, false},
		"it has not worked lately": {true, time.Hour, http.StatusServiceUnavailable, s3Outage / 2, false},
	} {
		for what, do := range map[string]func(context.Context, *bucket) error{
			"list": func(ctx context.Context, b *bucket) error { _, err := b.Names(ctx); return err },
			"get":  func(ctx context.Context, b *bucket) error { _, err := b.fetch(ctx, "backup/state"); return err },
			"put": func(ctx context.Context, b *bucket) error {
				return (&upload{bucket: b, name: "backup", tags: map[string]string{}}).put(ctx, "state", []byte("x"), false)
			},
		} {
			t.Run(name+"/"+what, func(t *testing.T) {
				var until atomic.Int64
				withBucket(t, func(w http.ResponseWriter, r *http.Request) {
					io.Copy(io.Discard, r.Body)
					if time.Now().UnixNano() < until.Load() {
						w.WriteHeader(c.status)
						return
					}
					w.Header().Set("Last-Modified", time.Now().UTC().Format(http.TimeFormat))
					fmt.Fprint(w, "<ListBucketResult></ListBucketResult>")
				}, func(t *testing.T, b *bucket) {
					if c.worked {
						if err := do(t.Context(), b); err != nil {
							t.Fatal(err)
						}
					}
					time.Sleep(c.idle)
					until.Store(time.Now().Add(c.outage).UnixNano())
					if err := do(t.Context(), b); (err == nil) != c.ok {
						t.Errorf("the error is %v", err)
					}
				})
			})
		}
	}
}
