package main

import (
	"cmp"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"maps"
	"os"
	"path"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/invopop/jsonschema"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

const components = "#/components/schemas/"

func main() {
	document, err := generate(".")
	if err == nil {
		_, err = os.Stdout.Write(document)
	}
	if err != nil {
		log.Fatal(err)
	}
}

// generator collects the schemas of Go types.
type generator struct {
	source  *source
	schemas jsonschema.Definitions
	// types has the Go type of each schema, by the schema's name.
	types map[string]reflect.Type
	errs  []error
}

// generate returns the content of schemas.json for the repository at root.
func generate(root string) ([]byte, error) {
	src, err := readSource(root, "assertion", "api/v1", "api/schemagen")
	if err != nil {
		return nil, err
	}
	g := generator{source: src, schemas: unions(), types: map[string]reflect.Type{}}
	reflector := jsonschema.Reflector{AllowAdditionalProperties: true, Namer: g.name, Mapper: g.custom, AdditionalFields: g.retagged}
	for _, body := range slices.Concat(bodies(), inputs()) {
		maps.Copy(g.schemas, reflector.Reflect(body).Definitions)
	}
	for _, name := range src.structs["v1"] {
		if g.schemas[publicName(name)] == nil {
			return nil, fmt.Errorf("v1.%s is missing from bodies.go: run make generate", name)
		}
	}
	for name, t := range g.types {
		if schema := g.schemas[name]; schema != nil {
			g.complete(schema, t)
		}
	}
	// The released SDKs know TierValue as a part of TierResult. Beside and Backing are only embedded.
	g.schemas["TierResult"].Properties.Set("winner", g.schemas["TierValue"])
	// Generated clients know the body of POST /v1/decisions as SettlementContent.
	g.schemas["SettlementContent"].Properties.Set("last_decision", g.schemas["SettleRequest"].Properties.Value("last_decision"))
	// The end of a decision is written as seconds, and is also read as that of a claim.
	for _, name := range []string{"SettlementContent", "ConditionalSettlementContent"} {
		end := g.schemas[name].Properties.Value("valid_until")
		end.Type, end.Minimum, end.AnyOf = "", "", []*jsonschema.Schema{{Type: "integer", Minimum: "1"}, {Type: "string"}}
	}
	// The claims of a correction and of a check of signers are read as those of POST /v1/assert/prepare are.
	g.schemas["CorrectRequest"].Properties.Value("claims").Items = ref("AssertionInput")
	g.schemas["SignerCheckRequest"].Properties.Value("claims").Items = ref("AssertionInput")
	g.schemas["SignerCheckRequest"].Properties.Value("updates").Items = ref("AssertionInput")
	g.schemas["PredicateChange"] = predicateChange(g.schemas["PredicateContent"])
	for _, name := range []string{"TierValue", "Beside", "Backing", "SettleRequest"} {
		delete(g.schemas, name)
	}
	document, err := json.MarshalIndent(g.schemas, "", "  ")
	return []byte(strings.ReplaceAll(string(document), "#/$defs/", components) + "\n"), errors.Join(append(g.errs, err)...)
}

// name returns the name of a type's schema. A struct of package assertion gets the suffix
// Content, because api/v1 often has one of the same name that adds the commit.
func (g *generator) name(t reflect.Type) string {
	name := publicName(t.Name())
	switch t {
	case reflect.TypeFor[assertion.ObjectValue]():
		name = "Object"
	case reflect.TypeFor[assertion.Signature]():
		name = "SignatureInput"
	case reflect.TypeFor[assertion.Finding](), reflect.TypeFor[assertion.Tombstone]():
	default:
		if t.Kind() == reflect.Struct && path.Base(t.PkgPath()) == "assertion" {
			name += "Content"
		}
	}
	g.types[name] = t
	return name
}

// publicName returns what the API and the other SDKs call a Go type.
func publicName(goName string) string {
	switch goName {
	case "AuditEvent":
		return "Act"
	case "QuarantineReview":
		return "Decision"
	case "Schema":
		return "Predicate"
	default:
		return goName
	}
}

// custom returns the schema of a type whose JSON form differs from its Go form, or nil.
func (g *generator) custom(t reflect.Type) *jsonschema.Schema {
	switch t {
	case reflect.TypeFor[json.RawMessage]():
		return &jsonschema.Schema{Type: "object"}
	case reflect.TypeFor[any](): // generators of clients cannot read the schema "true"
		return &jsonschema.Schema{Description: "Any JSON value."}
	case reflect.TypeFor[v1.Signers]():
		return &jsonschema.Schema{Type: "array", Items: g.custom(reflect.TypeFor[assertion.AgentID]())}
	case reflect.TypeFor[assertion.Assertion]():
		return ref("PreparedAssertion")
	case reflect.TypeFor[assertion.ObjectValue](), reflect.TypeFor[ObjectInput]():
		return ref(g.name(t))
	}
	if !t.Implements(reflect.TypeFor[encoding.TextMarshaler]()) {
		return nil
	}
	text := &jsonschema.Schema{Type: "string"}
	if t.Kind() == reflect.Array {
		text.Pattern = fmt.Sprintf("^[0-9a-f]{%d}$", 2*t.Len())
	}
	if !slices.Contains([]string{"Hash", "AgentID", "SourceClass", "Lifecycle"}, t.Name()) {
		return text
	}
	text.Enum = spellings(t)
	g.schemas[g.name(t)] = text
	return ref(t.Name())
}

// options returns the options in the constraint tag of a field of t, with one option for each
// choice of an enum, and with values in place of the names of constants.
func (g *generator) options(t reflect.Type, field reflect.StructField) (options []string) {
	for option := range strings.SplitSeq(field.Tag.Get("constraint"), ",") {
		keyword, value, _ := strings.Cut(option, "=")
		switch keyword {
		case "":
		case "optional", "name", "default", "pattern", "format", "uniqueItems":
			options = append(options, option)
		case "enum":
			for choice := range strings.SplitSeq(value, "|") {
				options = append(options, "enum="+choice)
			}
		case "minimum", "maximum", "minLength", "maxLength", "minItems", "maxItems":
			value = cmp.Or(g.source.constant(t, value), value)
			if _, err := strconv.ParseFloat(value, 64); err != nil {
				g.errs = append(g.errs, fmt.Errorf("the %s of %s is neither a number nor a constant", keyword, key(t, field.Name)))
			}
			options = append(options, keyword+"="+value)
		default:
			g.errs = append(g.errs, fmt.Errorf("%s has the unknown constraint %q", key(t, field.Name), keyword))
		}
	}
	return options
}

// retagged returns the constrained fields of t with the jsonschema tag that the library reads.
// The types cannot carry that tag themselves: the Go SDK of MCP reads it as a description, and
// would refuse them as arguments or results of a tool.
func (g *generator) retagged(t reflect.Type) (fields []reflect.StructField) {
	for field := range t.Fields() {
		if options := g.options(t, field); options != nil {
			field.Tag += reflect.StructTag(fmt.Sprintf(" jsonschema:%q", strings.Join(options, ",")))
			fields = append(fields, field)
		}
	}
	return fields
}

// spellings returns the texts of the valid values of an enumeration, or nil if t is not one.
func spellings(t reflect.Type) []any {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	value := reflect.New(t)
	enum, ok := value.Interface().(interface {
		encoding.TextMarshaler
		encoding.TextUnmarshaler
	})
	if !ok || t.Kind() != reflect.Uint8 {
		return nil
	}
	var texts []any
	for n := range uint64(256) {
		value.Elem().SetUint(n)
		if text, err := enum.MarshalText(); err == nil && enum.UnmarshalText(text) == nil && value.Elem().Uint() == n {
			texts = append(texts, string(text))
		}
	}
	return texts
}

// complete adds the descriptions and the rules of doc.go to what the library made of a type.
func (g *generator) complete(schema *jsonschema.Schema, t reflect.Type) {
	schema.Description = g.describe(t, "")
	if g.source.closed[key(t, "")] {
		schema.AdditionalProperties = jsonschema.FalseSchema
	}
	if schema.Properties == nil {
		return
	}
	schema.Required = nil
	for _, field := range reflect.VisibleFields(t) {
		property, ok := schema.Properties.Get(jsonName(field))
		if !ok {
			continue
		}
		owner, optional := t, strings.Contains(field.Tag.Get("json"), ",omit")
		for _, i := range field.Index[:len(field.Index)-1] {
			owner = owner.Field(i).Type
			if owner.Kind() == reflect.Pointer {
				owner, optional = owner.Elem(), true
			}
		}
		options := g.options(owner, field)
		if !optional && !slices.Contains(options, "optional") {
			schema.Required = append(schema.Required, jsonName(field))
		}
		property.Description = g.describe(owner, field.Name)
		constrain(property, field.Type, options)
	}
}

func (g *generator) describe(t reflect.Type, field string) string {
	description, err := g.source.describe(t, field)
	g.errs = append(g.errs, err)
	return description
}

// constrain applies the options of a field's tag that the library does not know.
func constrain(property *jsonschema.Schema, t reflect.Type, options []string) {
	if property.Ref == "" && property.Enum == nil {
		property.Enum = spellings(t)
	}
	minimum := "0"
	for _, option := range options {
		switch keyword, value, _ := strings.Cut(option, "="); {
		case keyword == "name":
			property.MinLength = new(uint64(1))
			property.Description = strings.TrimSpace(fmt.Sprintf("%s UTF-8 in NFC, 1 to %d bytes, no control characters.",
				property.Description, assertion.MaxNameBytes))
		case keyword == "enum" && property.Type == "boolean":
			property.Enum = []any{value == "true"}
		case keyword == "minimum":
			minimum = value
		}
	}
	for _, s := range []*jsonschema.Schema{property, property.Items, property.AdditionalProperties} {
		if s != nil && s.Type == "integer" && s.Enum == nil {
			s.Minimum = json.Number(minimum)
		}
	}
}

func jsonName(field reflect.StructField) string {
	name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
	return name
}

func ref(name string) *jsonschema.Schema { return &jsonschema.Schema{Ref: components + name} }
