package citation

import (
	"cmp"
	"encoding/json"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// maxName is where a cited name is cut, in characters. v1.SourceName cuts a name from metadata there too.
const maxName = 300

// IsSigned reports whether a name is the text that a source's hash was made from, or only spells out that hash.
func IsSigned(source assertion.Hash, name string) bool {
	return isHashOf(source, name) || name == source.Short() || name == "text "+assertion.TextID(source)
}

func isHashOf(source assertion.Hash, text string) bool {
	return text != "" && blake3.Sum256([]byte(text)) == source
}

// Cited returns what a claim has cited if that is not the name shown, and otherwise "". It is the text that the
// source's hash was made from, if the claim's metadata or one of the known texts has it, or else the first digits of the hash.
func Cited(source assertion.Hash, shown string, metadata json.RawMessage, known ...string) string {
	if IsSigned(source, shown) {
		return ""
	}

	name := cut(signedName(source, metadata, known))
	if name == shown {
		return ""
	}
	return cmp.Or(name, source.Short())
}

func signedName(source assertion.Hash, metadata json.RawMessage, known []string) string {
	for _, text := range known {
		if isHashOf(source, text) {
			return text
		}
	}

	var fields map[string]any
	_ = json.Unmarshal(metadata, &fields) // what is no object names nothing
	for _, field := range fields {
		if text, _ := field.(string); isHashOf(source, text) {
			return text
		}
	}
	return ""
}

func cut(name string) string {
	if runes := []rune(name); len(runes) > maxName {
		return string(runes[:maxName]) + "…"
	}
	return name
}

// OfClaim returns the name of a claim's source and what the claim has cited, as an answer has them. registered is what the
// node knows about the claim's source_hash, or nil.
func OfClaim(claim *v1.Assertion, registered *v1.Source) (name, cited string) {
	known := cmp.Or(registered, &v1.Source{})
	name = v1.SourceName(claim.SourceHash, claim.SourceMetadata, func() string { return cmp.Or(known.Title, known.URI) })
	if IsSigned(claim.SourceHash, name) {
		return name, ""
	}
	return name, Cited(claim.Signed().NamedSource(), name, claim.SourceMetadata, known.Title, known.URI, known.Cited)
}
