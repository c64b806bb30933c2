package console

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"slices"
	"sync"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// warningCollector is the transport of a visit's client. It adds the warnings on each write to those of the visit, so
// that no form can forget to show them.
type warningCollector struct {
	next  http.RoundTripper
	mu    sync.Mutex
	visit *visit
}

// RoundTrip implements http.RoundTripper.
func (c *warningCollector) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := c.next.RoundTrip(request)
	if err != nil || request.Method == http.MethodGet {
		return response, err
	}

	body, err := io.ReadAll(response.Body)
	if err := errors.Join(err, response.Body.Close()); err != nil {
		return nil, err
	}
	response.Body = io.NopCloser(bytes.NewReader(body))

	var written struct {
		Warnings []v1.NameWarning `json:"warnings"`
	}
	_ = json.Unmarshal(body, &written) // a response of another form has none

	c.mu.Lock()
	defer c.mu.Unlock()
	for _, warning := range written.Warnings {
		if warning.Message != "" && !slices.Contains(c.visit.warnings, warning.Message) {
			c.visit.warnings = append(c.visit.warnings, warning.Message)
		}
	}
	return response, nil
}
