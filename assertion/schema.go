package assertion

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
)

// ValueType is what the values of a predicate are; empty says nothing of them.
type ValueType string

// The types.
const (
	TypeText    ValueType = "text"
	TypeNumber  ValueType = "number"
	TypeInteger ValueType = "integer" // a whole number
	TypeBoolean ValueType = "boolean"
	TypeEntity  ValueType = "entity" // a name of something that may be a subject
	TypeDate    ValueType = "date"
	TypeCode    ValueType = "code" // a text of which every character counts
)

// Numeric reports whether the values are numbers, whole or not.
func (t ValueType) Numeric() bool { return t == TypeNumber || t == TypeInteger }

// Textual reports whether the values are compared as texts, as they also are without a type.
func (t ValueType) Textual() bool {
	return t == "" || t == TypeText || t == TypeEntity || t == TypeCode
}

// What Schema.Values and Schema.DateOrder may be.
const (
	ValuesOne  = "one"  // values exclude each other
	ValuesMany = "many" // each value is an answer of its own

	DateOrderDMY = "dmy" // 05/03/2024 is in March
	DateOrderMDY = "mdy" // 05/03/2024 is in May
)

// The predicates that state constraints. They have many values unless they are described.
const (
	MustUse   = "must_use"
	Forbidden = "forbidden"
	Requires  = "requires"
)

// ManyValued reports whether a predicate can have several values at once. d is its
// description, nil if there is none.
func ManyValued(name string, d *Schema) bool {
	if d != nil && !d.Removed {
		return d.Values == ValuesMany
	}
	return name == MustUse || name == Forbidden || name == Requires
}

const (
	maxPredicateAliases     = 32
	maxPredicateDescription = 1024
	maxUnit                 = 64
	maxAllowed              = 300
	maxAllowedBytes         = 128
	predicateFields         = 11 // in a record without the optional ones
)

// Schema describes a predicate: what it means, what else it is called, and
// how its values are to be read and compared. The newest description of a name
// counts, and it bears on no stored claim.
//
//schema:closed
type Schema struct {
	Name string `json:"name" constraint:"name"`
	// Description is for people: NFC without NUL, up to 1,024 bytes.
	Description string `json:"description,omitempty"`
	// Aliases are other names that ask for this predicate: sorted, each once, at
	// most 32.
	Aliases []string  `json:"aliases,omitempty" constraint:"maxItems=32,minLength=1"`
	Type    ValueType `json:"type,omitempty" constraint:"enum=text|number|integer|boolean|entity|date|code"`
	// Unit is the UCUM code of the unit that numbers are in.
	//
	// Package lens/measure checks whether the code is known.
	Unit string `json:"unit,omitempty"`
	// Values says whether the values exclude each other (ValuesOne) or not (ValuesMany).
	Values string `json:"values" constraint:"optional,enum=one|many,default=one"`
	// Tolerance is how far numbers may lie apart and still be one value: a distance, or a part of
	// the larger magnitude in per cent.
	//
	// See lens.ParseTolerance.
	Tolerance string `json:"tolerance,omitempty"`
	// Decay is how evidence ages: class, none, or a half-life as in 180d. If it is empty, the
	// description says nothing about decay.
	//
	// See ParseDecay.
	Decay string `json:"decay,omitempty"`
	// DecimalComma reads 1,234 as a little more than one.
	DecimalComma bool `json:"decimal_comma,omitempty"`
	// DateOrder is the order of day and month, either DateOrderDMY or DateOrderMDY. Without it,
	// 05/03/2024 is not read as a date.
	DateOrder string `json:"date_order,omitempty" constraint:"enum=dmy|mdy"`
	// Changes says that the value changes over time, so that the newest one holds and older ones
	// are shown as previous values. It cannot be combined with many values.
	Changes bool `json:"changes,omitempty"`
	// LooseText makes texts equal regardless of accents and punctuation, except where these belong
	// to a number, as in 1.5 and -3. The type must be text, entity, code or none. In a code, only
	// spaces, brackets and inner hyphens are ignored.
	LooseText bool `json:"loose_text,omitempty"`
	// RivalsWithin shortens the day within which statements on a fact that changes are rivals, as in
	// 1h, 30m or 0s. It needs Changes.
	RivalsWithin string `json:"rivals_within,omitempty"`
	// Allow are the possible values and ranges, as in red, 0 to 100 or >=0. A writer's set and an edition
	// refuse any other value. It changes no answer.
	//
	// See measure.Checker.
	Allow []string `json:"allow,omitempty" constraint:"maxItems=300,minLength=1"`
	// Ordered says that Allow lists plain values from the lowest to the highest, as in LOW, MEDIUM, HIGH.
	// Conditions and sorting follow that order. It changes no answer.
	Ordered bool `json:"ordered,omitempty"`
	// Prefer are sources, by name or hash, of which the first that answers a question gives its
	// value. They stay if a write leaves the field out, and an empty list
	// clears them.
	//
	// Nil leaves the field out.
	Prefer []string `json:"prefer,omitzero" constraint:"maxItems=8,minLength=1"`
	// Lens ranks the values unless a request names another lens. It stays if a write leaves the
	// field out, and an empty text or the word default clears it.
	//
	// "" leaves the field out, so Go programs clear it with DefaultLens.
	Lens string `json:"lens,omitempty"`
	// Removed takes the description back, with its standing rules.
	Removed bool `json:"removed,omitempty"`
}

