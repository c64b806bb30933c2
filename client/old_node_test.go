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
		code, cluster string
		// version is that of the refusing node. Without one, /v1/cluster is refused too.
		version  string
		tooOld   bool
		requests int32
	}{
		"an unknown field":              {assertion.CodeUnknownField, "c", "0.4.0", true, 2},
		"an unknown route":              {v1.CodeRouteNotFound, "c", "0.3.0-dev", true, 2},
		"an unknown route before 0.3":   {v1.CodeNotFound, "", "0.2.0", true, 2},
		"something that does not exist": {v1.CodeNotFound, "c", "0.4.0", false, 1},
		"a lens that 0.3 lacks":         {v1.CodeUnknownLens, "c", "0.3.0", true, 2},
		"a misspelled lens":             {v1.CodeUnknownLens, "c", "0.4.0", false, 2},
		"another refusal":               {v1.CodeForbidden, "c", "0.4.0", false, 1},
		"an unknown media type":         {v1.CodeUnsupportedMediaType, "c", "0.4.0", true, 2},
		"a node of this version":        {v1.CodeUnknownParameter, "c", "0.5.0", false, 2},
		"a node of version 0.10":        {v1.CodeUnknownParameter, "c", "0.10.0", false, 2},
		"a node of version 1.0":         {v1.CodeUnknownParameter, "c", "1.0.0", false, 2},
		"a version without numbers":     {v1.CodeUnknownParameter, "c", "nightly", false, 2},
		"a node that does not tell":     {v1.CodeUnknownParameter, "c", "", false, 2},
	} {
		t.Run(name, func(t *testing.T) {
			node, requests := server(t, func(_ int32, w http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/v1/cluster" && c.version != "" { // answered by another node, as behind a load balancer
					_ = json.NewEncoder(w).Encode(v1.Cluster{Node: "a", Members: []v1.Member{{Node: "a", Version: "0.1.0"}, {Node: "b", Version: c.version}}})
					return
				}
				w.Header().Set(v1.HeaderNode, "b")
				w.Header().Set(v1.HeaderCluster, c.cluster)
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

func TestAKeyWithAScopeLearnsThatANodeIsTooOldToPlanForgetting(t *testing.T) {
	for field, tooOld := range map[string]bool{"records": true, "colour": false} {
		node, _ := server(t, func(_ int32, w http.ResponseWriter, r *http.Request) {
			w.Header().Set(v1.HeaderNode, "b")
			if r.URL.Path == "/v1/cluster" {
				problem(w, http.StatusForbidden, v1.CodeOutOfScope)
				return
			}
			w.WriteHeader(http.StatusBadRequest)
			_ = json.NewEncoder(w).Encode(v1.Problem{Status: http.StatusBadRequest, Code: assertion.CodeUnknownField, Field: field})
		})
		_, err := newClient(t, []string{node.URL}).PrepareForget(t.Context(), v1.ForgetRequest{Records: true})
		if !errors.Is(err, Code(assertion.CodeUnknownField)) || errors.Is(err, ErrNodeTooOld) != tooOld {
			t.Errorf("%s: %v", field, err)
		}
	}
}

func TestOnlyAShortAnswerNeedsANewNode(t *testing.T) {
	node, _ := server(t, func(_ int32, w http.ResponseWriter, r *http.Request) {
		w.Header().Set(v1.HeaderNode, "b")
		if !r.URL.Query().Has("previously") {
			_, _ = w.Write([]byte("{}"))
			return
		}
		w.WriteHeader(http.StatusBadRequest)
		_ = json.NewEncoder(w).Encode(v1.Problem{Status: http.StatusBadRequest, Code: v1.CodeUnknownParameter, Field: "previously"})
	})
	c := newClient(t, []string{node.URL})

	if _, err := c.Answer(t.Context(), Query{Subject: "loft", Predicate: "rent"}); err != nil {
		t.Error(err)
	}
	_, err := c.Answer(t.Context(), Query{Subject: "loft", Predicate: "rent", OmitPreviously: true})
	if !errors.Is(err, ErrNodeTooOld) || !strings.Contains(err.Error(), "has version 0.7 or older") {
		t.Errorf("a short answer: %v", err)
	}
}
