package mapping

import (
	"context"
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

// lastEdition is a node on which the source "survey" has these values for the subject a, by predicate.
// It does not let anybody read the description of the predicate "secret".
func lastEdition(t *testing.T, values map[string]assertion.ObjectValue) *basis.ClusterLookup {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var answer any
		switch {
		case r.FormValue("name") == "secret":
			w.WriteHeader(http.StatusUnauthorized)
		case r.URL.Path == "/v1/predicates":
			answer = v1.PredicatesResponse{Predicates: []v1.Predicate{{Name: r.FormValue("name")}}}
		case r.URL.Path == "/v1/imports" && strings.Contains(r.URL.RawQuery, client.SourceHash("survey").String()):
			answer = v1.ImportsResponse{Imports: []v1.Import{{Sources: []v1.ImportSource{{Edition: new(v1.ImportStep)}}}}}
		default:
			var claims []map[string]any
			if value, ok := values[r.FormValue("predicate")]; ok {
				claims = append(claims, map[string]any{"subject": "a", "object": value})
			}
			answer = map[string]any{"assertions": claims}
		}
		json.NewEncoder(w).Encode(answer)
	}))
	t.Cleanup(server.Close)
	node, err := client.New([]string{server.URL})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { node.Close() })
	return &basis.ClusterLookup{Node: node}
}

func describing(name string, as assertion.ValueType) *basis.ClusterLookup {
	return &basis.ClusterLookup{Descriptions: []*assertion.Schema{{Name: name, Type: as}}}
}

func openEdition(t *testing.T, m Mapping, content string, b *basis.ClusterLookup) *Plan {
	t.Helper()
	in := inputOf(t, content)
	in.Basis = b
	plan, err := in.Open(t.Context(), m, "")
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

func TestTheLastEditionShowsTheDecimalMark(t *testing.T) {
	b := lastEdition(t, map[string]assertion.ObjectValue{"v": assertion.Number(1.25), "depth": assertion.Number(1250)})
	for _, c := range []struct{ keys, content, want string }{
		{"", "s;v\na;1,250", "a v=1.25"},
		{"source: other, source_column: by", "s;v;by\na;1,250; survey", "a v=1.25"},
		{"columns: {v: {scale: 1/1000}}", "s;v\na;1,250", "a v=1.25"},
		{longTable, "s;p;o\na;v;1,250\na;depth;1,250", "a v=1.25, a depth=1250"},
		{"value_columns: [], predicate: depth, object_column: v", "s;v\na;1,250", "a depth=1250"},
		{"", "s;v\nb;1,250", "is ambiguous"},
		{"source: other", "s;v\na;1,250", "is ambiguous"},
		{"value_columns: [secret, v]", "s;secret;v\na;1;1,250", `read the description of "secret"`},
	} {
		plan := openEdition(t, mappingWith(t, "object_type: number, "+c.keys), c.content, b)
		if err := plan.Read(t.Context()); err != nil {
			if !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s: got %v, want %s", c.keys, err, c.want)
			}
			continue
		}
		same(t, c.keys, strings.Join(outcomes(t, plan), ", "), c.want)
	}
}

func TestACellWithTheOtherMarkStopsOnlyAFileThatIsNew(t *testing.T) {
	b := lastEdition(t, map[string]assertion.ObjectValue{"v": assertion.Number(1.5)})
	for _, importedBefore := range []bool{false, true} {
		plan := openEdition(t, mappingWith(t, "object_type: number"), "s;v\na;1.5\nb;2.5\nc;3,5", b)
		plan.FileTime.Remembered = importedBefore
		if err := plan.Read(t.Context()); (err == nil) != importedBefore {
			t.Errorf("if it was imported before is %v, reading gives %v", importedBefore, err)
		}
	}
}

func TestAColumnOfTheLastEditionNeedsNoFurtherSamples(t *testing.T) {
	plan := openEdition(t, mappingWith(t, "value_columns: [v, w], object_type: auto"), "s,v,w\na,1,1\nb,x,x\n",
		lastEdition(t, map[string]assertion.ObjectValue{"v": assertion.Number(1)}))
	mappedRows(t, plan)
	columns, err := plan.KeepTexts(t.Context(), func(context.Context, []Sample) (bool, error) { return true, nil })
	same(t, "the columns, with "+message(err), columns, []string{"w"})
}

