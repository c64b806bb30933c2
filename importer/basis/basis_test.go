package basis

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/table"
)

// nodeWith answers every request with what a function returns, which may be a status.
func nodeWith(t *testing.T, answer func(*http.Request) any) *client.Client {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body := answer(r)
		if status, ok := body.(int); ok {
			w.WriteHeader(status)
		}
		json.NewEncoder(w).Encode(body)
	}))
	t.Cleanup(server.Close)
	node, err := client.New([]string{server.URL})
	if err != nil {
		t.Fatal(err)
	}
	return node
}

func TestTheJobsDescriptionsOutrankTheStoredOnes(t *testing.T) {
	stored := []*assertion.Schema{
		{Name: "depth", Aliases: []string{"deep"}, Type: assertion.TypeText}, {Name: "zip", Type: assertion.TypeCode}, {Name: "gone", Type: assertion.TypeDate},
	}
	b := &ClusterLookup{
		Descriptions: []*assertion.Schema{{Name: "depth", Aliases: []string{"Tiefe"}, Type: assertion.TypeNumber}, {Name: "gone", Removed: true}},
		Node: nodeWith(t, func(r *http.Request) any {
			p := v1.Predicate{Name: r.FormValue("name")}
			for _, d := range stored {
				if d.Has(p.Name) {
					p.Description = d
				}
			}
			return v1.PredicatesResponse{Predicates: []v1.Predicate{p}}
		}),
	}
	for name, want := range map[string]assertion.ValueType{"depth": "number", "Tiefe": "number", "zip": "code", "deep": "", "gone": "", "new": "", "": ""} {
		if d, err := b.Description(t.Context(), name); err != nil || (d == nil) != (want == "") || d != nil && d.Type != want {
			t.Errorf("%q: got %+v and %v, want the type %q", name, d, err, want)
		}
	}
}

func TestADescribedTypeYieldsOnlyToAChosenOne(t *testing.T) {
	for _, c := range []struct {
		described  assertion.Schema
		given      table.Type
		byDefault  bool
		cell, want string
	}{
		{assertion.Schema{Type: "number"}, table.Auto, false, "007", "number"},
		{assertion.Schema{Type: "number"}, table.Text, true, "7", "number"},
		{assertion.Schema{Type: "number"}, table.Text, false, "pending", "text"},
		{assertion.Schema{Type: "number"}, table.Auto, false, "pending", ""},
		{assertion.Schema{Type: "number"}, table.Auto, false, "unknown", "text"},
		{assertion.Schema{Type: "number", Unit: "mg"}, table.Auto, false, "0.12 g", "text"},
		{assertion.Schema{Type: "number", Unit: "mg"}, table.Auto, false, "3 km", ""},
		{assertion.Schema{Type: "integer"}, table.Text, true, "-7.0", "number"},
		{assertion.Schema{Type: "integer"}, table.Auto, false, "9007199254740993", ""},
		{assertion.Schema{Type: "integer", Unit: "m"}, table.Auto, false, "1.5 km", "text"},
		{assertion.Schema{Type: "integer", Unit: "m"}, table.Auto, false, "15 cm", ""},
		{assertion.Schema{Type: "boolean"}, table.Auto, false, "yes", "boolean"},
		{assertion.Schema{Type: "code"}, table.Auto, false, "12", "text"},
		{assertion.Schema{Type: "date"}, table.Auto, false, "5 March 2024", "text"},
		{assertion.Schema{Type: "date"}, table.Text, true, "soon", ""},
		{assertion.Schema{}, table.Text, true, "7", "text"},
	} {
		c.described.Name = "p"
		column := table.Column{Type: c.given}
		if err := (&ClusterLookup{Descriptions: []*assertion.Schema{&c.described}}).Describe(t.Context(), &column, "p", c.byDefault); err != nil {
			t.Fatal(err)
		}
		if got, err := column.Read(table.Cell{Text: c.cell, Kind: table.Untyped}); string(got.Type) != c.want || (err != nil) != (c.want == "") {
			t.Errorf("%q as %s, described as %q: got %+v and %v, want %q", c.cell, c.given, c.described.Type, got, err, c.want)
		}
	}
}

func TestValuesAreThoseOfTheLastEditionsSigner(t *testing.T) {
	owner, guest, undone := assertion.AgentID{1}, assertion.AgentID{2}, assertion.AgentID{3}
	b := &ClusterLookup{Node: nodeWith(t, func(r *http.Request) any {
		switch {
		case r.FormValue("subject") == "secret":
			return http.StatusForbidden
		case r.FormValue("subject") == "expired":
			return http.StatusUnauthorized
		case r.URL.Path != "/v1/imports":
			if r.FormValue("agent_id") != owner.String() {
				t.Errorf("the claims of %s are read", r.FormValue("agent_id"))
			}
			return json.RawMessage(`{"assertions":[{"subject":"well","predicate":"depth","object":{"type":"Number","value":2.5}}]}`)
		case r.FormValue("cursor") == "":
			return v1.ImportsResponse{NextCursor: "more", Imports: []v1.Import{
				{State: v1.ImportUndone, Sources: []v1.ImportSource{{AgentID: undone, Edition: new(v1.ImportStep)}}},
				{Sources: []v1.ImportSource{{AgentID: guest}}},
			}}
		}
		return v1.ImportsResponse{Imports: []v1.Import{{Sources: []v1.ImportSource{{AgentID: owner, Edition: new(v1.ImportStep)}}}}}
	})}
	for subject, want := range map[string]string{"well": "[{number  2.5 false}] false", "w*": "[] false", "secret": "[] false", "expired": "[] true"} {
		values, err := b.Values(t.Context(), client.Names{Subject: subject, Predicate: "depth", Source: "survey"})
		if got := fmt.Sprint(values, err != nil); got != want {
			t.Errorf("%s: got %v and %v, want %s", subject, values, err, want)
		}
	}
}
