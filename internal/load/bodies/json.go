package bodies

import (
	"encoding/json"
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
// is a list. It takes no memory in proportion to the text, and does not check that the text is valid.
func Fields(object []byte) iter.Seq2[string, int] {
	return func(yield func(string, int) bool) {
		var (
			name  []byte // of the field that is being read, with its quotes
			depth int
			items int
			list  bool
		)
		for i := 0; i < len(object); i++ {
			c := object[i]
			if list && depth == 2 && items == 0 && c > ' ' && c != ']' {
				items = 1
			}
			switch {
			case c == '"':
				start := i
				i = stringEnd(object, i)
				if depth == 1 && name == nil {
					name = object[start:min(i+1, len(object))]
				}
			case c == '{' || c == '[':
				depth++
				list = list || depth == 2 && c == '['
			case c == ',' && depth == 2 && list:
				items++
			case (c == ',' || c == '}') && depth == 1:
				if name != nil && !yield(unquote(name), items) || c == '}' {
					return
				}
				name, items, list = nil, 0, false
			case c == '}' || c == ']':
				depth--
			}
		}
	}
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
