package fetch

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/stemedb/stemedb/internal/load/timing"
)

const (
	// maxRetries is how often a busy server is asked again.
	maxRetries = 5
	// firstPause is doubled for each further retry, unless the server says how long to wait.
	firstPause = time.Second
)

// send repeats a request while the server answers that it is busy. It does not begin to wait if the
// next attempt would come after the deadline.
func (f *Fetcher) send(client *http.Client, request *http.Request, name string, deadline time.Time) (*http.Response, error) {
	for retries := 0; ; retries++ {
		response, err := client.Do(request)
		if err != nil {
			return nil, err
		}
		code := response.StatusCode
		if code != http.StatusTooManyRequests && code != http.StatusServiceUnavailable {
			return response, nil
		}
		_ = response.Body.Close() // it is not shown, since it may repeat the request
		busy := fmt.Sprintf("the server answers %d %s", code, http.StatusText(code))
		pause := pauseFor(response.Header, firstPause<<retries)
		if retries == maxRetries {
			return nil, fmt.Errorf("%s, also after %d retries: try again later", busy, maxRetries)
		}
		if pause >= time.Until(deadline) {
			return nil, fmt.Errorf(`%s, and there is no time to wait %v: try again later, or in a job give the source a longer "timeout"`, busy, pause)
		}
		fmt.Fprintf(f.Notes, "note: %s: %s; asking again in %v\n", name, busy, pause)
		if err := timing.Sleep(request.Context(), pause); err != nil {
			return nil, err
		}
	}
}

// pauseFor reads Retry-After, which has seconds or a date. A date is compared with the server's own clock if it shows that.
func pauseFor(header http.Header, otherwise time.Duration) time.Duration {
	const longest = 365 * 24 * 3600 // seconds, so that the duration cannot overflow
	after := strings.TrimSpace(header.Get("Retry-After"))
	if seconds, err := strconv.ParseFloat(after, 64); err == nil && seconds >= 0 {
		return time.Duration(min(seconds, longest) * float64(time.Second))
	}
	then, err := http.ParseTime(after)
	if err != nil {
		return otherwise
	}
	now, err := http.ParseTime(header.Get("Date"))
	if err != nil {
		now = time.Now().Truncate(time.Second)
	}
	return max(then.Sub(now), 0)
}
