package memories

import (
	"fmt"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/display"
	"github.com/stemedb/stemedb/internal/text/series"
)

// The sentence of droppedText names values of up to droppedValueRunes each, until it has about droppedTextBytes.
const (
	droppedValueRunes = 80
	droppedTextBytes  = 2000
)

// String tells a person what a correction has done besides. It is empty if there is nothing to tell.
func (c Correction) String() string {
	text := droppedText(c.Dropped)
	if len(c.Periods) > 0 {
		text += " It keeps the period of what it replaces (" + strings.Join(c.Periods, ", and ") + ")."
	}
	if c.Opposed {
		text += " Other claims stand against it. The question was not settled, because a decision would outlast that period."
	}
	return strings.TrimSpace(text)
}

// droppedText names some values. It is empty if there are none.
func droppedText(dropped []assertion.ObjectValue) string {
	var named []string
	seen := map[string]bool{}
	size := 0
	for _, value := range dropped {
		text := display.Value(value)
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
