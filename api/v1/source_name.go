package v1

import (
	"cmp"
	"encoding/json"

	"github.com/stemedb/stemedb/assertion"
)

// maxCitedName is where a name from a claim's metadata is cut, in characters.
const maxCitedName = 300

// SourceName is what people call the source of a claim: the title in its source_metadata, the
// registered title or URI, another name in the metadata, or else the first digits of the hash.
// registered is called only if the claim gives no title.
func SourceName(source assertion.Hash, metadata json.RawMessage, registered func() string) string {
	var fields map[string]any
	if len(metadata) > 0 {
		_ = json.Unmarshal(metadata, &fields) // what is no object names nothing
	}
	cited := func(field string) string {
		text, _ := fields[field].(string)
		if runes := []rune(text); len(runes) > maxCitedName {
			return string(runes[:maxCitedName]) + "…"
		}
		return text
	}
	if title := cited("title"); title != "" {
		return title
	}
	return cmp.Or(registered(), cited("source"), cited("name"), cited("url"), cited("uri"), source.Short())
}
