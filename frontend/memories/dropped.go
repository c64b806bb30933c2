package memories

import (
	"fmt"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/display"
	"github.com/stemedb/stemedb/internal/series"
)

// The sentence of DroppedText names values of up to droppedValueRunes each, until it has about droppedTextBytes.
const (
	droppedValueRunes = 80
	droppedTextBytes  = 2000
)

// DroppedText names the values that Editor.Correct has returned. It is empty if there are none.
func DroppedText(dropped []v1.Assertion) string {
	var named []string
	seen := map[string]bool{}
	size := 0
	for _, claim := range dropped {
		text := display.Value(claim.Object)
		if seen[text] {
			continue
		}
		seen[text] = true

		if runes := []rune(text); len(runes) > droppedValueRunes {
			text = string(runes[:droppedValueRunes]) + "…"
		}
		text = series.Quote(text)
		size += len(text) + len(", ")
		if size <= droppedTextBytes {
			named = append(named, text)
		}
	}

	if len(seen) == 0 {
		return ""
	}
	if more := len(seen) - len(named); more > 0 {
		named = append(named, fmt.Sprintf("%d more", more))
	}
	return "The correction also withdraws " + series.Join(named, "and") + "."
}