func TestADescriptionDecidesTheTypeUnlessTheMappingDoes(t *testing.T) {
	for keys, want := range map[string]string{
		"":                  `a v=7, line 3: column v: "7.5" is not of type integer: correct it, or change the predicate's schema`,
		"object_type: text": `a v='7', line 3: column v: "7.5" is not of type integer: correct it, or change the predicate's schema`,
	} {
		same(t, keys, strings.Join(outcomes(t, openEdition(t, mappingWith(t, keys), "s,v\na,7\nb,7.5\n", describing("v", assertion.TypeInteger))), ", "), want)
	}
	plan := openEdition(t, mappingWith(t, ""), "s,v\na,deep\n", describing("v", assertion.TypeNumber))
	mappedRows(t, plan)
	same(t, "the type for the refusals", plan.RefusalMapping().Columns["v"].ObjectType, "number")
}

func TestAReadingStandsInForTheRowsWhileTheDescriptionsAreTheSame(t *testing.T) {
	const content = "s,v\na,1\nb,\nc,\nd,x\ne,x\nf,x\n"
	m := mappingWith(t, "timestamp: ''")
	first := openEdition(t, m, content, describing("v", assertion.TypeNumber))
	mappedRows(t, first)
	reading := first.Reading()
	summary := func(p *Plan) string {
		return fmt.Sprint(p.Understood, p.Rows, p.Claims, p.Nulls, p.Refused, p.FirstRefusals, p.ClaimsDigest)
	}

	m.Timestamp = first.Mapping().Timestamp
	next := openEdition(t, m, content, describing("v", assertion.TypeNumber))
	next.Understood = []string{lastLine(first)}
	if ok, err := next.Assume(t.Context(), reading); !ok || err != nil || !next.Unread() {
		t.Errorf("the reading is assumed: %v, %v", ok, err)
	}
	same(t, "as it is assumed", summary(next), summary(first))
	mappedRows(t, next)
	same(t, "as it is read after all", summary(next), summary(first))

	renamed := m
	renamed.Rename = strings.ToUpper
	for name, plan := range map[string]*Plan{
		"another description": openEdition(t, m, content, describing("v", assertion.TypeText)),
		"no edition":          openEdition(t, m, content, nil),
		"other subjects":      openEdition(t, renamed, content, describing("v", assertion.TypeNumber)),
		"read already":        first,
	} {
		before := summary(plan)
		if ok, err := plan.Assume(t.Context(), reading); ok || err != nil || summary(plan) != before {
			t.Errorf("%s: the reading is assumed: %v, %v", name, ok, err)
		}
	}
}

func TestAReadingIsNotKeptIfATimeMayBeAcceptedLater(t *testing.T) {
	for content, want := range map[string]bool{"s,v\na,2020\n": true, "s,v\na,2150\n": false} {
		plan := openEdition(t, mappingWith(t, "timestamp_column: v"), content, new(basis.ClusterLookup))
		mappedRows(t, plan)
		same(t, content, plan.Reading() != nil, want)
	}
}

func TestTheSecretOfAPlanCoversAllThatDecidesItsClaims(t *testing.T) {
	secret := func(keys, content string, change func(*Plan)) [32]byte {
		plan := openEdition(t, mappingWith(t, keys), content, new(basis.ClusterLookup))
		plan.Path = "/data/t.csv"
		change(plan)
		secret, err := plan.Secret()
		if err != nil {
			t.Fatal(err)
		}
		return secret
	}
	const field, content = "fields: {v: {from: v}}, ", "s,v\na,1\n"
	unchanged := func(*Plan) {}
	first := secret(field, content, unchanged)
	same(t, "in another folder", secret(field, content, func(p *Plan) { p.Path, p.Basis = "/copy/t.csv", nil }), first)
	for name, other := range map[string][32]byte{
		"content":   secret(field, content+"b,2\n", unchanged),
		"mapping":   secret(field+"confidence: 0.5", content, unchanged),
		"separator": secret(field+"separator: comma", content, unchanged),
		"with":      secret("fields: {v: {from: v, with: ''}}", content, unchanged),
		"name":      secret(field, content, func(p *Plan) { p.Path = "/data/t.tsv" }),
		"spellings": secret(field, content, func(p *Plan) { p.Basis.Adopt = true }),
	} {
		if other == first {
			t.Errorf("the %s makes no difference", name)
		}
	}
}
