package client

import (
	"encoding/json"
	"errors"
	"net/http"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestARefusalNamesTheVersionOfAnOlderNode(t *testing.T) {
	for name, c := range map[string]struct {
		code string
		// version is that of the refusing node. Without one, /v1/cluster is refused too.
		version  string
		tooOld   bool
		requests int32
	}{
		"an unknown field":              {assertion.CodeUnknownField, "0.10.0", true, 2},
		"an unknown route":              {v1.CodeRouteNotFound, "0.3.0-dev", true, 2},
		"an unknown method":             {v1.CodeMethodNotAllowed, "0.10.0", true, 2},
		"an unknown media type":         {v1.CodeUnsupportedMediaType, "0.4.0", true, 2},
		"something that does not exist": {v1.CodeNotFound, "0.10.0", false, 1},
		"a misspelled lens":             {v1.CodeUnknownLens, "0.10.0", false, 1},
		"another refusal":               {v1.CodeForbidden, "0.10.0", false, 1},
		"a node of this version":        {v1.CodeUnknownParameter, "0.11.0", false, 2},
		"a node of version 1.0":         {v1.CodeUnknownParameter, "1.0.0", false, 2},
		"a version without numbers":     {v1.CodeUnknownParameter, "nightly", false, 2},
		"a node that does not tell":     {v1.CodeUnknownParameter, "", false, 2},
	} {
		t.Run(name, func(t *testing.T) {
			node, requests := server(t, func(_ int32, w http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/v1/cluster" && c.version != "" { // answered by another node, as behind a load balancer
					_ = json.NewEncoder(w).Encode(v1.Cluster{Node: "a", Members: []v1.Member{{Node: "a", Version: "0.1.0"}, {Node: "b", Version: c.version}}})
					return
				}
				w.Header().Set(v1.HeaderNode, "b")
				problem(w, http.StatusBadRequest, c.code)
			})
			_, err := newClient(t, []string{node.URL}).PrepareForget(InScope(t.Context(), "ann/"), v1.ForgetRequest{Records: true})
			if !errors.Is(err, Code(c.code)) || errors.Is(err, ErrNodeTooOld) != c.tooOld || requests.Load() != c.requests {
				t.Fatalf("%v after %d requests", err, requests.Load())
			}
			if c.tooOld && !strings.Contains(err.Error(), "has version "+c.version+"; upgrade it") {
				t.Errorf("the error does not name the version: %v", err)
			}
		})
	}
}
