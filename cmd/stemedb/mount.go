package main

import (
	"net/http"
	"strings"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/frontend/mcp"
)

// handler is everything that the HTTP port serves: the API, and the front ends
// that call it in process.
func (p *process) handler(server *httpapi.Server) (http.Handler, error) {
	handler := mount(server, mcp.Path, lasting(server.KeepReserve(mcp.NodeHandler{
		API: server, Bodies: p.bodies, AuthEnabled: p.settings.AuthEnabled, AllowedOrigins: p.settings.AllowedOrigins,
	})))
	pages, err := p.console(server)
	if err != nil {
		return nil, err
	}
	handler = pages.WithReference(handler)
	console := server.KeepReserve(pages)
	return p.onDemand(mount(mount(handler, "/console", lasting(console)), "/", console)), nil
}

// mount sends requests for path, and for everything below it, to mounted and all
// others to rest. Unlike http.ServeMux it does not clean paths or redirect: names
// in the API's paths may contain "//" and "..". The path "/" has nothing below it.
func mount(rest http.Handler, path string, mounted http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if below, ok := strings.CutPrefix(r.URL.Path, path); ok && (below == "" || below[0] == '/' && path != "/") {
			mounted.ServeHTTP(w, r)
			return
		}
		rest.ServeHTTP(w, r)
	})
}
