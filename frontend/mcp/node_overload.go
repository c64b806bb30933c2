package mcp

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strconv"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/load/timing"
)

// overloadPatience is well below the minute after which MCP hosts usually give a call up.
const overloadPatience = 20 * time.Second

// patient repeats a request for some time while the node is overloaded, as the SDKs would, because MCP
// hosts do not. The client's own attempts would also wait out rate limits and the lack of a leader.
type patient struct {
	next     http.RoundTripper
	patience time.Duration
}

// RoundTrip implements http.RoundTripper.
func (p patient) RoundTrip(request *http.Request) (*http.Response, error) {
	for began := time.Now(); ; {
		response, err := p.next.RoundTrip(request)
		if err != nil || response.StatusCode != http.StatusServiceUnavailable || request.Body != nil && request.GetBody == nil {
			return response, err
		}
		body, err := io.ReadAll(response.Body)
		err = errors.Join(err, response.Body.Close())
		if err != nil {
			return nil, err
		}
		var problem v1.Problem
		seconds, _ := strconv.Atoi(response.Header.Get("Retry-After"))
		pause := time.Duration(seconds) * time.Second
		if again := json.Unmarshal(body, &problem) == nil && problem.Code == v1.CodeOverloaded; !again || time.Since(began)+pause >= p.patience {
			response.Body = io.NopCloser(bytes.NewReader(body))
			return response, nil
		}
		if err := timing.Sleep(request.Context(), pause); err != nil {
			return nil, err
		}
		request = request.Clone(request.Context())
		if request.Body != nil {
			if request.Body, err = request.GetBody(); err != nil {
				return nil, err
			}
		}
	}
}
