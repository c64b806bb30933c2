package schemachange_test

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/lens/descriptions"
	"github.com/stemedb/stemedb/query/schemachange"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

var list = assertion.SourceNamed("list")

// schema reads the fields of a schema of "p" from JSON without its braces.
func schema(t *testing.T, fields string) *assertion.Schema {
	p, err := assertion.DecodeSchemaJSON([]byte(strings.TrimSuffix(`{"name":"p",`+fields, ",") + "}"))
	if err == nil {
		err = descriptions.Check(p)
	}
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// story stores its steps. "=x" is a claim, "+x y" an edition that adds claims and withdraws none, and "!x" a decision.
// "~x" is a decision that has ended. Anything else is a schema.
func story(t *testing.T, steps ...string) *querytest.Fixture {
	f := querytest.Empty(t)
	for i, step := range steps {
		date := uint64(1000 * (i + 1))
		claim := func(value string) *assertion.Assertion {
			a := &assertion.Assertion{Subject: "mug", Predicate: "p", Object: assertion.Text(value), SourceHash: list, Confidence: 1, Timestamp: date}
			a.Sign(claimtest.Key("owner"), date)
			return a
		}

		switch {
		case strings.HasPrefix(step, "="):
			f.Write(claim(step[1:]))
		case strings.HasPrefix(step, "!"):
			f.Write(&assertion.Settlement{Subject: "mug", Predicate: "p", Value: new(assertion.Text(step[1:])), Reason: "weighed"})
		case strings.HasPrefix(step, "~"):
			f.Write(&assertion.Settlement{Subject: "mug", Predicate: "p", Value: new(assertion.Text(step[1:])), ValidUntil: 10_000, Reason: "weighed"})
		case strings.HasPrefix(step, "+"):
			var added []*assertion.Assertion
			for value := range strings.FieldsSeq(step[1:]) {
				added = append(added, claim(value))
			}
			f.Write(indextest.Edition(assertion.Hash{byte(i + 1)}, list, date, added, nil)...)
		default:
			f.Write(schema(t, step))
		}
	}
	return f
}

func TestWhichSchemasAreRefused(t *testing.T) {
	const (
		number, kg, g = `"type":"number"`, `"type":"number","unit":"kg"`, `"type":"number","unit":"g"`
		comma         = `,"decimal_comma":true`
		dmy, mdy      = `"type":"date","date_order":"dmy"`, `"type":"date","date_order":"mdy"`
		changes, many = `"changes":true`, `"values":"many"`
		removed       = `"removed":true`
	)
	type steps = []string
	type request = v1.SchemaCheckRequest

	for name, c := range map[string]struct {
		stored  steps
		next    string
		request request
		// refused is the field of the refusal.
		refused string
	}{
		"a decimal comma":          {stored: steps{kg, "=1.250"}, next: kg + comma, refused: "decimal_comma"},
		"one with a first unit":    {stored: steps{number, "=1.250"}, next: kg + comma, refused: "decimal_comma"},
		"one that changes nothing": {stored: steps{kg, "=2.5"}, next: kg + comma},
		"one after the unit":       {stored: steps{kg, "=1.250", number}, next: kg + comma},
		"one after the type":       {stored: steps{kg, "=1.250 kg", ""}, next: kg + comma},
		"clearing the type":        {stored: steps{kg + comma, "=1,250 kg"}, next: ""},
		"a date order":             {stored: steps{dmy, "=05/03/2024"}, next: mdy, refused: "date_order"},
		"a first date order":       {stored: steps{`"type":"date"`, "=05/03/2024"}, next: mdy},
		"a decision":               {stored: steps{dmy, "!05/03/2024"}, next: mdy, refused: "date_order"},
		"an ended decision":        {stored: steps{dmy, "~05/03/2024"}, next: mdy},
		"a file clears a unit":     {stored: steps{kg, "=1.2"}, next: number, request: request{Strict: true}, refused: "unit"},
		"its own source":           {stored: steps{kg, "=1.2"}, next: g, request: request{ExceptSources: []assertion.Hash{list}}},
		"older values":             {stored: steps{kg, "=1.2", "!1.3"}, next: g, request: request{ExceptUntil: 100}},

		"an edition's history":       {stored: steps{"+blue", changes, "+red"}, next: many, refused: "values"},
		"in two steps":               {stored: steps{changes, "+blue", "+red", ""}, next: many, refused: "values"},
		"after a removal":            {stored: steps{changes, "+blue", "+red", removed}, next: many, refused: "values"},
		"after a move":               {stored: steps{"+blue", "+red", changes}, next: many, refused: "values"},
		"one value instead":          {stored: steps{changes, "+blue", "+red"}, next: ""},
		"a later edition keeps both": {stored: steps{changes, "+blue", "", "+red"}, next: many},
		"a first schema":             {stored: steps{"+blue", "+red"}, next: many},
		"values of one file":         {stored: steps{changes, "+blue red"}, next: many},
		"values of no edition":       {stored: steps{changes, "+blue", "=red"}, next: many},
		"with a new edition":         {stored: steps{changes, "+blue", "+red"}, next: many, request: request{ExceptSources: []assertion.Hash{list}}},
	} {
		t.Run(name, func(t *testing.T) {
			c.request.Schemas = []*assertion.Schema{schema(t, c.next)}
			_, err := querytest.Try(story(t, c.stored...), schemachange.Check, c.request)
			if (err != nil) != (c.refused != "") || err != nil && fault.Of(err).Field != c.refused {
				t.Errorf("got %v", err)
			}
		})
	}
}
