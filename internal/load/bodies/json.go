package bodies

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"iter"
)

// maxNameBytes is longer than the name of any field of a request, even with every letter escaped.
const maxNameBytes = 512

// CountValues is about how many values a JSON text has. It never counts too few.
func CountValues(text []byte) (n int) {
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '"':
			i = stringEnd(text, i)
		case ',', '[', '{':
			n++
		}
	}
	return n
}

// Fields yields the name of each field of a JSON object, and its number of items, which is 0 unless it
// is a list. It takes no memory in proportion to the text, and ends where the text is no longer JSON.
func Fields(object []byte) iter.Seq2[string, int] {
	return func(yield func(string, int) bool) {
		d := jsontext.NewDecoder(bytes.NewBuffer(object), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
		if first, err := d.ReadToken(); err != nil || first.Kind() != '{' {
			return
		}

		for d.PeekKind() == '"' {
			quoted, err := d.ReadValue()
			if err != nil {
				return
			}
			name := unquote(quoted)

			items, err := countItems(d)
			if err != nil || !yield(name, items) {
				return
			}
		}
	}
}

// countItems reads the next value, and counts its items if it is a list.
func countItems(d *jsontext.Decoder) (items int, _ error) {
	if d.PeekKind() != '[' {
		return 0, d.SkipValue()
	}

	_, err := d.ReadToken()
	for ; err == nil && d.PeekKind() != ']'; items++ {
		err = d.SkipValue()
	}
	if err != nil {
		return 0, err
	}

	_, err = d.ReadToken()
	return items, err
}

// stringEnd returns the position of the quote that ends the string at start, or the length of the text.
func stringEnd(text []byte, start int) int {
	for i := start + 1; i < len(text); i++ {
		switch text[i] {
		case '\\':
			i++
		case '"':
			return i
		}
	}
	return len(text)
}

// unquote returns "" for what cannot be the name of a field.
func unquote(quoted []byte) (name string) {
	if len(quoted) > maxNameBytes || json.Unmarshal(quoted, &name) != nil {
		return ""
	}
	return name
}
