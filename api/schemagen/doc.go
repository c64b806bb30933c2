// Schemagen prints api/httpapi/schemas.json, the JSON Schemas of the OpenAPI document. It derives them
// from the structs of api/v1 and the types of package assertion that they contain. Run it with
// `make generate`. It is a development tool, and no other package imports it.
//
// A schema is named after its Go type, unless generator.name or publicName gives it another name.
//
// # Descriptions
//
// The first paragraph of the doc comment of a type or field is its description. Further
// paragraphs are for Go programmers only. The comment must begin with the Go name, which is
// removed together with a following "is", "are" or "says that": "Index is the log index" becomes
// "The log index". Within a sentence, the name of another field of the struct becomes its JSON
// name, and the name of a constant becomes its value.
//
// # Constraints
//
// Constraints are written in the constraint tag of a field, separated by commas, as in
// constraint:"minItems=1,maxItems=MaxVectorLen" or constraint:"enum=one|many,default=one". The
// keywords are those of JSON Schema, and a bound is a number or a constant. A field is required
// unless its json tag has omitempty or omitzero, and an integer is at least 0 unless its tag says
// otherwise. There are two further options, and one directive:
//
//   - optional marks a field that is always written, but that a request may leave out.
//   - name marks a string that follows the rules of a subject or predicate.
//   - The line //schema:closed in the comment of a struct marks a request body in which the
//     server refuses unknown fields.
//
// The few bodies that no Go type describes are declared in inputs.go.
package main
