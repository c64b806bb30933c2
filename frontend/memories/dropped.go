package memories

import (
	"fmt"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/display"
	"github.com/stemedb/stemedb/internal/series"
)

// The sentence of droppedText names values of up to droppedValueRunes each, until it has about droppedTextBytes.
const (
	droppedValueRunes = 80
	droppedTextBytes  = 2000
)

// String tells a person what a correction has done besides. It is empty if there is nothing to tell.
func (c Correction) String() string {
	text := droppedText(c.Dropped)
	if period := c.Period.String(); period != "" {
		text += " It keeps the period of what it replaces (" + period + ")."
	}
	if c.Opposed {
		text += " Other claims stand against it. The question was not settled, because a decision would outlast that period."
	}
	return strings.TrimSpace(text)
}

// droppedText names the values of some claims. It is empty if there are none.
func droppedText(dropped []v1.Assertion) string {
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
