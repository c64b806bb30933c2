package prose

import (
	"strings"

	"golang.org/x/text/unicode/norm"
)

// Text finds quotations in consecutive passages.
type Text struct {
	joined string
	// ends has the offset in joined at which each passage ends.
	ends []int
}

// NewText takes passages in their order.
func NewText(passages []string) Text {
	var joined strings.Builder
	ends := make([]int, len(passages))
	for i, passage := range passages {
		joined.WriteString(compared(passage))
		ends[i] = joined.Len()
	}
	return Text{joined.String(), ends}
}

// Locate returns the places of the passages that the first occurrence of a quotation lies in, or nil
// if it does not occur. Only spacing and the shape of quotation marks may differ.
func (t Text) Locate(quote string) (passages []int) {
	quote = compared(quote)
	from := strings.Index(t.joined, quote)
	if quote == "" || from < 0 {
		return nil
	}
	for i, end := range t.ends {
		if end > from {
			passages = append(passages, i)
		}
		if end >= from+len(quote) {
			break
		}
	}
	return passages
}

var plainQuotes = strings.NewReplacer("‘", "'", "’", "'", "“", `"`, "”", `"`)

func compared(text string) string {
	return plainQuotes.Replace(strings.Join(strings.Fields(norm.NFC.String(text)), ""))
}
