package mcp

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/inprocess"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/load/bodies"
	"github.com/stemedb/stemedb/lens/literal"
)

// maxNodeMessageBytes fits the longest text that the prompt takes.
const maxNodeMessageBytes = 512 << 10

// exactNamesParam, in the endpoint's URL, sets Config.ExactNames.
const exactNamesParam = "exact_names"

// API is the HTTP API of the node that serves MCP.
type API interface {
	http.Handler
	// Identify returns the API key of a secret.
	Identify(ctx context.Context, secret string) (*assertion.APIKey, error)
	// ChargeOnce returns a context whose reads count as one request against rate and quota.
	ChargeOnce(ctx context.Context) context.Context
}

// NodeHandler serves the tools that need no signature. It keeps no session: every
// request gets a client of its own, which calls API with the caller's key and address.
type NodeHandler struct {
	API API
	// Bodies is the memory that messages share with the bodies of the API.
	Bodies *bodies.Budget
	// AuthEnabled says that API demands keys.
	AuthEnabled bool
	// AllowedOrigins are those whose pages may use API; "*" is all.
	AllowedOrigins []string
}

// ServeHTTP answers one request to Path.
func (n NodeHandler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path != Path && r.URL.Path != Path+"/" {
		n.API.ServeHTTP(w, r) // its 404 tells clients that look for OAuth metadata to stop
		return
	}
	if foreignOrigin(r) && !n.crossOrigin(w, r) {
		return
	}
	r = r.WithContext(n.API.ChargeOnce(r.Context()))
	secret := presentedKey(r)
	api := inprocess.Client(n.API, r)
	api.Transport = patient{api.Transport, overloadPatience}
	c, err := client.New([]string{inprocess.URL}, client.WithHTTPClient(api), client.WithAPIKey(secret), client.WithAttempts(1),
		client.WithLogger(slog.New(slog.DiscardHandler)))
	if err == nil {
		// Every key may list the lenses. Asking for them lets the API judge the key and
		// charge the request before its body is read, also if no tool is called.
		_, err = c.Lenses(r.Context())
	}
	if err != nil {
		relay(w, r, err)
		return
	}
	config := Config{Client: c, Settle: n.maySettle(r.Context(), secret)}
	if config.ExactNames, err = literal.Boolean(cmp.Or(r.URL.Query().Get(exactNamesParam), "false")); err != nil {
		refuse(w, r, v1.Problem{
			Status: http.StatusBadRequest, Code: v1.CodeInvalidParameter, Field: exactNamesParam, Detail: err.Error(), Fix: "give true or false",
		})
		return
	}
	if given := r.Header.Values(v1.HeaderScope); len(given) > 0 {
		name, _ := url.PathUnescape(given[0]) // what is malformed becomes empty, which is refused
		if config.Prefix, err = ScopePrefix(strings.TrimSuffix(name, "/")); err != nil {
			refuse(w, r, v1.Problem{Status: http.StatusBadRequest, Code: v1.CodeInvalidParameter, Field: v1.HeaderScope, Detail: "no scope", Fix: err.Error()})
			return
		}
	}
	serveMessage(w, r, New(config), n.Bodies, maxNodeMessageBytes)
}

// maySettle only decides whether the tool is offered; the API checks the role again.
func (n NodeHandler) maySettle(ctx context.Context, secret string) bool {
	if !n.AuthEnabled {
		return true
	}
	key, err := n.API.Identify(ctx, secret)
	return err == nil && auth.May(key, auth.Review)
}

// crossOrigin refuses origins that are not allowed and answers the preflights of the
// others. It reports whether the request still needs an answer.
func (n NodeHandler) crossOrigin(w http.ResponseWriter, r *http.Request) bool {
	origin, header := r.Header.Get("Origin"), w.Header()
	if !slices.Contains(n.AllowedOrigins, origin) && !slices.Contains(n.AllowedOrigins, "*") {
		refuse(w, r, originProblem("add the origin to the setting allowed-origins"))
		return false
	}
	header.Set("Vary", "Origin")
	header.Set("Access-Control-Allow-Origin", origin)
	if r.Method != http.MethodOptions {
		return true
	}
	header.Set("Access-Control-Allow-Methods", http.MethodPost)
	header.Set("Access-Control-Allow-Headers", r.Header.Get("Access-Control-Request-Headers"))
	w.WriteHeader(http.StatusNoContent)
	return false
}

// relay passes a refusal of the API on to the caller.
func relay(w http.ResponseWriter, r *http.Request, err error) {
	refusal, ok := errors.AsType[*client.Error](err)
	if !ok {
		refuse(w, r, v1.Problem{Status: http.StatusInternalServerError, Code: v1.CodeInternal, Detail: "the API did not answer", Fix: "try again"})
		return
	}
	if refusal.RetryAfter > 0 {
		w.Header().Set("Retry-After", strconv.Itoa(int(refusal.RetryAfter.Seconds())))
	}
	refuse(w, r, refusal.Problem)
}
