package httpapi

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/netip"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.opentelemetry.io/otel/trace"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auditlog"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/load/bodies"
)

// Config is what a Server is made of.
type Config struct {
	// Version is the software's version, shown in the OpenAPI document.
	Version string
	// AcceptV1 admits claims with signatures of version 1, which do not cover
	// the object.
	AcceptV1 bool
	// AgeByClass lets the claims of every source class fade by default, and not only hearsay.
	AgeByClass bool
	// Now is the clock that timestamps are checked against and confidences
	// decay to. Default time.Now.
	Now func() time.Time
	// Auth says who needs an API key.
	Auth AuthConfig
	// LastUsed remembers when each key was used. One of the Server's own if nil.
	LastUsed *limits.LastUsed
	// Settings are the effective settings of the process, without secrets.
	Settings []v1.Setting
	// Inspector judges claims before they are proposed; nil lets all pass.
	Inspector ingest.Inspector
	// Limits are the quotas, rates and circuit breakers of agents, API keys and addresses.
	Limits limits.Config
	// AllowedOrigins are the origins (scheme://host[:port]) whose pages may use
	// the API from a browser; "*" is every origin. None by default.
	AllowedOrigins []string
	// TrustedProxies are the addresses whose X-Forwarded-For is believed. None
	// by default.
	TrustedProxies []netip.Prefix
	// MaxConnections bounds the open connections of listeners that went through
	// Limit. Default 4096.
	MaxConnections int
	// Line makes requests take turns, and refuses those for which the node has no CPU time. If it is nil, every
	// request begins on arrival.
	Line Line
	// MemoryBytes is the memory of the node, of which heavy reads get a part. With 0 they get the minimum.
	MemoryBytes int64
	// AnswerCacheBytes is the memory for encoded answers. With 0 none are kept.
	AnswerCacheBytes int64
	// Bodies is the memory that large bodies share, also with the front ends. One of the Server's own if nil.
	Bodies *bodies.Budget
	// LogLevel is that of Logger, which administrators may change. One that nothing
	// follows if nil.
	LogLevel *slog.LevelVar
	// Logger receives one line per request, and the faults behind answers of
	// status 500. Required.
	Logger *slog.Logger
	// AccessLogSkip is the fraction of the requests that get no such line, 0 to 1. Below 1, every
	// request that stores something with an API key gets its line.
	AccessLogSkip float64
	// AuditLines, if not nil, receives each audited read as a line of JSON.
	AuditLines *auditlog.Lines
	// SearchAudit passes a request to the Server.SearchAudit of another member. It may be nil if there is none.
	SearchAudit func(ctx context.Context, node string, request []byte) ([]byte, error)
	// Tracer makes the spans of requests; none are made if it is nil.
	Tracer trace.Tracer
	// Registerer receives the metrics of HTTP and queries. Required.
	Registerer prometheus.Registerer
	// Metrics answers GET /metrics. Required.
	Metrics http.Handler
	// RequestTimeout bounds the time that a request may wait for the Store.
	// Default 15 s. It must be shorter than WriteTimeout of the http.Server.
	RequestTimeout time.Duration
}

func (c Config) withDefaults() (Config, error) {
	switch {
	case c.Logger == nil:
		return c, errors.New("httpapi: Config.Logger is missing")
	case c.Registerer == nil:
		return c, errors.New("httpapi: Config.Registerer is missing")
	case c.Metrics == nil:
		return c, errors.New("httpapi: Config.Metrics is missing")
	case c.MaxConnections < 0:
		return c, errors.New("httpapi: Config.MaxConnections must not be negative")
	case c.RequestTimeout < 0 || c.RequestTimeout >= writeTimeout:
		return c, errors.New("httpapi: Config.RequestTimeout must be positive and below the server's write time-out of " + writeTimeout.String())
	}
	if c.LogLevel == nil {
		c.LogLevel = new(slog.LevelVar)
	}
	if c.LastUsed == nil {
		c.LastUsed = limits.NewLastUsed()
	}
	if c.Bodies == nil {
		c.Bodies = bodies.ForProcess()
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.RequestTimeout == 0 {
		c.RequestTimeout = 15 * time.Second
	}
	if c.MaxConnections == 0 {
		c.MaxConnections = DefaultMaxConnections
	}
	return c, nil
}
