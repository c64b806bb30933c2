package fetch

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/importer/job"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/load/timing"
)

const (
	rows   = "well,depth\nW-1,41\n"
	secret = "s3cr/et+&=Zq"
)

// get returns the name and the layout of a table with the notes, or else the error. Neither may have a secret.
func get(t *testing.T, ctx context.Context, from job.Origin, dir string) string {
	t.Helper()
	var notes strings.Builder
	f := &Fetcher{Notes: &notes}
	in, err := f.Open(ctx, from, dir, "", table.Resources{MaxBytes: 1 << 20})
	var read *table.Table
	if err == nil {
		defer in.Close()
		read, err = table.Open(ctx, in.File, table.Options{}, []string{"well"})
	}
	got := fmt.Sprint("error: ", f.Hide(err))
	if err == nil {
		got = in.Path + " is " + read.Layout()
	}
	got += "\n" + notes.String()
	if strings.Contains(got, secret[:4]) {
		t.Errorf("a secret shows in %s", got)
	}
	return got
}

func TestDownloads(t *testing.T) {
	t.Setenv("TOKEN", secret+"\n")
	t.Setenv("LONG", strings.Repeat(secret, 8))
	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if sent := fmt.Sprint(r.Header); strings.Contains(sent, secret[:4]) || strings.Contains(sent, "Authorization") {
			t.Errorf("another server gets %s", sent)
		}
		io.WriteString(w, rows)
	}))
	defer other.Close()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, password, _ := r.BasicAuth()
		raw := func(response string) {
			conn, _, _ := http.NewResponseController(w).Hijack()
			io.WriteString(conn, "HTTP/1.1 200 OK\r\n"+response)
			conn.Close()
		}
		switch r.URL.Path {
		case "/guarded":
			if password != secret && r.FormValue("key") != secret && r.Header.Get("X-Key") != secret {
				http.Error(w, r.URL.String(), http.StatusForbidden)
			}
			io.WriteString(w, rows)
		case "/moved":
			http.Redirect(w, r, "/guarded", http.StatusFound)
		case "/away":
			http.Redirect(w, r, other.URL, http.StatusFound)
		case "/loop":
			http.Redirect(w, r, r.URL.String(), http.StatusFound)
		case "/broken":
			w.Header().Set("Location", "http://[/"+r.URL.RawQuery)
			w.WriteHeader(http.StatusFound)
		case "/part":
			w.WriteHeader(http.StatusPartialContent)
			io.WriteString(w, rows)
		case "/short":
			raw("Content-Length: 100\r\n\r\n" + rows)
		case "/chunks":
			raw(fmt.Sprintf("Transfer-Encoding: chunked\r\n\r\n%x\r\n%s\r\n", len(rows), rows))
		case "/unmeasured":
			raw("Connection: close\r\n\r\n" + rows)
		case "/echo":
			fmt.Fprintf(w, "bad key %s,b\n1,2\n", r.FormValue("key"))
		case "/wells.yaml", "/typed":
			w.Header().Set("Content-Type", "application/yaml")
			io.WriteString(w, "- well: W-1\n")
		case "/stalls":
			io.WriteString(w, rows)
			http.NewResponseController(w).Flush()
			<-r.Context().Done()
		}
	}))
	defer server.Close()
	t.Setenv("WHOLE", server.URL+"/part?key=s3cr-other")
	base, withUser, key := server.URL, strings.Replace(server.URL, "//", "//me:${TOKEN}@", 1), map[string]string{"X-Key": "${TOKEN}"}
	for _, c := range []struct {
		from job.Origin
		want string
	}{
		{job.Origin{URL: base + "/guarded?key=${TOKEN}"}, base + "/guarded is CSV"},
		{job.Origin{URL: withUser + "/guarded"}, base + "/guarded is CSV"},
		{job.Origin{URL: base + "/moved", Headers: key}, "/moved is CSV"},
		{job.Origin{URL: withUser + "/away?key=${TOKEN}", Headers: key}, "/away is CSV"},
		{job.Origin{URL: base + "/wells.yaml?v=1"}, "is YAML"},
		{job.Origin{URL: base + "/typed"}, "is YAML"},
		{job.Origin{URL: base + "/unmeasured"}, "may look complete"},
		{job.Origin{URL: base + "/guarded?key=x${TOKEN}"}, "answers 403 Forbidden"},
		{job.Origin{URL: base + "/guarded?key=${UNSET_IN_TESTS}"}, "UNSET_IN_TESTS is empty or not set"},
		{job.Origin{URL: "${WHOLE}"}, "${WHOLE}: the server answers 206"},
		{job.Origin{URL: "${TOKEN}"}, "no valid URL"},
		{job.Origin{URL: base + "/short"}, "incomplete"},
		{job.Origin{URL: base + "/chunks"}, "incomplete"},
		{job.Origin{URL: base + "/nothing"}, "it is empty"},
		{job.Origin{URL: base + "/loop?key=${TOKEN}"}, "redirects more than"},
		{job.Origin{URL: base + "/broken?key=${TOKEN}"}, "Location"},
		{job.Origin{URL: base + "/echo?key=${TOKEN}"}, "bad key ${TOKEN}"},
		{job.Origin{URL: base + "/echo?key=${LONG}"}, "bad key ${LONG}"},
		{job.Origin{URL: base + "/stalls", Timeout: 50 * time.Millisecond}, `a longer "timeout"`},
	} {
		if got := get(t, t.Context(), c.from, ""); !strings.Contains(got, c.want) {
			t.Errorf("%s gives %s, want %q", c.from.URL, got, c.want)
		}
	}
}

