package mcp

import (
	"bytes"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"strings"

	sdk "github.com/modelcontextprotocol/go-sdk/mcp"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/bodies"
)

// Path is where both HTTP handlers are served.
const Path = "/mcp"

// Handler serves the tools over streamable HTTP to callers that present token as a bearer
// token. Whoever has it signs with config.Key and uses the API key of config.Client.
func Handler(config Config, token string) http.Handler {
	server, budget := New(config), bodies.ForProcess()
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch given := presentedKey(r); {
		case foreignOrigin(r):
			refuse(w, r, originProblem("call it from a program, not from a web page"))
		case given == "" || subtle.ConstantTimeCompare([]byte(given), []byte(token)) != 1:
			refuse(w, r, v1.Problem{
				Status: http.StatusUnauthorized, Code: v1.CodeAPIKeyUnknown, Field: "Authorization",
				Detail: "the token is missing or wrong", Fix: "send the token of stemectl mcp as Authorization: Bearer",
			})
		default:
			serveMessage(w, r, server, budget, v1.MaxBatchBytes)
		}
	})
}

// serveMessage answers one JSON-RPC message of at most limit bytes, without a session.
func serveMessage(w http.ResponseWriter, r *http.Request, server *sdk.Server, budget *bodies.Budget, limit int64) {
	var buffer bytes.Buffer
	message := bodies.Of(w, r, limit, bodies.Named("mcp "+auth.IDOf(presentedKey(r))))
	message.Inspect = bodies.CostOfJSON
	memory, err := budget.Read(r.Context(), &buffer, message)
	defer memory.Release()
	body := buffer.Bytes()
	_, tooLarge := errors.AsType[*http.MaxBytesError](err)
	overloaded, _ := errors.AsType[*fault.Error](err)
	switch {
	case overloaded != nil:
		w.Header().Set("Retry-After", "1")
		refuse(w, r, v1.Problem{Status: http.StatusServiceUnavailable, Code: overloaded.Code, Detail: overloaded.Detail, Fix: overloaded.Fix})
	case tooLarge:
		refuse(w, r, v1.Problem{
			Status: http.StatusRequestEntityTooLarge, Code: v1.CodeBodyTooLarge,
			Detail: fmt.Sprintf("the body has more than %d bytes", limit), Fix: "send less in one call",
		})
	case err != nil:
		refuse(w, r, v1.Problem{Status: http.StatusBadRequest, Code: v1.CodeBodyUnreadable, Detail: "the body broke off", Fix: "send it again"})
	case bytes.HasPrefix(bytes.TrimSpace(body), []byte("[")):
		// The protocol dropped batches in 2025. One would get past the bounds on rate and size.
		refuse(w, r, v1.Problem{
			Status: http.StatusBadRequest, Code: assertion.CodeInvalidJSON, Detail: "a JSON-RPC batch", Fix: "send one message per request",
		})
	default:
		r.Body = io.NopCloser(bytes.NewReader(body))
		sdk.NewStreamableHTTPHandler(func(*http.Request) *sdk.Server { return server }, &sdk.StreamableHTTPOptions{
			Stateless: true, JSONResponse: true, PropagateRequestCancellation: true, MaxRequestBodyBytes: limit,
			// The library's check of Host would lock out a proxy on the same machine.
			// foreignOrigin stops DNS rebinding instead: browsers send Origin with every POST.
			DisableLocalhostProtection: true,
		}).ServeHTTP(uncached{w}, r)
	}
}

// foreignOrigin reports whether a web page of another site has sent the request. An origin
// equal to Host is not enough, since a site can point its own name at this machine.
func foreignOrigin(r *http.Request) bool {
	if r.Header["Origin"] == nil {
		return false
	}
	origin, err := url.Parse(r.Header.Get("Origin"))
	if err != nil || origin.Host != r.Host {
		return true
	}
	_, err = netip.ParseAddr(origin.Hostname())
	return err != nil && origin.Hostname() != "localhost"
}

func originProblem(fix string) v1.Problem {
	return v1.Problem{Status: http.StatusForbidden, Code: v1.CodeForbidden, Field: "Origin", Detail: "pages of this origin may not use MCP here", Fix: fix}
}

// presentedKey reads a secret from where the API takes it.
func presentedKey(r *http.Request) string {
	if key := r.Header.Get(v1.HeaderAPIKey); key != "" {
		return key
	}
	if scheme, key, _ := strings.Cut(r.Header.Get("Authorization"), " "); strings.EqualFold(scheme, "Bearer") {
		return strings.TrimSpace(key)
	}
	return ""
}

// refuse answers with a problem document, as the API does.
func refuse(w http.ResponseWriter, r *http.Request, problem v1.Problem) {
	problem.Instance = r.URL.Path
	if problem.Type == "" {
		problem.Type, problem.Title = "about:blank", http.StatusText(problem.Status)
	}
	if problem.Status == http.StatusUnauthorized {
		w.Header().Set("WWW-Authenticate", `Bearer realm="stemedb"`)
	}
	w.Header().Set("Content-Type", v1.MediaProblem)
	uncached{w}.WriteHeader(problem.Status)
	_ = json.NewEncoder(w).Encode(problem) // a caller that is gone needs no answer
}

// uncached overrides the library's Cache-Control, which lets caches store answers.
type uncached struct{ http.ResponseWriter }

func (u uncached) WriteHeader(status int) {
	u.Header().Set("Cache-Control", "no-store")
	u.ResponseWriter.WriteHeader(status)
}

func (u uncached) Write(p []byte) (int, error) {
	u.Header().Set("Cache-Control", "no-store")
	return u.ResponseWriter.Write(p)
}

func (u uncached) Unwrap() http.ResponseWriter { return u.ResponseWriter }
