package httpapi

import (
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/labstack/echo/v4"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
)

// Guard keeps the pages of other sites from using a browser against this node, and applies
// AuthConfig.CheckUser. It belongs around everything that the HTTP port serves, the console and MCP included.
//
// A page can send a form to any address, so a request that may change something is refused if
// it has a foreign Origin. A page can also point its own name at this machine (DNS rebinding),
// which makes its origin look like the node's. Only Host gives that away, so with hosts that
// are not nil a request must name one of them or loopback; "*" stands for every name.
func (s *Server) Guard(next http.Handler, hosts []string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		refusal := s.checkUser(r)
		if refusal == nil {
			refusal = s.checkHost(r, hosts)
		}
		if refusal == nil {
			refusal = s.checkOrigin(r)
		}
		if refusal == nil {
			next.ServeHTTP(w, r)
			return
		}
		_ = s.observe(func(echo.Context) error { return refusal })(s.echo.NewContext(r, w)) // observe answers every error itself
	})
}

func (s *Server) checkHost(r *http.Request, hosts []string) error {
	if hosts == nil || r.Host == "" { // browsers always send one
		return nil
	}
	name := canonicalHost((&url.URL{Host: r.Host}).Hostname())
	listed := func(host string) bool { return host == "*" || canonicalHost(host) == name }
	if loopbackName(name) || slices.ContainsFunc(hosts, listed) || s.isProbe(r) {
		return nil
	}
	return &fault.Error{Code: v1.CodeForbidden, Field: "Host", Detail: fmt.Sprintf("this node does not answer to the host name %.80q", name),
		Fix: "use localhost, or add the name to the node's setting allowed-hosts (STEMEDB_ALLOWED_HOSTS)"}
}

// isProbe reports whether a request is a health probe. Load balancers send those under any name.
func (s *Server) isProbe(r *http.Request) bool {
	return readOnlyMethod(r.Method) &&
		slices.ContainsFunc(s.routes, func(route route) bool { return route.access == auth.Probe && route.path == r.URL.Path })
}

func canonicalHost(name string) string { return strings.TrimSuffix(strings.ToLower(name), ".") }

// loopbackName reports whether a name leads to the browser's own machine whatever DNS says.
func loopbackName(name string) bool {
	if name == "localhost" || strings.HasSuffix(name, ".localhost") {
		return true
	}
	addr, err := netip.ParseAddr(name)
	return err == nil && addr.IsLoopback()
}

func (s *Server) checkOrigin(r *http.Request) error {
	if readOnlyMethod(r.Method) {
		return nil
	}
	for _, origin := range r.Header["Origin"] {
		if !ownOrigin(r, origin) && !s.allowsOrigin(origin) {
			return &fault.Error{Code: v1.CodeForbidden, Field: "Origin", Detail: fmt.Sprintf("pages of the origin %.80q may not change anything here", origin),
				Fix: "add the origin to the node's setting allowed-origins (STEMEDB_ALLOWED_ORIGINS); if it is the node's own, let the proxy in front keep the Host header"}
		}
	}
	return nil
}

func readOnlyMethod(method string) bool {
	return method == http.MethodGet || method == http.MethodHead || method == http.MethodOptions
}

// ownOrigin reports whether an origin is the address that the request was sent to. An HTTPS
// origin may arrive over plain HTTP, from a proxy that ends TLS.
func ownOrigin(r *http.Request, origin string) bool {
	scheme, host, _ := strings.Cut(origin, "://")
	var usualPort string
	switch {
	case scheme == "https":
		usualPort = ":443"
	case scheme == "http" && r.TLS == nil:
		usualPort = ":80"
	default:
		return false
	}
	if strings.EqualFold(strings.TrimSuffix(host, usualPort), strings.TrimSuffix(r.Host, usualPort)) {
		return true
	}
	// Some proxies drop the port from Host, as nginx does with $host. Then the browser has to
	// confirm that the ports were the same; a page cannot set this header.
	name, _, _ := strings.Cut(host, ":")
	return strings.EqualFold(name, r.Host) && r.Header.Get("Sec-Fetch-Site") == "same-origin"
}

// allowsOrigin reports whether the operator lets the pages of another origin use the API.
func (s *Server) allowsOrigin(origin string) bool {
	return slices.Contains(s.config.AllowedOrigins, origin) || slices.Contains(s.config.AllowedOrigins, "*")
}

// The headers of the API that pages of other origins may send and read. Keys
// travel in headers, never in cookies, so that no answer permits credentials.
var (
	corsRequestHeaders = strings.Join([]string{
		"Content-Type", "Authorization", "Last-Event-ID", v1.HeaderAPIKey, v1.HeaderAgentID, v1.HeaderRequestID, v1.HeaderPoWNonce, v1.HeaderPoWTimestamp,
		v1.HeaderVouch, v1.HeaderVerbatim, v1.HeaderStage, v1.HeaderImport, v1.HeaderCluster, v1.HeaderDatabase, v1.HeaderScope, "traceparent", "tracestate",
	}, ", ")
	corsAnswerHeaders = strings.Join([]string{
		v1.HeaderNode, v1.HeaderIndex, v1.HeaderConsistency, v1.HeaderRequestID, "Retry-After", v1.HeaderQuotaLimit, v1.HeaderQuotaRemaining, v1.HeaderQuotaReset,
		v1.HeaderCluster, v1.HeaderDatabase, v1.HeaderScope, v1.HeaderTotal, v1.HeaderNextCursor, v1.HeaderNextAfter, v1.HeaderNote, v1.HeaderCompleteFrom,
	}, ", ")
)

// corsMaxAge is for how many seconds a browser may remember a preflight.
const corsMaxAge = "600"

// cors lets pages of Config.AllowedOrigins read answers, errors among them, and
// answers their preflight requests before anything else looks at them: those
// bring no key. Echo's own middleware also answers OPTIONS requests that are no
// preflight, and takes an origin for a pattern.
func (s *Server) cors(next echo.HandlerFunc) echo.HandlerFunc {
	every := slices.Contains(s.config.AllowedOrigins, "*")
	return func(c echo.Context) error {
		request, header := c.Request(), c.Response().Header()
		if !every {
			header.Add("Vary", "Origin") // of every answer, for caches
		}
		origin := request.Header.Get("Origin")
		switch {
		case origin == "", !s.allowsOrigin(origin):
			return next(c)
		case every:
			origin = "*"
		}
		header["Access-Control-Allow-Origin"] = []string{origin}
		wanted := request.Header.Get("Access-Control-Request-Method")
		if request.Method != http.MethodOptions || wanted == "" {
			header["Access-Control-Expose-Headers"] = []string{corsAnswerHeaders}
			return next(c)
		}
		header.Add("Vary", "Access-Control-Request-Method")
		header.Add("Vary", "Access-Control-Request-Headers")
		header["Access-Control-Allow-Methods"] = []string{"GET, POST, PATCH, DELETE"}
		header["Access-Control-Allow-Headers"] = []string{corsRequestHeaders}
		header["Access-Control-Max-Age"] = []string{corsMaxAge}
		return c.NoContent(http.StatusNoContent)
	}
}