// DecodeSchemaJSON reads the JSON form as strictly as DecodeJSON and
// normalises it. Only name must be there.
func DecodeSchemaJSON(b []byte) (*Schema, error) {
	p := new(Schema)
	err := decodeDocument(b, func(r *jsonReader) error {
		return r.fields("a predicate", []jsonField{
			{"name", true, readString(&p.Name)},
			{"description", false, readString(&p.Description)},
			{"aliases", false, readList(&p.Aliases, readString)},
			{"type", false, readString((*string)(&p.Type))},
			{"unit", false, readString(&p.Unit)},
			{"values", false, readString(&p.Values)},
			{"tolerance", false, readString(&p.Tolerance)},
			{"decay", false, readString(&p.Decay)},
			{"decimal_comma", false, readBool(&p.DecimalComma)},
			{"date_order", false, readString(&p.DateOrder)},
			{"changes", false, readBool(&p.Changes)},
			{"loose_text", false, readBool(&p.LooseText)},
			{"rivals_within", false, readString(&p.RivalsWithin)},
			{"allow", false, readList(&p.Allow, readString)},
			{"ordered", false, readBool(&p.Ordered)},
			{"prefer", false, p.readPrefer},
			{"lens", false, p.readLens},
			{"removed", false, readBool(&p.Removed)},
		})
	})
	if err != nil {
		return nil, err
	}
	return p, p.Normalize()
}

// Names returns all names of the predicate, the main one first.
func (p *Schema) Names() []string { return append([]string{p.Name}, p.Aliases...) }

// PredicateNames is Schema.Names for a predicate whose description may be nil.
func PredicateNames(predicate string, description *Schema) []string {
	if description == nil {
		return []string{predicate}
	}
	return description.Names()
}

// Normalize brings names and description to NFC, sorts the aliases, each once,
// and makes Values ValuesOne if it is empty. It fails on what is not UTF-8.
func (p *Schema) Normalize() (err error) {
	if p.Name, err = normalText(p.Name, CodePredicateInvalid, "name"); err != nil {
		return err
	}
	if p.Description, err = normalText(p.Description, CodePredicateInvalid, "description"); err != nil {
		return err
	}
	for i := range p.Aliases {
		if p.Aliases[i], err = normalText(p.Aliases[i], CodePredicateInvalid, fmt.Sprintf("aliases[%d]", i)); err != nil {
			return err
		}
	}
	for i := range p.Prefer {
		if p.Prefer[i], err = normalText(p.Prefer[i], CodePredicateInvalid, fmt.Sprintf("prefer[%d]", i)); err != nil {
			return err
		}
	}
	for i := range p.Allow {
		p.Allow[i], err = normalText(strings.TrimSpace(p.Allow[i]), CodePredicateInvalid, fmt.Sprintf("allow[%d]", i))
		if err != nil {
			return err
		}
	}
	if len(p.Allow) == 0 {
		p.Allow = nil
	}
	slices.Sort(p.Aliases)
	p.Aliases = slices.Compact(p.Aliases)
	if len(p.Aliases) == 0 {
		p.Aliases = nil
	}
	if p.Values == "" {
		p.Values = ValuesOne
	}
	return nil
}

