package main

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

// losing returns the node behind a proxy that passes all requests on, but loses the responses to those that begin with a method and path.
func (n guardedNode) losing(request string) guardedNode {
	target, err := url.Parse(n.url)
	if err != nil {
		n.Fatal(err)
	}
	node := httputil.NewSingleHostReverseProxy(target)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasPrefix(r.Method+" "+r.URL.Path, request) {
			node.ServeHTTP(w, r)
			return
		}
		node.ServeHTTP(httptest.NewRecorder(), r)
		w.WriteHeader(http.StatusInternalServerError)
	}))
	n.Cleanup(proxy.Close)
	n.url = proxy.URL
	return n
}

func TestAnUndoInvitesOnlyARetryThatIsSafe(t *testing.T) {
	n := startGuardedNode(t)
	n.run(rootSecret, n.importing("first", "tent,green"), shell.ExitOK, ".")
	for _, name := range []string{"last", "second", "second.csv"} {
		n.run(rootSecret, n.importing("second", "tarp,"+name), shell.ExitOK, ".")
		n.losing("GET /v1/imports/").run(rootSecret, "imports undo "+name, shell.ExitUnavailable, "500")

		lossy := n.losing("POST /v1/imports/")
		byID := lossy.run(rootSecret, "imports undo --as-admin "+name, shell.ExitError, `source imports undo \w{12} --as-admin`)
		n.run(rootSecret, byID, shell.ExitOK, "undone already")
		n.run(rootSecret, "ask tent note", shell.ExitOK, "green")
	}

	id := n.run(rootSecret, "imports --source first", shell.ExitOK, `[0-9a-f]{12}`)
	n.losing("POST /v1/imports/").run(rootSecret, "imports undo "+id, shell.ExitUnavailable, "500")
}

func TestARetriedErasureSaysWhatTheFirstHasErased(t *testing.T) {
	n := startGuardedNode(t)
	n.run(rootSecret, n.importing("staff", "Ines,away\nOmar,here"), shell.ExitOK, ".")
	hash := n.run(rootSecret, "query --subject Omar", shell.ExitOK, `[0-9a-f]{12}`)
	for _, what := range []string{"--subject Ines", hash} {
		line := "erase --yes --reason ticket " + what
		n.run(rootSecret, line, shell.ExitOK, `claims +1\n`)
		n.run(rootSecret, line, shell.ExitOK, `(?s)has erased 1 claim already.*claims +1, erased earlier`)
	}
}
