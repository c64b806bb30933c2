package webhook

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/frontend/rowlabel"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/internal/net/dial"
)

const (
	postTimeout  = 15 * time.Second
	firstPause   = 250 * time.Millisecond
	longestPause = time.Minute
)

// sender holds the pool of connections. A dead one is closed before its post times out, so the retry gets a new one.
var sender = &http.Client{
	Transport: dial.PingingTransport(postTimeout * 2 / 3),
	Timeout:   postTimeout,
	// Following a redirect would turn the post into a GET, and lose the change.
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// errRefused is an answer that another try would not change.
var errRefused = errors.New("the webhook refuses the post")

// deliver posts a change or an erasure until the receiver takes or refuses it.
func (r *Relay) deliver(ctx context.Context, post Post) error {
	body, err := json.Marshal(post)
	if err != nil {
		return err
	}
	for backoff := firstPause; ; backoff = min(2*backoff, longestPause) {
		retryAfter, err := r.post(ctx, body, post.key())
		if err == nil && r.Delivered != nil {
			r.Delivered(post)
			return nil
		}
		if err == nil {
			_, err = fmt.Fprintf(r.Out, "%s\n", body)
			return err
		}
		if errors.Is(err, errRefused) || ctx.Err() != nil {
			return err
		}
		pause := max(backoff, retryAfter)
		fmt.Fprintf(r.Log, "webhook: %v; trying again in %s\n", err, pause)
		if timing.Sleep(ctx, pause) != nil {
			return ctx.Err()
		}
	}
}

// post makes one attempt. Its errors leave the URL out, whose path is often a secret.
func (r *Relay) post(ctx context.Context, body []byte, key string) (retryAfter time.Duration, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, r.URL, bytes.NewReader(body))
	if err != nil {
		return 0, fmt.Errorf("%w: its URL is malformed", errRefused)
	}
	request.Header.Set("Content-Type", v1.MediaJSON)
	request.Header.Set("Idempotency-Key", key)
	r.Secrets.sign(request.Header, key, time.Now(), body)
	response, err := sender.Do(request)
	if err != nil {
		if withURL, ok := errors.AsType[*url.Error](err); ok {
			err = withURL.Err
		}
		return 0, err
	}
	defer response.Body.Close()
	switch code := response.StatusCode; {
	case code < http.StatusMultipleChoices:
		return 0, nil
	case code >= http.StatusInternalServerError, code == http.StatusTooManyRequests, code == http.StatusRequestTimeout:
		seconds, _ := strconv.ParseUint(response.Header.Get("Retry-After"), 10, 16) // 0 unless it is a number
		return time.Duration(seconds) * time.Second, fmt.Errorf("it answers %d", code)
	default:
		return 0, fmt.Errorf("%w with status %d: check its URL and start again; the change is kept", errRefused, code)
	}
}

// summary is a change in one line.
func summary(d *v1.QuestionDiff) string { return oneLine(d, answer(&d.Before)) }

// oneLine says what an answer has changed to, and from what. Chat services read <…> as links and mentions, so
// users' text is escaped as they ask.
func oneLine(d *v1.QuestionDiff, before string) string {
	line := fmt.Sprintf("%s / %s: %s → %s", rowlabel.Text(d.Subject, d.Label), d.Predicate, before, answer(&d.After))
	return strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;").Replace(line)
}

func answer(o *v1.Outcome) string {
	if o.Answer != nil && o.Answer.HistoryExpired != nil {
		return "expired history"
	}
	if o.Answer != nil && o.Answer.Verdict != v1.VerdictNone {
		return fmt.Sprintf("%.200s (%s)", o.Answer.Text, o.Answer.Verdict)
	}
	return "no answer"
}
