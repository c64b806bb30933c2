package main

import (
	"encoding/json"

	"github.com/invopop/jsonschema"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// inputs returns the bodies that the server reads with decoders of its own. Each struct embeds
// the type that is decoded and overrides the fields in which the JSON form differs.
func inputs() []any {
	return []any{AssertionInput{}, PreparedAssertion{}, SourceInput{}, Reason{}}
}

// AssertionInput is a claim as it is sent. It needs either Source or SourceHash.
//
//schema:closed
type AssertionInput struct {
	assertion.Assertion
	Object ObjectInput `json:"object"`
	// SourceClass is the kind of source. PeerReviewed is an alias of Clinical.
	SourceClass string         `json:"source_class,omitempty" constraint:"enum=Regulatory|Clinical|Observational|Expert|Community|Anecdotal|PeerReviewed,default=Anecdotal"`
	SourceHash  assertion.Hash `json:"source_hash,omitempty"`
	// Source is the name or URI of the source, in place of SourceHash, which is its BLAKE3-256.
	// The hash is signed; the text describes the source if nothing else does.
	Source string `json:"source,omitempty" constraint:"minLength=1"`
	// SourceMetadata is a JSON object of at most 8 KiB that is signed with the claim. Two marks in it make the claim a set.
	// With "stemedb:complete": true, it replaces all earlier values of its signer on its source, even if the predicate has
	// many values. A new random text as "stemedb:event" makes it a new claim, even if the same was stated in that second.
	// The claims of one list have the same text as "stemedb:list". The members valid_from and valid_until give a period,
	// and "denies": true says that the value does not hold.
	SourceMetadata json.RawMessage       `json:"source_metadata,omitempty"`
	Lifecycle      string                `json:"lifecycle,omitempty" constraint:"enum=Proposed|UnderReview|Approved|Deprecated|Rejected,default=Proposed"`
	Signatures     []assertion.Signature `json:"signatures,omitempty" constraint:"maxItems=assertion.MaxSignatures"`
	// Supersessions are signed supersessions that make room for the claim. Either all of them and
	// the claim are stored, or nothing is. They are not accepted in batches or by prepare.
	Supersessions []assertion.Supersession `json:"supersessions,omitempty" constraint:"maxItems=assertion.MaxCorrected"`
}

// ObjectInput is a value in its full form, or in its short form such as {"Number": 96.7}.
type ObjectInput struct{}

// PreparedAssertion is the normalised claim without signatures.
type PreparedAssertion struct {
	assertion.Assertion
	Signatures []assertion.Signature `json:"signatures" constraint:"maxItems=0"`
}

// SourceInput is a source as it is sent. It needs Hash, Content or both.
//
//schema:closed
type SourceInput struct {
	*assertion.Source
}

// Reason says why a source is retracted or reinstated.
//
//schema:closed
type Reason struct {
	Reason string `json:"reason" constraint:"minLength=1"`
}

// unions returns the schemas that are a choice between others, which Go types cannot express.
func unions() jsonschema.Definitions {
	full, short := &jsonschema.Schema{}, &jsonschema.Schema{OneOf: []*jsonschema.Schema{ref("Object")}}
	for _, kind := range [][2]string{{"Text", "string"}, {"Number", "number"}, {"Boolean", "boolean"}, {"Reference", "string"}} {
		value := &jsonschema.Schema{Type: kind[1]}
		full.OneOf = append(full.OneOf, object([]string{"type", "value"}, &jsonschema.Schema{Const: kind[0]}, value))
		short.OneOf = append(short.OneOf, object([]string{kind[0]}, value))
	}
	return jsonschema.Definitions{
		"Object":          full,
		"ObjectInput":     short,
		"AliasInputs":     {Type: "array", Items: ref("AliasContent"), MinItems: new(uint64(1)), MaxItems: new(uint64(v1.MaxBatchClaims))},
		"AssertionInputs": {Type: "array", Items: ref("AssertionInput"), MinItems: new(uint64(1)), MaxItems: new(uint64(v1.MaxBatchClaims))},
		"PrepareInput": {
			Description: "One claim, or a batch.",
			OneOf:       []*jsonschema.Schema{ref("AssertionInput"), ref("AssertionInputs")},
		},
		"PrepareAnswer": {
			Description: "The answer for one claim, or for a batch.",
			OneOf:       []*jsonschema.Schema{ref("PrepareResponse"), ref("PrepareBatchResponse")},
		},
	}
}

// predicateChange returns the body of PATCH /v1/predicates, given the schema of a whole description.
func predicateChange(whole *jsonschema.Schema) *jsonschema.Schema {
	change := *whole
	change.Description = "A change of a predicate's schema. A field that is left out stays, and null clears it."
	change.Properties = jsonschema.NewProperties()

	for pair := whole.Properties.Oldest(); pair != nil; pair = pair.Next() {
		if pair.Key == "name" {
			change.Properties.Set(pair.Key, pair.Value)
			continue
		}

		field := *pair.Value
		field.Description, field.Default = "", nil
		change.Properties.Set(pair.Key, &jsonschema.Schema{Description: pair.Value.Description, AnyOf: []*jsonschema.Schema{&field, {Type: "null"}}})
	}
	return &change
}

// object returns the schema of an object that has exactly the named properties.
func object(names []string, schemas ...*jsonschema.Schema) *jsonschema.Schema {
	properties := jsonschema.NewProperties()
	for i, name := range names {
		properties.Set(name, schemas[i])
	}
	return &jsonschema.Schema{Type: "object", Properties: properties, Required: names, AdditionalProperties: jsonschema.FalseSchema}
}
