package display

import (
	"math"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// Value writes a value as a person would. A reference has an arrow before its name.
func Value(v assertion.ObjectValue) string {
	number, isNumber := v.Number()
	if !isNumber {
		return v.String()
	}
	if size := math.Abs(number); size != 0 && (size < 1e-6 || size >= 1e21) {
		return strings.Replace(strconv.FormatFloat(number, 'e', -1, 64), "e-0", "e-", 1)
	}
	return strconv.FormatFloat(number, 'f', -1, 64)
}

// Shorten cuts a text to a number of characters, of which the last is then an ellipsis.
func Shorten(text string, most int) string {
	runes := []rune(text)
	if len(runes) <= most {
		return text
	}
	return string(runes[:most-1]) + "…"
}
