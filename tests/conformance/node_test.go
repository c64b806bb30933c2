package conformance

import (
	"bytes"
	"crypto/ed25519"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/clustertest"
)

func TestNode(t *testing.T) {
	cluster := clustertest.Start(t, clustertest.Options{Nodes: 1})
	for _, c := range load[refusal](t, "refusals.json") {
		t.Run(c.Name, func(t *testing.T) { c.send(t, cluster.URLs()[0]) })
	}
	db := cluster.Client()
	for _, c := range load[scenario](t, "answers.json") {
		t.Run(c.Name, func(t *testing.T) {
			c.store(t, db)
			c.ask(t, db)
		})
	}
	for _, c := range load[corrections](t, "client/corrections.json") {
		t.Run(c.Name, func(t *testing.T) { c.play(t, db) })
	}
	t.Run("correcting an erased or unknown claim", func(t *testing.T) { correctMissingClaims(t, db) })
}

func (r refusal) send(t *testing.T, node string) {
	routes := map[string]string{
		"assertion": "/v1/assert", "vote": "/v1/vote", "endorsement": "/v1/trust/endorsements",
		"epoch": "/v1/epoch", "supersession": "/v1/supersede",
	}
	response, err := http.Post(node+routes[r.Kind], v1.MediaJSON, bytes.NewReader(r.Input))
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	var problem v1.Problem
	if err := json.NewDecoder(response.Body).Decode(&problem); err != nil || problem.Code != r.Code {
		t.Errorf("got %s, %s (%v), want %s", response.Status, problem.Code, err, r.Code)
	}
}

type scenario struct {
	Name   string
	Claims []struct {
		Seed  string
		Input json.RawMessage
	}
	Questions []struct {
		Route      string
		Parameters map[string]string
		Expect     any
	}
}

func (s scenario) store(t *testing.T, db *client.Client) {
	for _, c := range s.Claims {
		seed, err := hex.DecodeString(c.Seed)
		if err != nil {
			t.Fatal(err)
		}
		claim, err := assertion.DecodeJSON(c.Input)
		if err != nil {
			t.Fatal(err)
		}
		claim.Sign(ed25519.NewKeyFromSeed(seed), claim.Timestamp)
		if _, err := db.Assert(t.Context(), claim); err != nil {
			t.Fatal(err)
		}
	}
}

func (s scenario) ask(t *testing.T, db *client.Client) {
	for _, q := range s.Questions {
		query := url.Values{}
		for name, value := range q.Parameters {
			query.Set(name, value)
		}
		answer, err := db.Document(t.Context(), 0, q.Route+"?"+query.Encode())
		if err != nil {
			t.Fatal(err)
		}
		if !matches(decode[any](t, answer), q.Expect) {
			t.Errorf("%s %v\n got %s\nwant %v", q.Route, q.Parameters, answer, q.Expect)
		}
	}
}

// matches reports whether got equals want, but for further members of objects.
func matches(got, want any) bool {
	switch want := want.(type) {
	case map[string]any:
		members, ok := got.(map[string]any)
		for name := range want {
			ok = ok && matches(members[name], want[name])
		}
		return ok
	case []any:
		elements, ok := got.([]any)
		return ok && slices.EqualFunc(elements, want, matches)
	}
	return got == want
}
