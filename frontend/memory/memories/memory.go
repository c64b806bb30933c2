package memories

import (
	"bytes"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/extracted"
	"github.com/stemedb/stemedb/lens/literal"
)

// Names in source_metadata.
const (
	metaCorrectedBy = "corrected_by"
	metaCorrects    = "corrects"
)

// metadata has no fields if the claim's is not an object.
func metadata(claim *v1.Assertion) map[string]json.RawMessage {
	var fields map[string]json.RawMessage
	if json.Unmarshal(claim.SourceMetadata, &fields) != nil || fields == nil {
		return map[string]json.RawMessage{}
	}
	return fields
}

func field(claim *v1.Assertion, name string) (text string) {
	if !bytes.Contains(claim.SourceMetadata, []byte(name)) { // which saves decoding every claim of an import
		return ""
	}
	_ = json.Unmarshal(metadata(claim)[name], &text) // what is no text says nothing
	return text
}

// Remembered reports whether a claim was evidently stored as a memory, by an SDK, an MCP tool or an Editor.
func Remembered(claim *v1.Assertion) bool {
	return assertion.IsPassage(claim.Predicate) || CorrectedBy(claim) != "" || StoredByAgent(claim)
}

// StoredByAgent reports whether the signer of a claim has stored it with an SDK's Memory or an MCP tool.
func StoredByAgent(claim *v1.Assertion) bool {
	return extracted.ByMemory(claim.Signed())
}

// CorrectedBy is the name that an Editor has given for itself in a correction, and "" for any other claim.
func CorrectedBy(claim *v1.Assertion) string { return field(claim, metaCorrectedBy) }

// FromText reports whether a claim was extracted from a message or another text.
func FromText(claim *v1.Assertion) bool {
	return !assertion.IsPassage(claim.Predicate) && field(claim, assertion.MetaText) != ""
}

// Among reports whether a claim counts for one of some values of an answer.
func Among(values []v1.AnswerValue, claim *v1.Assertion) bool {
	denies := claim.Signed().Qualifiers().Denies
	return slices.ContainsFunc(values, func(x v1.AnswerValue) bool {
		return x.Denied == denies && (x.Value == claim.Object || slices.ContainsFunc(x.Sources, func(s v1.AnswerSource) bool { return s.Wrote == claim.Object }))
	})
}

// Typed reads what a person has typed as a value of the same type as an old one.
func Typed(text string, old assertion.ObjectValue) (assertion.ObjectValue, error) {
	text = strings.TrimSpace(strings.ReplaceAll(text, "\r\n", "\n"))
	_, isReference := old.Reference()
	_, isNumber := old.Number()
	_, isBoolean := old.Boolean()
	switch {
	case text == "":
		return old, errors.New("the correction is empty; to remove the memory, forget it")
	case isReference:
		return assertion.Reference(text), nil
	case isNumber:
		if _, err := literal.Number(text); err != nil {
			return old, errors.New("this memory is a number; type one such as 12500.5, without a unit or commas")
		}

		n, err := literal.ExactNumber(text)
		if err != nil {
			return old, errors.New("this memory is a number, which cannot hold so many digits")
		}
		return assertion.Number(n), nil
	case !isBoolean:
		return assertion.Text(text), nil
	case text != "true" && text != "false":
		return old, errors.New("this memory is either true or false")
	}
	return assertion.Boolean(text == "true"), nil
}
