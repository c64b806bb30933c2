package schemacheck_test

import (
	"context"
	"errors"
	"net/http"
	"reflect"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/schemacheck"
)

// oldNode is a node of version 0.10 with one schema, which may be nil.
type oldNode struct {
	schemacheck.Node
	schema *assertion.Schema
	// has says that it has the claims of the file too.
	has bool
}

func notFound(code string) error {
	return &client.Error{Problem: v1.Problem{Status: http.StatusNotFound, Code: code}}
}

func (n oldNode) Predicate(_ context.Context, name string, _ client.Consistency) (*v1.Predicate, error) {
	known := &v1.Predicate{Name: name}
	if n.schema != nil && n.schema.Has(name) {
		known.Description = n.schema
	}
	return known, nil
}

func (oldNode) CheckSchemas(context.Context, v1.SchemaCheckRequest) (*v1.SchemaCheckResponse, error) {
	return nil, notFound(v1.CodeRouteNotFound)
}

func (n oldNode) Get(context.Context, assertion.Hash, client.Consistency) (*v1.AssertionDetail, error) {
	if n.has {
		return new(v1.AssertionDetail), nil
	}
	return nil, notFound(v1.CodeAssertionNotFound)
}

// schema reads JSON without its braces. An empty text is nil.
func schema(t *testing.T, fields string) *assertion.Schema {
	if fields == "" {
		return nil
	}
	p, err := assertion.DecodeSchemaJSON([]byte("{" + fields + "}"))
	if err != nil {
		t.Fatal(err)
	}
	return p
}

const (
	a             = `"name":"a"`
	number        = a + `,"type":"number"`
	kg, g         = number + `,"unit":"kg"`, number + `,"unit":"g"`
	many, changes = a + `,"values":"many"`, a + `,"changes":true`
	ranked        = a + `,"allow":["low","high"],"ordered":true`
)

func TestWhatAnotherDatabasesSchemaMakesOfOurs(t *testing.T) {
	for name, c := range map[string]struct{ ours, theirs, want string }{
		"a first one":        {"", kg + `,"prefer":[]`, kg + `,"prefer":[]`},
		"the rest stays":     {kg + `,"values":"many"`, number + `,"tolerance":"1"`, kg + `,"values":"many","tolerance":"1"`},
		"aliases add up":     {a + `,"aliases":["x"]`, a + `,"aliases":["y"]`, a + `,"aliases":["x","y"]`},
		"our alias":          {many + `,"aliases":["b"]`, `"name":"b","type":"code"`, many + `,"aliases":["b"],"type":"code"`},
		"their alias":        {many, `"name":"b","aliases":["a"]`, `"name":"b","aliases":["a"],"values":"many"`},
		"their order":        {a + `,"allow":["high","low"]`, ranked, ranked},
		"our order":          {ranked, a + `,"allow":["high","low"]`, ranked},
		"many values change": {many, changes, ""},
	} {
		theirs := schema(t, c.theirs)
		merger := schemacheck.NewMerger([]*assertion.Schema{theirs}, schemacheck.Reading(t.Context(), oldNode{schema: schema(t, c.ours)}))

		got, err := merger.Merge(theirs)
		if !reflect.DeepEqual(got, schema(t, c.want)) || errors.Is(err, schemacheck.ErrChangesValues) != (c.want == "") {
			t.Errorf("%s: got %+v, %v", name, got, err)
		}
	}
}

func TestWhichValuesOfAFileAreRefused(t *testing.T) {
	for name, c := range map[string]struct {
		ours, theirs, value string
		has, refused        bool
	}{
		"another unit":        {ours: kg, theirs: g, value: "150", refused: true},
		"a unit of its own":   {ours: kg, theirs: g, value: "150 g"},
		"a claim that we had": {ours: kg, theirs: g, value: "150", has: true},
		"a first unit":        {ours: kg, theirs: number, value: "150"},
		"no unit":             {ours: many, theirs: g, value: "150", refused: true},
		"a history":           {ours: many, theirs: changes, value: "blue", refused: true},
	} {
		file, err := schemacheck.NewFile(t.Context(), oldNode{schema: schema(t, c.ours), has: c.has}, []*assertion.Schema{schema(t, c.theirs)}, nil)
		if err != nil {
			t.Fatal(err)
		}

		err = file.Check(t.Context(), &assertion.Assertion{Subject: "whisk", Predicate: "a", Object: assertion.Text(c.value)})
		if (err != nil) != c.refused || errors.Is(err, schemacheck.ErrChangesValues) != c.refused {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestAnOlderNodeGetsOnlySchemasThatCanHarmNoValue(t *testing.T) {
	for _, c := range []struct {
		ours, next string
		refused    bool
	}{{next: kg}, {next: many}, {ours: kg, next: kg + `,"tolerance":"1"`}, {ours: kg, next: g, refused: true}, {ours: changes, next: many, refused: true}} {
		req := v1.SchemaCheckRequest{Schemas: []*assertion.Schema{schema(t, c.next)}, Strict: true}

		err := schemacheck.Stored(t.Context(), oldNode{schema: schema(t, c.ours)}, req)
		if (err != nil) != c.refused || errors.Is(err, client.Code(v1.CodeRouteNotFound)) != c.refused {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}
