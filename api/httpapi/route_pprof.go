package httpapi

import (
	"fmt"
	"net/http"
	"runtime/pprof"
	"runtime/trace"
	"strings"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/timing"
)

func profileRoute() route {
	return route{
		method: http.MethodGet, path: "/debug/pprof/:profile", access: auth.Admin, handler: (*Server).profile,
		id: "profile", tag: tagOperations, summary: "A profile of this node",
		description: "For `go tool pprof`: " + strings.Join(profiles(), ", ") + ". The two first take `seconds`.",
		params: []paramDoc{
			{in: inPath, name: "profile", schema: `{"type":"string"}`, required: true, example: "heap", description: "Which one."},
			{in: inQuery, name: "seconds", schema: fmt.Sprintf(`{"type":"integer","minimum":1,"maximum":%d,"default":%d}`, maxProfileSeconds, defaultProfileSeconds), description: "For how long a CPU profile or a trace is taken."},
			{in: inQuery, name: "debug", schema: `{"type":"integer","minimum":0,"maximum":2,"default":0}`, description: "1 or 2: as text."},
		},
		answers: []answerDoc{{http.StatusOK, "The profile.", v1.MediaBinary, ""}},
		codes:   []string{v1.CodeInvalidParameter, v1.CodeNotFound, v1.CodeOverloaded},
	}
}

const (
	// defaultProfileSeconds and maxProfileSeconds are for how long a processor
	// profile or an execution trace is taken; the answer must be out within
	// writeTimeout.
	defaultProfileSeconds = 10
	maxProfileSeconds     = 30
)

// profile is GET /debug/pprof/:profile, for `go tool pprof`. It is not that of
// net/http/pprof, which also tells the command line and so its secrets.
func (s *Server) profile(c *call) error {
	seconds, debug := c.query.number("seconds", defaultProfileSeconds, 1, maxProfileSeconds), c.query.number("debug", 0, 0, 2)
	if c.query.err != nil {
		return c.query.err
	}
	// A caller that has gone ends the profile early.
	pause := func() { _ = timing.Sleep(c.Request().Context(), time.Duration(seconds)*time.Second) }
	var err error
	response := c.Response()
	response.Header()["Content-Type"] = []string{v1.MediaBinary}
	switch name := c.Param("profile"); name {
	case "profile":
		err = pprof.StartCPUProfile(response)
		if err == nil {
			pause()
			pprof.StopCPUProfile()
		}
	case "trace":
		err = trace.Start(response)
		if err == nil {
			pause()
			trace.Stop()
		}
	default:
		profile := pprof.Lookup(name)
		if profile == nil {
			return &fault.Error{Code: v1.CodeNotFound, Field: "profile", Detail: fmt.Sprintf("there is no profile %.40q", name), Fix: "use " + strings.Join(profiles(), ", ")}
		}
		return profile.WriteTo(response, debug)
	}
	if err != nil {
		return &fault.Error{Code: v1.CodeOverloaded, Detail: "another profile of this kind is being taken", Fix: "wait until it is done"}
	}
	return nil
}

// profiles are the names of those that can be taken.
func profiles() []string {
	names := []string{"profile", "trace"}
	for _, p := range pprof.Profiles() {
		names = append(names, p.Name())
	}
	return names
}
