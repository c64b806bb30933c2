package basis

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/table"
)

func TestADescriptionIsAskedForOnceAndComparedLater(t *testing.T) {
	var requests atomic.Int32
	basisWith := func(depth assertion.ValueType) *ClusterLookup {
		return &ClusterLookup{Node: nodeWith(t, func(r *http.Request) any {
			requests.Add(1)
			p := v1.Predicate{Name: r.FormValue("name")}
			switch {
			case depth == "":
				return http.StatusUnauthorized
			case p.Name == "depth":
				p.Description = &assertion.Schema{Name: "depth", Type: depth}
			}
			return v1.PredicatesResponse{Predicates: []v1.Predicate{p}}
		})}
	}
	first := basisWith(assertion.TypeNumber)
	for _, name := range []string{"depth", "new", "depth", "new"} {
		if d, err := first.Description(t.Context(), name); err != nil || (d != nil) != (name == "depth") {
			t.Errorf("%s: got %+v and %v", name, d, err)
		}
	}
	described := first.Described()
	if len(described) != 2 || requests.Load() != 2 {
		t.Errorf("%d requests give %v", requests.Load(), described)
	}
	for depth, want := range map[assertion.ValueType]bool{assertion.TypeNumber: true, assertion.TypeText: false, "": false} {
		if got, err := basisWith(depth).StillDescribes(t.Context(), described); got != want || (err != nil) != (depth == "") {
			t.Errorf("as %q: got %v and %v", depth, got, err)
		}
	}
	if got, err := basisWith("").StillDescribes(t.Context(), map[string]string{"new": described["new"]}); got || err == nil {
		t.Errorf("a description that cannot be read is taken for none: %v, %v", got, err)
	}
}

func TestOnlyARefusalIsTakenForAbsence(t *testing.T) {
	for status, fails := range map[int]bool{
		http.StatusBadRequest: false, http.StatusForbidden: false, http.StatusNotFound: false, http.StatusGone: false, http.StatusUnauthorized: true,
	} {
		for _, adopt := range []bool{false, true} {
			b := &ClusterLookup{Adopt: adopt, Node: nodeWith(t, func(*http.Request) any { return status })}
			err := b.Describe(t.Context(), new(table.Column), "depth", true)
			if (err != nil) != fails || fails && !strings.HasPrefix(err.Error(), `read the description of "depth": `) {
				t.Errorf("%d: the description gives %v", status, err)
			}
			_, err = b.Values(t.Context(), client.Names{Subject: "well", Predicate: "depth", Source: "survey"})
			if (err != nil) != fails || fails && !strings.HasPrefix(err.Error(), `read the last edition of the source "survey": `) {
				t.Errorf("%d: the values give %v", status, err)
			}
		}
	}
}

func TestNothingIsAskedWithoutANodeOrAName(t *testing.T) {
	failing := nodeWith(t, func(*http.Request) any { return http.StatusUnauthorized })
	for names, b := range map[client.Names]*ClusterLookup{
		{Subject: "well", Predicate: "depth", Source: "survey"}: {Adopt: true},
		{Subject: "well", Predicate: "depth"}:                   {Node: failing},
		{Subject: "well", Source: "survey"}:                     {Node: failing},
	} {
		if values, err := b.Values(t.Context(), names); values != nil || err != nil {
			t.Errorf("%+v gives %v and %v", names, values, err)
		}
	}
	if d, err := new(ClusterLookup).Description(t.Context(), "depth"); d != nil || err != nil {
		t.Errorf("an empty cluster describes %+v (%v)", d, err)
	}
}

