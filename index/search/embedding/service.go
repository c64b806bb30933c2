package embedding

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/net/dial"
)

// Service says where and how to ask for embeddings.
type Service struct {
	// URL is the whole address of the route; "" is no service.
	URL string
	// Locate, if there is no URL, returns that of a service that comes and goes, or "" while it is gone.
	Locate func() string
	// Model and APIKey are sent if they are not empty.
	Model, APIKey string
	// Headers are sent with every request, and replace those of the same name.
	Headers map[string]string
	// QueryPrefix is put before what is searched for, and PassagePrefix before what is indexed.
	QueryPrefix, PassagePrefix string
}

const (
	// requestTimeout leaves a local service the time to load its model.
	requestTimeout = 10 * time.Minute
	// longestRetryAfter keeps a wrong header or clock from ending all embedding.
	longestRetryAfter = 24 * time.Hour
	// deadConnectionAfter leaves a busy service the time to answer a ping.
	deadConnectionAfter = 30 * time.Second
)

// sender holds the pool of connections.
var sender = &http.Client{
	Transport: dial.PingingTransport(deadConnectionAfter),
	// Texts go to the address that the operator named, and nowhere else.
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
}

// failure is a request that gave no vectors.
type failure struct {
	error
	state State
	// refused says that the service objects to the request, so repeating it would not help.
	refused    bool
	retryAfter time.Duration
}

var errGone = errors.New("the program that ran the embedding model has ended: start it again")

// address is where the service is now; "" if there is none.
func (s *Service) address() string {
	if s.URL == "" && s.Locate != nil {
		return s.Locate()
	}
	return s.URL
}

// maxEmbeddingBytes bounds the JSON of one vector.
const maxEmbeddingBytes = 64 * assertion.MaxVectorLen

// post returns one vector for each text.
func (s *Service) post(ctx context.Context, texts []string) ([][]float32, *failure) {
	address := s.address()
	if address == "" {
		return nil, &failure{error: errGone, state: Unreachable}
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	response, err := s.send(ctx, address, texts)
	if err != nil {
		if withURL, ok := errors.AsType[*url.Error](err); ok {
			err = withURL.Err // the address may hold a secret
		}
		return nil, &failure{error: fmt.Errorf("reach the embedding service: %w", err), state: Unreachable}
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, failureOf(response)
	}
	vectors, err := readEmbeddings(response.Body, len(texts))
	if err != nil {
		return nil, &failure{error: err, state: Failing}
	}
	return vectors, nil
}

func (s *Service) send(ctx context.Context, address string, texts []string) (*http.Response, error) {
	body, err := json.Marshal(struct {
		Model string   `json:"model,omitempty"`
		Input []string `json:"input"`
	}{s.Model, texts})
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", "application/json")
	if s.APIKey != "" {
		request.Header.Set("Authorization", "Bearer "+s.APIKey)
	}
	for name, value := range s.Headers {
		request.Header.Set(name, value)
	}
	request.Host = cmp.Or(request.Header.Get("Host"), request.Host)
	return sender.Do(request)
}

func failureOf(response *http.Response) *failure {
	f, advice := &failure{state: Failing, retryAfter: retryAfter(response.Header, time.Now())}, "see the service's log"
	switch status := response.StatusCode; {
	case status == http.StatusTooManyRequests:
		f.state, advice = RateLimited, "its rate limit or quota is used up"
	case status == http.StatusUnauthorized, status == http.StatusForbidden:
		f.state, advice = Unauthorized, "check embedding-api-key and embedding-headers"
	case status == http.StatusBadRequest, status == http.StatusRequestEntityTooLarge, status == http.StatusUnprocessableEntity:
		f.refused, advice = true, "a text may be too long, or embedding-model wrong"
	case status < http.StatusInternalServerError:
		advice = "check embedding-url and embedding-model"
	}
	f.error = fmt.Errorf("the embedding service answered with status %d: %s", response.StatusCode, advice)
	return f
}

// retryAfter reads a number of seconds or a date; 0 if there is neither. A date is held
// against the service's own clock if the answer shows that.
func retryAfter(header http.Header, now time.Time) time.Duration {
	value := header.Get("Retry-After")
	seconds, _ := strconv.ParseFloat(value, 64)
	if until, err := http.ParseTime(value); err == nil {
		if date, err := http.ParseTime(header.Get("Date")); err == nil {
			now = date
		}
		seconds = until.Sub(now).Seconds()
	}
	if seconds > 0 {
		return time.Duration(min(seconds, longestRetryAfter.Seconds()) * float64(time.Second))
	}
	return 0
}

func readEmbeddings(body io.Reader, count int) ([][]float32, error) {
	var answer struct {
		Data []struct {
			Index     *int
			Embedding []float32
		}
	}
	if err := json.NewDecoder(io.LimitReader(body, int64(count)*maxEmbeddingBytes)).Decode(&answer); err != nil {
		return nil, fmt.Errorf("read the answer of the embedding service: %w", err)
	}
	if len(answer.Data) != count {
		return nil, fmt.Errorf("the embedding service returned %d vectors for %d texts", len(answer.Data), count)
	}
	vectors := make([][]float32, count)
	for i, item := range answer.Data {
		if item.Index != nil {
			i = *item.Index
		}
		if i < 0 || i >= count || vectors[i] != nil {
			return nil, fmt.Errorf("the embedding service returned the index %d twice or out of range", i)
		}
		if n := len(item.Embedding); n == 0 || n > assertion.MaxVectorLen {
			return nil, fmt.Errorf("the embedding service returned a vector of %d components, not 1 to %d", n, assertion.MaxVectorLen)
		}
		vectors[i] = item.Embedding
	}
	return vectors, nil
}
