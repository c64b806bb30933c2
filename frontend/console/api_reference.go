package console

import (
	"net/http"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// WithReference serves /docs, and the document that it links to, in the session of a visitor who has signed in.
// Errors point there, and a browser cannot send an API key. All other requests go to next, which ignores the cookie.
func (c *Console) WithReference(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		isReference := r.URL.Path == "/docs" || r.URL.Path == "/openapi.json"
		if !isReference || !hasOnlySession(r) {
			next.ServeHTTP(w, r)
			return
		}

		_, api, err := c.session(r)
		if err != nil { // the API refuses it, unless the reference is public
			api = next
		}
		api.ServeHTTP(w, r)
	})
}

func hasOnlySession(r *http.Request) bool {
	return cookie(r, sessionCookie) != "" && r.Header.Get(v1.HeaderAPIKey) == "" && r.Header.Get("Authorization") == ""
}
