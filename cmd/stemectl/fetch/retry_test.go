package fetch

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/importer/job"
	"github.com/stemedb/stemedb/importer/table"
)

// busyServer gives its answers in turn, each a status with an optional Retry-After, and then the table.
type busyServer struct {
	answers []string
	start   time.Time
	// asked are the seconds at which the requests came.
	asked []int
}

func (s *busyServer) RoundTrip(r *http.Request) (*http.Response, error) {
	response := &http.Response{StatusCode: http.StatusOK, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(rows)), Request: r}
	if len(s.asked) < len(s.answers) {
		status, after, _ := strings.Cut(s.answers[len(s.asked)], " ")
		response.StatusCode, _ = strconv.Atoi(status)
		response.Header.Set("Retry-After", after)
		response.Header.Set("Date", "Mon, 02 Mar 2020 10:00:00 GMT")
	}
	s.asked = append(s.asked, int(time.Since(s.start).Seconds()))
	return response, nil
}

func TestABusyServerIsAskedAgain(t *testing.T) {
	for _, c := range []struct {
		answers            []string
		timeout, interrupt time.Duration
		want               string
	}{
		{answers: []string{"429 7", "503 0"}, want: "[0 7 7] <nil>"},
		{answers: []string{"503 Mon, 02 Mar 2020 10:00:30 GMT"}, want: "[0 30] <nil>"},
		{answers: []string{"503", "429 soon", "429 -1"}, want: "[0 1 3 7] <nil>"},
		{answers: strings.Fields("503 503 503 503 503 503"), want: "[0 1 3 7 15 31] http://localhost/a: the server answers 503 Service Unavailable, also after 5 retries"},
		{answers: []string{"429 3600"}, want: "[0] http://localhost/a: the server answers 429 Too Many Requests, and there is no time to wait 1h0m0s"},
		{answers: []string{"429 1e30"}, want: "there is no time to wait"},
		{answers: []string{"429 3600"}, timeout: 2 * time.Hour, want: "[0 3600] <nil>"},
		{answers: []string{"429 40", "429 40"}, timeout: time.Minute, want: `[0 40] http://localhost/a: the server answers 429 Too Many Requests, and there is no time`},
		{answers: []string{"429 40"}, interrupt: time.Second, want: "[0] http://localhost/a: context canceled"},
		{answers: []string{"500 1"}, want: "[0] http://localhost/a: the server answers 500"},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			if c.interrupt > 0 {
				time.AfterFunc(c.interrupt, cancel)
			}
			server := &busyServer{answers: c.answers, start: time.Now()}
			f := &Fetcher{Notes: io.Discard, transport: server}
			in, err := f.Open(ctx, job.Origin{URL: "http://localhost/a", Timeout: c.timeout}, "", "", table.Resources{})
			if err == nil {
				defer in.Close()
			}
			if got := fmt.Sprint(server.asked, " ", err); !strings.Contains(got, c.want) {
				t.Errorf("%v gives %s, want %s", c.answers, got, c.want)
			}
		})
	}
}
