package table

import (
	"bytes"
	"encoding/json"
	"fmt"
	"iter"
	"strings"
	"unicode/utf8"
)

// MaxListItems bounds the values in one cell.
const MaxListItems = 1000

// SplitJSON is the separator of Cell.Items that reads text as a JSON array.
const SplitJSON = "json"

var longList = fmt.Sprintf("its list has more than %d values", MaxListItems)

// listCell is a cell with a JSON array. Its problem is for those who need a single value.
func listCell(array string) Cell {
	return Cell{Text: array, Kind: StringCell, List: true, Problem: "it holds a list, not a single value"}
}

// ListOf makes one cell of several.
func ListOf(items []Cell) Cell {
	texts := make([]string, len(items))
	for i, item := range items {
		switch {
		case item.Problem != "":
			return item
		case !utf8.ValidString(item.Text):
			return Cell{Kind: StringCell, Problem: "a value in its list is not UTF-8"}
		case (item.Kind == NumberCell || item.Kind == BooleanCell) && json.Valid([]byte(item.Text)):
			texts[i] = item.Text
		default:
			texts[i] = jsonString(item.Text)
		}
	}
	return listCell("[" + strings.Join(texts, ",") + "]")
}

// Items returns the values in a cell: those of its list, the parts of its text between separators,
// or the cell itself. An empty separator splits nothing. With any other, a JSON array of strings is a
// list, because exact CSV writes one where a value contains the separator.
func (c Cell) Items(separator string) (items []Cell) {
	text := c.Trimmed()
	switch {
	case c.List, c.Problem == "" && separator == SplitJSON && strings.HasPrefix(text, "["),
		c.Problem == "" && separator != "" && strings.HasPrefix(text, `["`) && json.Valid([]byte(text)):
		array := []byte(text)
		if !json.Valid(array) {
			return []Cell{{Text: text, Kind: StringCell, Problem: fmt.Sprintf("%s is not a JSON array", Quote(text))}}
		}
		for i, value := range elements(array) {
			items = append(items, jsonCell(value))
			if i == MaxListItems {
				break
			}
		}
	case c.Problem != "" || separator == "" || separator == SplitJSON || c.Kind != Untyped && c.Kind != StringCell:
		return []Cell{c}
	default:
		for _, part := range strings.SplitN(text, separator, MaxListItems+1) {
			items = append(items, Cell{Text: part, Kind: Untyped})
		}
	}
	if len(items) > MaxListItems {
		return []Cell{{Kind: StringCell, Problem: longList}}
	}
	return items
}

// elements goes through the values of a JSON array with their positions, without holding them all. Anything else has none.
func elements(array []byte) iter.Seq2[int, json.RawMessage] {
	return func(yield func(int, json.RawMessage) bool) {
		decoder := json.NewDecoder(bytes.NewReader(array))
		if opening, _ := decoder.Token(); opening != json.Delim('[') {
			return
		}

		for i := 0; decoder.More(); i++ {
			var value json.RawMessage
			if decoder.Decode(&value) != nil || !yield(i, value) {
				return
			}
		}
	}
}
