package mcp

// kind is how an argument is declared and decoded.
type kind int

const (
	textKind    kind = iota
	valueKind        // the value of a claim: a string, for which clients also send numbers
	valuesKind       // a valueKind, or a JSON array of them; the schema cannot say both
	jsonKind         // a string of JSON, for which clients also send the object itself
	numberKind       // finite
	integerKind      // not negative
	booleanKind
	listKind    // of strings
	objectsKind // a list of objects with param.fields
)

// param declares one argument of a tool.
type param struct {
	name string
	kind kind
	// description ends with an example. A parameter without one is accepted but left out
	// of the schema: every listed word costs tokens in every conversation.
	description string
	required    bool
	fields      []param
	// maxItems bounds a list of objects, if maxListItems is too few.
	maxItems int
	// prose is what somebody has said. It may be long, and half of an emoji in it becomes U+FFFD, as in the SDKs.
	prose bool
}

// Parameters that several tools share.
var (
	subjectParam   = param{name: "subject", description: "Entity, e.g. Zinc", required: true}
	predicateParam = param{name: "predicate", description: "Name, e.g. dose", required: true}
	valueParam     = param{name: "value", kind: valueKind, description: "Text, e.g. 100", required: true}
	sourceParam    = param{name: "source", description: "Name or URL, e.g. FDA", required: true}
	hashParam      = param{name: "hash", description: "Claim, e.g. 3f9a1c07be52", required: true}
	reasonParam    = param{name: "reason", description: "Why, e.g. typo"}
	prefixParam    = param{name: "subject", description: "Name, e.g. Zi*"}
	budgetParam    = param{name: "max_tokens", kind: integerKind, description: "Default 400, e.g. 900"}
	agentParam     = param{name: "agent", description: "Name or id, e.g. me"}
	asOfParam      = param{name: "as_of", description: "Holds then, e.g. 2026-01-31"}
	heldSinceParam = param{name: "since", kind: booleanKind, description: "Since when, e.g. true"}
	knownAtParam   = param{name: "known_at", description: "Stored by then, e.g. 2026-01-31"}
)

func (p param) optional() param {
	p.required = false
	return p
}

func (p param) unlisted() param {
	p.description = ""
	return p
}

// paged adds the parameters of a tool that answers with a list.
func paged(params ...param) []param {
	return append(params, budgetParam,
		param{name: "cursor", description: "From More, e.g. 8-20"},
		param{name: "limit", kind: integerKind},
	)
}

// schema is the part of JSON Schema that every host accepts. Some refuse the whole
// tool list over a list of types, a free-form object or a keyword they do not know.
type schema struct {
	Type        string             `json:"type"`
	Description string             `json:"description,omitempty"`
	Items       *schema            `json:"items,omitempty"`
	Properties  map[string]*schema `json:"properties,omitempty"`
	Required    []string           `json:"required,omitempty"`
}

func objectSchema(params []param) *schema {
	object := &schema{Type: "object", Properties: map[string]*schema{}}
	for _, p := range params {
		if p.description == "" {
			continue
		}
		object.Properties[p.name] = p.schema()
		if p.required {
			object.Required = append(object.Required, p.name)
		}
	}
	return object
}

func (p param) schema() *schema {
	s := &schema{Description: p.description}
	switch p.kind {
	case textKind, valueKind, valuesKind, jsonKind:
		s.Type = "string"
	case numberKind:
		s.Type = "number"
	case integerKind:
		s.Type = "integer"
	case booleanKind:
		s.Type = "boolean"
	case listKind:
		s.Type, s.Items = "array", &schema{Type: "string"}
	case objectsKind:
		s.Type, s.Items = "array", objectSchema(p.fields)
	}
	return s
}