// Validate checks a normalised description against the rules of its fields, but for
// whether the unit is known; the error is an *Error with the code
// predicate_invalid.
func (p *Schema) Validate() error {
	if err := p.validateNames(); err != nil {
		return err
	}
	refuse := func(field, detail, fix string) error {
		return &Error{Code: CodePredicateInvalid, Field: field, Detail: detail, Fix: fix}
	}
	switch p.Type {
	case "", TypeText, TypeNumber, TypeInteger, TypeBoolean, TypeEntity, TypeDate, TypeCode:
	default:
		return refuse("type", quoted(string(p.Type))+" is no type of value", "use text, number, integer, boolean, entity, date or code")
	}
	number := p.Type.Numeric()
	const setNumber = "set type to number or integer, or leave it out"
	switch {
	case p.Unit != "" && !number:
		return refuse("unit", "only numbers have a unit", setNumber)
	case p.Tolerance != "" && !number:
		return refuse("tolerance", "only numbers have a tolerance", setNumber)
	case p.DecimalComma && !number:
		return refuse("decimal_comma", "only numbers have a decimal comma", setNumber)
	case p.DateOrder != "" && p.Type != TypeDate:
		return refuse("date_order", "only dates have an order of day and month", "set type to date, or leave it out")
	case p.LooseText && !p.Type.Textual():
		return refuse("loose_text", "only texts, entities and codes can be compared loosely", "set type to text, entity or code, or leave it out")
	case len(p.Unit) > maxUnit || strings.ContainsFunc(p.Unit, func(c rune) bool { return c <= ' ' || c > '~' }):
		return refuse("unit", quoted(p.Unit)+" is no UCUM code", "use a code such as mg, %, mmol/L or [degF]")
	case p.Values != ValuesOne && p.Values != ValuesMany:
		return refuse("values", quoted(p.Values)+" is no number of values", "use one or many")
	case p.Changes && p.Values == ValuesMany:
		return refuse("changes", "a newer value replaces an older one only if values exclude each other", "set values to one, or leave changes out")
	case p.Tolerance != "" && !validTolerance(p.Tolerance):
		return refuse("tolerance", quoted(p.Tolerance)+" is no tolerance", "give a distance as in 0.5, or a part below 100% as in 1%")
	case p.DateOrder != "" && p.DateOrder != DateOrderDMY && p.DateOrder != DateOrderMDY:
		return refuse("date_order", quoted(p.DateOrder)+" is no order", "use dmy or mdy")
	}
	if p.Decay != "" {
		if _, err := ParseDecay(p.Decay); err != nil {
			return recode(err, CodeInvalidField, CodePredicateInvalid)
		}
	}
	if err := p.validateAllow(); err != nil {
		return err
	}
	return p.validateRules()
}

// validateAllow leaves it to package lens/measure whether the values fit the type.
func (p *Schema) validateAllow() error {
	if p.Ordered && len(p.Allow) == 0 {
		return &Error{Code: CodePredicateInvalid, Field: "ordered",
			Detail: "only allowed values can have an order", Fix: "list them in allow from the lowest to the highest, as in LOW, MEDIUM, HIGH"}
	}
	if len(p.Allow) > maxAllowed {
		return &Error{Code: CodePredicateInvalid, Field: "allow",
			Detail: fmt.Sprintf("%d values, more than %d", len(p.Allow), maxAllowed), Fix: "give a range, or check the values in your program"}
	}

	for i, text := range p.Allow {
		field := fmt.Sprintf("allow[%d]", i)
		if text == "" || len(text) > maxAllowedBytes {
			return &Error{Code: CodePredicateInvalid, Field: field,
				Detail: fmt.Sprintf("%d bytes, but an allowed value has 1 to %d", len(text), maxAllowedBytes), Fix: "give a value or a range, as in red or 0 to 100"}
		}
		if err := checkText(text, CodePredicateInvalid, field); err != nil {
			return err
		}
	}
	return nil
}

func (p *Schema) validateNames() error {
	if err := checkName(p.Name, CodePredicateInvalid, "name"); err != nil {
		return err
	}
	if len(p.Description) > maxPredicateDescription {
		return &Error{Code: CodePredicateInvalid, Field: "description",
			Detail: fmt.Sprintf("%d bytes, more than %d", len(p.Description), maxPredicateDescription), Fix: "shorten it"}
	}
	if err := checkText(p.Description, CodePredicateInvalid, "description"); err != nil {
		return err
	}
	if len(p.Aliases) > maxPredicateAliases {
		return &Error{Code: CodePredicateInvalid, Field: "aliases",
			Detail: fmt.Sprintf("%d aliases, more than %d", len(p.Aliases), maxPredicateAliases), Fix: "keep those that are asked for"}
	}
	for i, alias := range p.Aliases {
		field := fmt.Sprintf("aliases[%d]", i)
		if err := checkName(alias, CodePredicateInvalid, field); err != nil {
			return err
		}
		if alias == p.Name {
			return &Error{Code: CodePredicateInvalid, Field: field, Detail: "the same as name", Fix: "leave it out"}
		}
	}
	return nil
}

