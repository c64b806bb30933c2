package basis_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/basis"
)

// smallSource is a node with three claims of the source "survey". It writes a word about each request.
type smallSource struct {
	added      int
	nextCursor string
	signer     assertion.AgentID
	oldNode    bool
	requests   []string
}

func (s *smallSource) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var answer any
	q := r.URL.Query()
	switch {
	case r.URL.Path == "/v1/imports":
		s.requests = append(s.requests, "imports")
		answer = v1.ImportsResponse{Imports: []v1.Import{{Added: s.added, Sources: []v1.ImportSource{{AgentID: assertion.AgentID{1}}}}}}
	case r.URL.Path == "/v1/predicates":
		names := append(q["name"], q["names"]...)
		s.requests = append(s.requests, strings.Join(names, "+"))
		if s.oldNode && q.Has("names") {
			w.WriteHeader(http.StatusBadRequest)
		}
		var out v1.PredicatesResponse
		for _, name := range names {
			out.Predicates = append(out.Predicates, v1.Predicate{Name: name, Description: &assertion.Schema{Name: "main", Values: assertion.ValuesOne, Aliases: []string{name}}})
		}
		answer = out
	default:
		s.requests = append(s.requests, map[bool]string{true: "some", false: "all"}[q.Has("agent_id")])
		claim := func(subject, predicate string, value float64) map[string]any {
			return map[string]any{"subject": subject, "predicate": predicate, "object": assertion.Number(value), "signatures": []v1.Signature{{AgentID: s.signer}}}
		}
		answer = map[string]any{"next_cursor": s.nextCursor, "assertions": []any{claim("a", "depth", 1), claim("a", "level", 2), claim("b", "depth", 3)}}
	}
	json.NewEncoder(w).Encode(answer)
}

func (s *smallSource) basis(t *testing.T) *basis.ClusterLookup {
	t.Helper()
	server := httptest.NewServer(s)
	t.Cleanup(server.Close)
	node, err := client.New([]string{server.URL})
	if err != nil {
		t.Fatal(err)
	}
	return &basis.ClusterLookup{Node: node}
}

func TestASmallSourceIsReadOnce(t *testing.T) {
	source, own := client.SourceHash("survey"), assertion.AgentID{1}
	whole := client.Query{Source: &source, Agent: &own, IncludeRetracted: true, Limit: 20}
	for name, c := range map[string]struct {
		node smallSource
		want string
	}{
		"small":              {smallSource{added: v1.MaxLimit, signer: own}, "imports all | imports all"},
		"a large import":     {smallSource{added: v1.MaxLimit + 1, signer: own}, "imports some some | imports some"},
		"many small imports": {smallSource{nextCursor: "more", signer: own}, "imports all some some | imports all some"},
		"another signer":     {smallSource{signer: assertion.AgentID{2}}, "imports all some some | imports all some"},
	} {
		b := c.node.basis(t)
		b.CacheReadsOf(source)
		values, err := b.Values(t.Context(), client.Names{Subject: "a", Predicate: "depth", Source: "survey"})
		if err != nil || values[0].Number != 1 || name == "small" && len(values) != 1 {
			t.Errorf("%s: the values are %v: %v", name, values, err)
		}
		b.CacheReadsOf(source)
		if page, err := b.Query(t.Context(), whole); err != nil || len(page.Assertions) != 3 || page.Assertions[2].Subject != "b" {
			t.Errorf("%s: the claims are %+v: %v", name, page, err)
		}
		b.Forget()
		c.node.requests = append(c.node.requests, "|")
		_, err = b.Query(t.Context(), whole)
		if got := strings.Join(c.node.requests, " "); got != c.want || err != nil {
			t.Errorf("%s: the requests are %q, want %q: %v", name, got, c.want, err)
		}
	}
}

func TestOtherReadsAreNotCached(t *testing.T) {
	source, other, own := client.SourceHash("survey"), client.SourceHash("other"), assertion.AgentID{1}
	node := &smallSource{signer: own}
	b := node.basis(t)
	b.CacheReadsOf(source)
	for name, c := range map[string]struct {
		read func() (any, error)
		want string
	}{
		"another source": {func() (any, error) { return b.Imports(t.Context(), &other, "", basis.ImportsPerPage) }, "imports"},
		"all sources":    {func() (any, error) { return b.Imports(t.Context(), nil, "", basis.ImportsPerPage) }, "imports"},
		"a later page":   {func() (any, error) { return b.Imports(t.Context(), &source, "2", basis.ImportsPerPage) }, "imports"},
		"another limit":  {func() (any, error) { return b.Imports(t.Context(), &source, "", 1) }, "imports"},
		"a subject": {func() (any, error) {
			return b.Query(t.Context(), client.Query{Subject: "a", Source: &source, Agent: &own, IncludeRetracted: true})
		}, "some"},
		"a predicate with other names": {func() (any, error) {
			if _, err := b.Description(t.Context(), "depth"); err != nil {
				return nil, err
			}
			return b.Values(t.Context(), client.Names{Subject: "a", Predicate: "depth", Source: "survey"})
		}, "some"},
	} {
		for range 2 { // the second time, anything that can be cached is
			node.requests = nil
			if _, err := c.read(); err != nil {
				t.Fatal(err)
			}
		}
		if got := strings.Join(node.requests, " "); got != c.want {
			t.Errorf("%s: the requests are %q, want %q", name, got, c.want)
		}
	}
}

func TestDescriptionsAreReadTogether(t *testing.T) {
	for want, oldNode := range map[string]bool{"[known b+c]": false, "[known b+c b c]": true} {
		node := &smallSource{oldNode: oldNode}
		b := node.basis(t)
		b.Descriptions = []*assertion.Schema{{Name: "of the job"}}
		if _, err := b.Description(t.Context(), "known"); err != nil {
			t.Fatal(err)
		}
		for _, names := range [][]string{{"known", "b"}, {"known", "", "of the job", strings.Repeat("x", assertion.MaxNameBytes+1), "b", "c"}} {
			if err := b.ReadDescriptions(t.Context(), names); err != nil {
				t.Fatal(err)
			}
		}
		for _, name := range []string{"b", "c"} {
			if d, err := b.Description(t.Context(), name); err != nil || !d.Has(name) {
				t.Errorf("%s is described as %+v: %v", name, d, err)
			}
		}
		if got := fmt.Sprint(node.requests); got != want {
			t.Errorf("the requests are %s, want %s", got, want)
		}
	}
}
