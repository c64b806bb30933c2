package assertion

import (
	"slices"
)

// ErasedText stands where a text was erased.
const ErasedText = "[erased]"

// Bits of Redaction.Fields for labels and settlements.
const (
	FieldValue  = 1 << iota // the value of either
	FieldReason             // the reason of a settlement
	FieldBy                 // who made a settlement
)

// FieldOfDecided is the bit of Redaction.Fields for one of the values of Settlement.Standing.
func FieldOfDecided(i int) uint64 {
	if i == 0 {
		return FieldValue
	}
	return FieldBy << i
}

// listedSourceShift is where Redaction.Fields has the number of one of an API key's sources, counted from 1.
const listedSourceShift = 56

// FieldOfListedSource is the Redaction.Fields that replaces one name in APIKey.Sources by its hash. Unlike bits,
// two of these cannot be combined.
func FieldOfListedSource(i int) uint64 { return uint64(i+1) << listedSourceShift }

// Bits of Redaction.Fields for the names in an act.
const (
	FieldActSubject   = 1 << 0
	FieldActCanonical = 1 << 1
	FieldActDetail    = 1 << 3
	FieldActorName    = 1 << 5
	FieldActorID      = 1 << 6
)

// OnlyAuthority, as the whole of Redaction.Fields, blanks the person who is recorded as the
// authority of an entry. The entry itself stays as it is, and may be stored again.
const OnlyAuthority = 1 << 48

// Texts returns what Redact can blank in an unsigned entry. Bit i of its fields selects
// text i, so the order is part of the log's format.
func Texts(e Entry) []string {
	var texts []string
	for _, field := range textFields(e) {
		texts = append(texts, field.text)
	}
	return texts
}

// Redact blanks the selected texts of an unsigned entry in place. The entry stays valid and
// keeps its effect, except that a label or settlement without any value is taken back.
func Redact(e Entry, fields uint64) {
	for i, field := range textFields(e) {
		if fields>>i&1 == 1 {
			field.blank()
		}
	}

	if key, ok := e.(*APIKey); ok && fields>>listedSourceShift > 0 {
		key.hashListedSource(int(fields>>listedSourceShift) - 1)
	}
}

type textField struct {
	text  string
	blank func()
}

func textFields(e Entry) []textField {
	replaced := func(text *string) textField { return textField{*text, func() { *text = ErasedText }} }
	emptied := func(text *string) textField { return textField{*text, func() { *text = "" }} }
	switch e := e.(type) {
	case *Source:
		return []textField{emptied(&e.URI), replaced(&e.Title), emptied(&e.Content)}
	case *SourceStatus:
		return []textField{replaced(&e.Reason)}
	case *QuarantineReview:
		return []textField{replaced(&e.Reason), replaced(&e.Reviewer)}
	case *APIKey:
		return []textField{replaced(&e.Name)}
	case *ImportStep:
		return []textField{replaced(&e.File)}
	case *Erasure:
		return []textField{replaced(&e.Reason)}
	case *AuditEvent:
		fields := []textField{replaced(&e.Subject), replaced(&e.Canonical), replaced(&e.Predicate), replaced(&e.Detail),
			replaced(&e.RequestID), replaced(&e.By.Name)}
		for _, id := range []*string{&e.By.ID, &e.Target} {
			field := textField{blank: func() {}}
			if IsPerson(*id) { // a person's; erasing a subject that is spelt like a key's id must not hide that key
				field = replaced(id)
			}
			fields = append(fields, field)
		}
		return fields
	case *Label:
		return []textField{{e.Object.text, func() { e.Object, e.Removed = Text(ErasedText), true }}}
	case *Settlement:
		fields := []textField{{blank: func() {}}, replaced(&e.Reason), replaced(&e.By)}
		for i, v := range e.Standing() {
			field := textField{v.Value.text, func() { e.drop(v.Value) }}
			if i == 0 {
				fields[0] = field
			} else {
				fields = append(fields, field)
			}
		}
		return fields
	case *Schema:
		fields := []textField{replaced(&e.Description)}
		for _, alias := range e.Aliases {
			fields = append(fields, textField{alias, func() {
				e.Aliases = slices.DeleteFunc(e.Aliases, func(other string) bool { return other == alias })
			}})
		}
		for i, name := range e.Prefer { // the hash names the same source, so the rule stays
			fields = append(fields, textField{name, func() { e.Prefer[i] = SourceNamed(name).String() }})
		}
		return fields
	}
	return nil
}