func TestWhatAColumnLearnsFromADescription(t *testing.T) {
	for _, c := range []struct {
		described assertion.Schema
		given     table.Type
		byDefault bool
		want      string
	}{
		{assertion.Schema{Type: "integer", DecimalComma: true}, table.Auto, false, "number as integer: comma true, literal false, checked true"},
		{assertion.Schema{Type: "number"}, table.Text, true, "number as number: comma false, literal true, checked true"},
		{assertion.Schema{Type: "integer", DecimalComma: true}, table.Number, false, "number as : comma true, literal false, checked false"},
		{assertion.Schema{Type: "code"}, table.Auto, false, "text as code: comma false, literal false, checked false"},
	} {
		c.described.Name = "p"
		column := table.Column{Type: c.given}
		if err := (&ClusterLookup{Descriptions: []*assertion.Schema{&c.described}}).Describe(t.Context(), &column, "p", c.byDefault); err != nil {
			t.Fatal(err)
		}
		d := column.Described
		if got := fmt.Sprintf("%s as %s: comma %v, literal %v, checked %v", column.Type, d.Type, d.DecimalComma, d.Literal, d.Fits != nil); got != c.want {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}

func TestTheSignerIsThatOfTheLastEditionOrElseOfTheLastImport(t *testing.T) {
	// Each letter is an import, the newest first: an edition, a plain one, or an undone edition. A space begins a page.
	for imports, want := range map[string]struct{ signer, pages int }{
		"": {0, 1}, "u": {0, 1}, "ee e": {1, 1}, "pp p": {1, 2}, "up": {2, 1}, "p pee e": {3, 2},
	} {
		var pages, queries, signer atomic.Int32
		b := &ClusterLookup{Node: nodeWith(t, func(r *http.Request) any {
			if r.URL.Path != "/v1/imports" {
				first, _ := strconv.Atoi(r.FormValue("agent_id")[:2])
				signer.Store(int32(first))
				queries.Add(1)
				return v1.QueryResponse{}
			}
			pages.Add(1)
			page, _ := strconv.Atoi(r.FormValue("cursor"))
			all := strings.Split(imports, " ")
			var answer v1.ImportsResponse
			for i, kind := range all[page] {
				made := v1.Import{Sources: []v1.ImportSource{{AgentID: assertion.AgentID{byte(len(strings.Join(all[:page], "")) + i + 1)}}}}
				if kind != 'p' {
					made.Sources[0].Edition = new(v1.ImportStep)
				}
				if kind == 'u' {
					made.State = v1.ImportUndone
				}
				answer.Imports = append(answer.Imports, made)
			}
			if page+1 < len(all) {
				answer.NextCursor = strconv.Itoa(page + 1)
			}
			return answer
		})}
		for range 2 {
			if _, err := b.Values(t.Context(), client.Names{Subject: "well", Predicate: "depth", Source: "survey"}); err != nil {
				t.Fatal(err)
			}
		}
		if int(signer.Load()) != want.signer || int(pages.Load()) != want.pages || int(queries.Load()) != 2*min(want.signer, 1) {
			t.Errorf("%q: %d pages lead to %d queries for the signer %d, want %+v", imports, pages.Load(), queries.Load(), signer.Load(), want)
		}
	}
}

func TestValuesAreReadUnderTheSpellingsOfAnImport(t *testing.T) {
	const doi = "https://doi.org/10.1000/x"
	for _, c := range []struct {
		adopt        bool
		source, want string
	}{{false, "survey", "Well"}, {true, "survey", "adopted"}, {false, doi, "exact"}, {true, doi, "adopted"}} {
		b := &ClusterLookup{Adopt: c.adopt, Node: nodeWith(t, func(r *http.Request) any {
			switch r.URL.Path {
			case "/v1/spellings":
				var asked v1.SpellingsRequest
				json.NewDecoder(r.Body).Decode(&asked)
				return v1.SpellingsResponse{Subjects: []v1.Spelling{{Given: "Well", Use: map[bool]string{true: "exact", false: "adopted"}[asked.Exact]}}}
			case "/v1/imports":
				return v1.ImportsResponse{Imports: []v1.Import{{Sources: []v1.ImportSource{{}}}}}
			}
			if r.FormValue("aliases") != "false" || r.FormValue("include") != "retracted" {
				t.Errorf("the query is %s", r.URL.RawQuery)
			}
			var claims []map[string]any
			for _, value := range []assertion.ObjectValue{assertion.Text(r.FormValue("subject")), assertion.Reference("other"), assertion.Boolean(true)} {
				claims = append(claims, map[string]any{"subject": r.FormValue("subject"), "object": value})
			}
			return map[string]any{"assertions": claims}
		})}
		got, err := b.Values(t.Context(), client.Names{Subject: "Well", Predicate: "depth", Source: c.source})
		if want := []table.Value{{Type: table.Text, Text: c.want}, {Type: table.Boolean, Boolean: true}}; err != nil || !slices.Equal(got, want) {
			t.Errorf("%+v: got %v and %v", c, got, err)
		}
	}
}
