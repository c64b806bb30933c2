package table

import (
	"bytes"
	"encoding/json"
	"strings"
)

// Ordered makes one text of the list in a cell: a JSON array such as [13.4, 52.5], with its order, repeats
// and gaps. separator is as in Items, and clean is applied to each value. Any other cell stays a single value.
func (c Cell) Ordered(separator string, clean func(Cell) Cell) Cell {
	items, text := c.Items(separator), c.Trimmed()
	switch {
	case len(items) == 0:
		return Cell{}
	case !c.List && (text == "" || text == SQLNull || separator == "" || separator == SplitJSON && text[0] != '['):
		return clean(c)
	}
	texts := make([]string, len(items))
	for i, item := range items {
		var nested bytes.Buffer
		switch {
		case item.Problem == "":
			texts[i] = clean(item).asJSON()
		case strings.IndexAny(item.Text, "[{") == 0 && json.Compact(&nested, []byte(item.Text)) == nil:
			texts[i] = nested.String()
		default:
			return item
		}
	}
	return Cell{Text: "[" + strings.Join(texts, ", ") + "]", Kind: StringCell}
}

// asJSON spells a number of a typed file in one way, so that sources agree. One in a text stays as it is written.
func (c Cell) asJSON() string {
	text := c.Trimmed()
	switch n, isNumber := parseNumber(text, "."); {
	case text == "" && c.Kind != StringCell:
		return "null"
	case c.Kind == NumberCell && isNumber && n.exact():
		return floatCell(n.value, 64).Text
	case c.Kind != StringCell && (isNumber || isTrueOrFalse(text)) && json.Valid([]byte(text)):
		return text
	}
	var quoted strings.Builder
	encoder := json.NewEncoder(&quoted)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(text) // every string can be encoded
	return strings.TrimSpace(quoted.String())
}
