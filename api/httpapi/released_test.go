package httpapi_test

import (
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// Programs that were written for the previous release go on: every route, parameter, field and code of its
// OpenAPI document is there and of the same type, and a request needs no more than it did.
func TestReleasedRoutes(t *testing.T) {
	suite.NoRace(t, suite.ManyInputs)
	intended, err := versions.IntendedBreaks("../..")
	if err != nil {
		t.Fatal(err)
	}

	file, err := os.Open(versions.RecordFile("../..", "openapi.json.gz"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	released, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}

	for _, change := range breaks(t, released, newFixture(t).get("/openapi.json").Body) {
		if intended[change] == "" {
			t.Error(change)
		}
	}
}

// What breaks a program is found, and what does not is let through.
func TestBreaksAreFound(t *testing.T) {
	const released = `{"paths": {"/a": {"get": {
		"parameters": [{"in": "query", "name": "p", "schema": {"type": "string", "enum": ["x", "y"], "default": "x"}}],
		"requestBody": {"content": {"application/json": {"schema": {"$ref": "#/components/schemas/In"}}}},
		"responses": {
			"200": {"content": {"application/json": {"schema": {"$ref": "#/components/schemas/Out"}}}},
			"400": {"description": "Problem: ` + "`bad`, `worse`" + `."}}}}},
		"components": {"schemas": {
			"In": {"type": "object", "properties": {"i": {"type": "string"}}},
			"Out": {"type": "object", "required": ["o"], "properties": {
				"o": {"type": "array", "items": {"type": "integer"}}, "again": {"$ref": "#/components/schemas/Out"}}}}}}`
	for _, test := range []struct{ old, new, found string }{
		{`"/a"`, `"/b"`, "GET /a is gone"},
		{`"get"`, `"put"`, "GET /a is gone"},
		{`"name": "p"`, `"name": "q"`, "GET /a, query parameter p is gone"},
		{`"name": "p"`, `"name": "p", "required": true`, "GET /a, query parameter p is required"},
		{`"parameters": [`, `"parameters": [{"in": "query", "name": "q", "required": true}, `, "GET /a, query parameter q is required"},
		{`"parameters": [`, `"parameters": [{"in": "query", "name": "q"}, `, ""},
		{`"x", "y"`, `"x", "z"`, "GET /a, query parameter p does not take y"},
		{`"default": "x"`, `"default": "y"`, "GET /a, query parameter p is y by default, not x"},
		{`"requestBody": {`, `"requestBody": {"required": true, `, "GET /a, request body is required"},
		{`"application/json"`, `"text/plain"`, "GET /a, request body as application/json is gone"},
		{`{"i": {"type": "string"}}`, `{}`, "In.i is gone"},
		{`{"i": {"type": "string"}}`, `{"i": {"type": "string"}, "j": {}}, "required": ["j"]`, "In.j is required"},
		{`"200"`, `"201"`, "GET /a, answer 200 is gone"},
		{`"integer"`, `"string"`, "Out.o[] is of type string, not integer"},
		{`"required": ["o"]`, `"required": []`, "Out.o may be absent"},
		{"`bad`, ", ``, "GET /a, answer 400, code bad is gone"},
	} {
		today := strings.Replace(released, test.old, test.new, 1)
		found := strings.Join(breaks(t, strings.NewReader(released), strings.NewReader(today)), "; ")
		if today == released || found != test.found {
			t.Errorf("%s became %s:\nfound  %s\nwanted %s", test.old, test.new, found, test.found)
		}
	}
}

// openAPI is what of an OpenAPI document programs rest on.
type openAPI struct {
	Paths      map[string]map[string]openAPIOperation
	Components struct{ Schemas map[string]*openAPISchema }
}

type openAPIOperation struct {
	Parameters  []openAPIParameter
	RequestBody struct {
		Required bool
		Content  openAPIContent
	}
	Responses map[string]struct {
		Description string // names the codes of problems
		Content     openAPIContent
	}
}

type openAPIParameter struct {
	In, Name string
	Required bool
	Schema   *openAPISchema
}

type openAPIContent map[string]struct{ Schema *openAPISchema }

type openAPISchema struct {
	Ref                         string `json:"$ref"`
	Type                        string
	Const, Default              any
	Enum                        []any
	Properties                  map[string]*openAPISchema
	Required                    []string
	Items, AdditionalProperties *openAPISchema
	OneOf                       []*openAPISchema
}

// UnmarshalJSON also takes true and false, which JSON Schema has for anything and
// nothing.
func (s *openAPISchema) UnmarshalJSON(data []byte) error {
	if data[0] != '{' {
		return nil
	}
	type plain openAPISchema
	return json.Unmarshal(data, (*plain)(s))
}

// comparison collects what was in an older document and breaks programs in the
// newer one.
type comparison struct {
	old, new openAPI
	seen     map[string]bool // schemas that were compared already
	found    []string
}

func breaks(t *testing.T, old, today io.Reader) []string {
	t.Helper()
	c := comparison{seen: map[string]bool{}}
	if err := errors.Join(json.NewDecoder(old).Decode(&c.old), json.NewDecoder(today).Decode(&c.new)); err != nil {
		t.Fatal(err)
	}
	for route, item := range c.old.Paths {
		for method, old := range item {
			where := strings.ToUpper(method) + " " + route
			if today, ok := c.new.Paths[route][method]; ok {
				c.operation(where, old, today)
			} else {
				c.add("%s is gone", where)
			}
		}
	}
	slices.Sort(c.found)
	return slices.Compact(c.found)
}

func (c *comparison) add(format string, args ...any) {
	c.found = append(c.found, fmt.Sprintf(format, args...))
}

var problemCodes = regexp.MustCompile("`[a-z0-9_]+`")

func (c *comparison) operation(where string, old, today openAPIOperation) {
	for _, p := range old.Parameters {
		name := fmt.Sprintf("%s, %s parameter %s", where, p.In, p.Name)
		same := func(q openAPIParameter) bool { return q.In == p.In && q.Name == p.Name }
		if i := slices.IndexFunc(today.Parameters, same); i >= 0 {
			c.schema(name, p.Schema, today.Parameters[i].Schema, true)
		} else {
			c.add("%s is gone", name)
		}
	}
	for _, p := range today.Parameters {
		required := func(q openAPIParameter) bool { return q.In == p.In && q.Name == p.Name && q.Required }
		if p.Required && !slices.ContainsFunc(old.Parameters, required) {
			c.add("%s, %s parameter %s is required", where, p.In, p.Name)
		}
	}
	if today.RequestBody.Required && !old.RequestBody.Required {
		c.add("%s, request body is required", where)
	}
	c.content(where+", request body", old.RequestBody.Content, today.RequestBody.Content, true)
	for status, answer := range old.Responses {
		name := where + ", answer " + status
		now, ok := today.Responses[status]
		if !ok {
			c.add("%s is gone", name)
			continue
		}
		c.content(name, answer.Content, now.Content, false)
		if status < "400" {
			continue
		}
		for _, code := range problemCodes.FindAllString(answer.Description, -1) {
			if !strings.Contains(now.Description, code) {
				c.add("%s, code %s is gone", name, strings.Trim(code, "`"))
			}
		}
	}
}

func (c *comparison) content(where string, old, today openAPIContent, request bool) {
	for media, body := range old {
		c.schema(where+" as "+media, body.Schema, today[media].Schema, request)
	}
}

// schema compares what a request may hold, or an answer does.
func (c *comparison) schema(where string, old, today *openAPISchema, request bool) {
	if old == nil {
		return
	}
	if today != nil && today.Ref != "" {
		today = c.new.Components.Schemas[path.Base(today.Ref)]
	}
	if today == nil {
		c.add("%s is gone", where)
		return
	}
	if old.Ref != "" {
		where = path.Base(old.Ref)
		key := fmt.Sprintf("%s %p %t", where, today, request)
		if c.seen[key] {
			return
		}
		c.seen[key] = true
		old = c.old.Components.Schemas[where]
	}
	if old.Type != today.Type {
		c.add("%s is of type %s, not %s", where, today.Type, old.Type)
	}
	if old.Const != today.Const {
		c.add("%s is %v, not %v", where, today.Const, old.Const)
	}
	for name, field := range old.Properties {
		c.schema(where+"."+name, field, today.Properties[name], request)
	}
	c.schema(where+"[]", old.Items, today.Items, request)
	c.schema(where+".*", old.AdditionalProperties, today.AdditionalProperties, request)
	for i, choice := range old.OneOf {
		if i < len(today.OneOf) {
			c.schema(fmt.Sprintf("%s, choice %d", where, i+1), choice, today.OneOf[i], request)
		} else {
			c.add("%s, choice %d is gone", where, i+1)
		}
	}
	if !request {
		for _, name := range old.Required {
			if !slices.Contains(today.Required, name) && today.Properties[name] != nil {
				c.add("%s.%s may be absent", where, name)
			}
		}
		return
	}
	for _, name := range today.Required {
		if !slices.Contains(old.Required, name) {
			c.add("%s.%s is required", where, name)
		}
	}
	for _, value := range old.Enum {
		if len(today.Enum) > 0 && !slices.Contains(today.Enum, value) {
			c.add("%s does not take %v", where, value)
		}
	}
	if old.Default != nil && old.Default != today.Default {
		c.add("%s is %v by default, not %v", where, today.Default, old.Default)
	}
}