func TestNoRedirectGivesUpEncryption(t *testing.T) {
	plain := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("it was followed") }))
	defer plain.Close()
	server := httptest.NewTLSServer(http.RedirectHandler(plain.URL, http.StatusFound))
	defer server.Close()
	f := &Fetcher{transport: server.Client().Transport}
	if _, err := f.Open(t.Context(), job.Origin{URL: server.URL}, "", "", table.Resources{}); err == nil || !strings.Contains(err.Error(), "without encryption") {
		t.Error(err)
	}
}

func TestCommands(t *testing.T) {
	t.Setenv("PGPASSWORD", "s3cr")
	t.Setenv("DATABASE", "postgres://me:s3cr%2Fword@db/shop")
	t.Setenv("FILE", "my wells.csv")
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "my wells.csv"), []byte(rows), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		command job.Command
		want    string
	}{
		{job.Command{Words: []string{"cat", "${FILE}"}}, "command output is CSV"},
		{job.Command{Line: `cat "$FILE" | gzip; echo slow query >&2`}, "a command says:\n  slow query"},
		{job.Command{Line: `cat "$FILE"; echo lost >&2; exit 3`}, "the command failed (exit status 3)\n  lost"},
		{job.Command{Line: `(cat "$FILE"; false) | cat`}, "the command failed"},
		{job.Command{Line: "false\ncat \"$FILE\""}, "the command failed"},
		{job.Command{Line: `cat "$FILE"; kill -9 $$`}, "killed"},
		{job.Command{Line: `echo $UNSET_IN_TESTS`}, "UNSET_IN_TESTS"},
		{job.Command{Words: []string{"echo", "${UNSET_IN_TESTS}"}}, "is empty or not set"},
		{job.Command{Words: []string{"no-such-program"}}, "not found"},
		{job.Command{Line: `true`}, "it is empty"},
		{job.Command{Line: `yes`}, "larger than 1 MiB"},
		{job.Command{Line: `printenv PGPASSWORD DATABASE >&2; echo s3cr/word >&2; false`}, "${PGPASSWORD}\n  ${DATABASE}\n  ${DATABASE}"},
		{job.Command{Line: `seq 50000 >&2; printenv DATABASE >&2; false`}, "50000\n  ${DATABASE}"},
	} {
		if got := get(t, t.Context(), job.Origin{Command: c.command}, dir); !strings.Contains(got, c.want) || len(got) > 2*shownMessages {
			t.Errorf("%v gives %s, want %q", c.command, got, c.want)
		}
	}
}

func TestAnInterruptEndsAllProcessesOfACommand(t *testing.T) {
	dir := t.TempDir()
	if err := syscall.Mkfifo(filepath.Join(dir, "alive"), 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, interrupt := context.WithCancelCause(t.Context())
	gone := make(chan error)
	go func() {
		alive, err := os.Open(filepath.Join(dir, "alive")) // returns once the child runs
		interrupt(errors.New("interrupted"))
		if err == nil {
			_, err = io.ReadAll(alive) // and this once it has ended
			alive.Close()
		}
		gone <- err
	}()
	got := get(t, ctx, job.Origin{Command: job.Command{Line: "echo well; sleep 3600 >alive & wait"}}, dir)
	if err := <-gone; err != nil || !strings.Contains(got, "error: command output: interrupted") {
		t.Errorf("got %s (%v)", got, err)
	}
}

// dripping is a server that pauses before each byte of a table.
type dripping time.Duration

func (pause dripping) RoundTrip(r *http.Request) (*http.Response, error) {
	body, to := io.Pipe()
	go func() {
		var err error
		for i := 0; i < len(rows) && err == nil; i++ {
			if err = timing.Sleep(r.Context(), time.Duration(pause)); err == nil {
				_, err = io.WriteString(to, rows[i:i+1])
			}
		}
		to.CloseWithError(err)
	}()
	return &http.Response{StatusCode: http.StatusOK, Body: body, Request: r}, nil
}

func TestOnlyAGivenTimeoutEndsASourceThatKeepsSending(t *testing.T) {
	for _, tc := range []struct {
		pause, timeout time.Duration
		want           string
	}{
		{9 * time.Minute, 0, "<nil>"},
		{11 * time.Minute, 0, "it has sent nothing for 10m0s"},
		{9 * time.Minute, time.Hour, "it has not ended within 1h0m0s"},
		{11 * time.Minute, 24 * time.Hour, "<nil>"},
	} {
		synctest.Test(t, func(t *testing.T) {
			f := &Fetcher{Notes: io.Discard, transport: dripping(tc.pause)}
			in, err := f.Open(t.Context(), job.Origin{URL: "http://localhost/wells.csv", Timeout: tc.timeout}, "", "", table.Resources{MaxBytes: 1 << 20})
			if err == nil {
				defer in.Close()
			}
			if !strings.Contains(fmt.Sprint(err), tc.want) {
				t.Errorf("pauses of %s with the timeout %s: %v, want %s", tc.pause, tc.timeout, err, tc.want)
			}
		})
	}
}