// validTolerance accepts what lens.ParseTolerance reads.
func validTolerance(s string) bool {
	number, relative := strings.CutSuffix(s, "%")
	f, err := strconv.ParseFloat(number, 64)
	return err == nil && f >= 0 && !math.IsInf(f, 0) && (!relative || f < 100)
}

// Has reports whether a name is the predicate's or one of its other names.
func (p *Schema) Has(name string) bool { return name == p.Name || slices.Contains(p.Aliases, name) }

// MarshalBinary returns the record, the array of the fields in the order of the
// type, except that Changes, LooseText, RivalsWithin, Lens, Prefer, Allow and Ordered come last, and only up to the
// last one that is set, so that other records are those of earlier versions. Before Allow, a Prefer that is
// left out is null. The error is always nil.
func (p *Schema) MarshalBinary() ([]byte, error) {
	size := 64 + len(p.Name) + len(p.Description) + len(p.Unit) + len(p.Tolerance) + len(p.Decay)
	for _, alias := range p.Aliases {
		size += 3 + len(alias)
	}
	optional := p.optionalFields()
	b := appendArray(beginRecord(size), predicateFields+optional)
	b = appendText(b, p.Name)
	b = appendText(b, p.Description)
	b = appendArray(b, len(p.Aliases))
	for _, alias := range p.Aliases {
		b = appendText(b, alias)
	}
	for _, text := range []string{string(p.Type), p.Unit, p.Values, p.Tolerance, p.Decay} {
		b = appendText(b, text)
	}
	b = appendBool(b, p.DecimalComma)
	b = appendText(b, p.DateOrder)
	b = appendBool(b, p.Removed)
	for i := range optional {
		switch i {
		case 0:
			b = appendBool(b, p.Changes)
		case 1:
			b = appendBool(b, p.LooseText)
		case 2:
			b = appendText(b, p.RivalsWithin)
		case 3:
			b = appendText(b, p.Lens)
		case 4:
			b = appendTextsOrNull(b, p.Prefer)
		case 5:
			b = appendTextsOrNull(b, p.Allow)
		default:
			b = appendBool(b, p.Ordered)
		}
	}
	return b, nil
}

func appendTextsOrNull(b []byte, texts []string) []byte {
	if texts == nil {
		return append(b, cborNull)
	}

	b = appendArray(b, len(texts))
	for _, text := range texts {
		b = appendText(b, text)
	}
	return b
}

func (r *cborReader) textsOrNull(least, most int) []string {
	if r.null() {
		return nil
	}

	texts := make([]string, r.array(least, most))
	for i := range texts {
		texts[i] = r.text()
	}
	return texts
}

// optionalFields is how many of the optional fields the record has.
func (p *Schema) optionalFields() (n int) {
	for i, set := range [...]bool{p.Changes, p.LooseText, p.RivalsWithin != "", p.Lens != "", p.Prefer != nil, len(p.Allow) > 0, p.Ordered} {
		if set {
			n = i + 1
		}
	}
	return n
}

// UnmarshalBinary reads a record and accepts only the bytes that MarshalBinary
// writes; the error is an *Error with the code record_invalid.
func (p *Schema) UnmarshalBinary(b []byte) error {
	var decoded Schema
	r, err := openRecord(b)
	if err != nil {
		return err
	}
	fields := r.array(predicateFields, predicateFields+7)
	decoded.Name = r.text()
	decoded.Description = r.text()
	for i := range r.array(0, maxPredicateAliases) {
		decoded.Aliases = append(decoded.Aliases, r.text())
		if i > 0 && decoded.Aliases[i-1] >= decoded.Aliases[i] {
			r.fail("aliases out of order")
		}
	}
	decoded.Type = ValueType(r.text())
	decoded.Unit = r.text()
	decoded.Values = r.text()
	decoded.Tolerance = r.text()
	decoded.Decay = r.text()
	decoded.DecimalComma = r.bool()
	decoded.DateOrder = r.text()
	decoded.Removed = r.bool()
	for i := range fields - predicateFields {
		switch i {
		case 0:
			decoded.Changes = r.bool()
		case 1:
			decoded.LooseText = r.bool()
		case 2:
			decoded.RivalsWithin = r.text()
		case 3:
			decoded.Lens = r.text()
		case 4:
			decoded.Prefer = r.textsOrNull(0, maxPreferred)
		case 5:
			decoded.Allow = r.textsOrNull(1, maxAllowed)
		default:
			decoded.Ordered = r.bool()
		}
	}
	if fields > predicateFields+decoded.optionalFields() {
		r.fail("the last field is written although it is not set")
	}
	if err := r.done(); err != nil {
		return err
	}
	*p = decoded
	return nil
}
