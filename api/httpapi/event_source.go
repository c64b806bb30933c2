package httpapi

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

const watchPath = "/v1/watch"

// beginEvents sends the headers of a stream of server-sent events, and reports whether a body follows.
func beginEvents(c *call) bool {
	c.Response().Header()["X-Accel-Buffering"] = []string{"no"} // a proxy must not hold events back
	return begin(c, v1.MediaEvents)
}

// writeEvent writes one event. If the id is empty, the event has none.
func writeEvent(to *bytes.Buffer, name, id string, data any) error {
	body, err := json.Marshal(data)
	if err != nil {
		return fmt.Errorf("encode an event: %w", err)
	}
	if err := checkResponseSize(len(body)); err != nil {
		return err
	}
	if id != "" {
		fmt.Fprintf(to, "id: %s\n", id)
	}
	fmt.Fprintf(to, "event: %s\ndata: %s\n\n", name, body)
	return nil
}

// resumesAfter is the position that a watch asks to continue after, or "". The header comes first,
// because a browser repeats the query of its first connection.
func resumesAfter(r *http.Request) string {
	return cmp.Or(r.Header.Get("Last-Event-ID"), r.URL.Query().Get("after"))
}

// isEventSource reports whether a request is the watch of a standard client of server-sent events,
// such as a browser's EventSource. That reconnects when a stream ends, but gives up for good after
// any status other than 200.
func isEventSource(c *call) bool {
	r := c.Request()
	if r.Method != http.MethodGet || c.Path() != watchPath {
		return false
	}
	return strings.Contains(r.Header.Get("Accept"), v1.MediaEvents) || r.Header.Get("Last-Event-ID") != ""
}

// refuseInStream answers with a stream whose only event is a problem, so that an EventSource tries again.
func (s *Server) refuseInStream(c *call, problem *v1.Problem) error {
	var event bytes.Buffer
	if err := writeEvent(&event, v1.WatchProblem, s.startOfRefusedWatch(c, problem), problem); err != nil {
		return err
	}
	beginEvents(c)
	_ = push(c, &event) // the client may be gone
	return nil
}

// startOfRefusedWatch is the id with which a refused client misses nothing when it comes back. It is
// empty if the client is better off repeating its request as it is.
func (s *Server) startOfRefusedWatch(c *call, problem *v1.Problem) string {
	r := c.Request()
	if after := resumesAfter(r); after != "" {
		position, err := v1.ParsePosition(after)
		if err != nil {
			return ""
		}
		return v1.FormatPosition(position)
	}
	if problem.Code == v1.CodeOtherDatabase { // whose positions mean nothing to the client
		return ""
	}
	store, err := s.store()
	if query := r.URL.Query(); err != nil || query.Has("since") || query.Has("after") {
		return ""
	}
	applied := store.Health(r.Context()).Index
	if applied == 0 { // a new node would send the client through the whole log
		return ""
	}
	return v1.FormatPosition(assertion.EndOf(applied))
}
