package measure

import (
	"bytes"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// maxPhrase bounds the texts that may say that a value is missing, in bytes.
const maxPhrase = 32

// Usage says where a mark stands for a missing value. Usages can be combined.
type Usage uint8

const (
	// AmongTexts marks are read as unknown, unless the predicate is a code.
	AmongTexts Usage = 1 << iota
	// AmongTyped marks are read as unknown if the predicate is a number, a date or a boolean.
	AmongTyped
	// InTypedColumns marks give no claim if a column of numbers, dates or booleans is imported.
	InTypedColumns
	// InLikeness marks make two records neither more nor less alike.
	InLikeness
	// InSharedCodes marks join no records.
	InSharedCodes

	// sinceVersion7 marks were values to the answers of version 0.6.
	sinceVersion7

	inMatching = InLikeness | InSharedCodes
)

// missingMarks has the usual ways to say that a value is missing. A mark that may also be a name or a code, as NA is
// for Namibia, counts in fewer places. One in lower case stands for all its spellings that are not listed themselves.
var missingMarks = byMark(map[Usage][]string{
	AmongTexts | AmongTyped | InTypedColumns | inMatching: {"n/a", "n.a.", "#n/a"},
	AmongTexts | AmongTyped | inMatching: {
		"n.a", "n/d", "n/r", "not applicable", "not available", "data not available",
		"no data", "no data available", "no information", "no info", "not known",
		"not reported", "not stated", "not specified", "not given", "not provided", "not recorded",
		"not disclosed", "not measured", "not assessed", "not determined", "not mentioned",
		"unreported", "unstated", "unspecified", "undisclosed",
	},
	AmongTyped | InTypedColumns: {"na"},
	AmongTyped | InSharedCodes:  {"n.d", "tba", "tbd", "missing", "unavailable"},
	AmongTyped:                  {"nd", "nr"},
	InTypedColumns | inMatching: {"none"},
	inMatching:                  {"unknown"},

	sinceVersion7 | AmongTexts | AmongTyped | InTypedColumns | inMatching: {"-", "–", "—", "NULL"},
	sinceVersion7 | AmongTyped | InTypedColumns | inMatching:              {"null", "nan", "<na>", "--", ".", "..", "?"},
	sinceVersion7 | AmongTyped | InTypedColumns | InSharedCodes:           {"Null", "nil"},
})

func byMark(marks map[Usage][]string) map[string]Usage {
	usages := map[string]Usage{}
	for usage, texts := range marks {
		for _, text := range texts {
			usages[text] = usage
		}
	}
	return usages
}

// IsMissing reports whether a text stands for a missing value in one of some usages.
func IsMissing(text string, where Usage) bool { return usageOf(text)&where != 0 }

func usageOf(text string) Usage {
	if len(text) > maxPhrase {
		return 0
	}

	text = strings.TrimSpace(text)
	if usage, listed := missingMarks[text]; listed {
		return usage
	}

	var buffer [2 * maxPhrase]byte
	lower := buffer[:0]
	for _, c := range text {
		lower = utf8.AppendRune(lower, unicode15.ToLower(c))
	}
	if usage, listed := missingMarks[string(lower)]; listed {
		return usage
	}

	// An import drops only the bare marks, and stores one such as "(n/a)".
	phrase := appendPhrase(buffer[:0], text)
	if bytes.HasSuffix(phrase, []byte(".")) { // it had more than a final full stop
		return 0
	}
	return missingMarks[string(phrase)] &^ InTypedColumns
}

// Missing reports whether a value is a phrase such as "N/A" or "not reported", which means the same as "unknown".
// No value is if the description, which may be nil, makes the predicate a code.
func Missing(v assertion.ObjectValue, p *assertion.Schema) bool {
	return missingAmong(v, typeOf(p), false)
}

// MissingInVersion6 is Missing by the rules of version 0.6, to which a dash and NULL are values.
func MissingInVersion6(v assertion.ObjectValue, p *assertion.Schema) bool {
	return missingAmong(v, typeOf(p), true)
}

// ShownAsWritten reports whether a value is a lone dash or NULL among texts. These yield to any other value, as
// "unknown" does. But they may be meant literally, so an answer that has nothing else shows them.
func ShownAsWritten(v assertion.ObjectValue, p *assertion.Schema) bool {
	return usageFor(typeOf(p)) == AmongTexts && Missing(v, p) && !MissingInVersion6(v, p)
}

func typeOf(p *assertion.Schema) assertion.ValueType {
	if p == nil || p.Removed {
		return ""
	}
	return p.Type
}

// usageFor says which marks are read as unknown among the values of a type.
func usageFor(kind assertion.ValueType) Usage {
	switch kind {
	case assertion.TypeCode:
		return 0
	case "", assertion.TypeText, assertion.TypeEntity:
		return AmongTexts
	}
	return AmongTyped
}

func missingAmong(v assertion.ObjectValue, kind assertion.ValueType, asInVersion6 bool) bool {
	text, isText := v.Text()
	if !isText {
		return false
	}

	usage := usageOf(text)
	if asInVersion6 && usage&sinceVersion7 != 0 {
		return false
	}
	return usage&usageFor(kind) != 0
}

// appendPhrase adds a text in lower case, with single spaces between its words, and without brackets or a final full stop.
func appendPhrase(phrase []byte, text string) []byte {
	gap := false
	for _, c := range text {
		switch {
		case unicode.IsSpace(c), strings.ContainsRune("_-()[]", c):
			gap = len(phrase) > 0
		case gap:
			phrase, gap = utf8.AppendRune(append(phrase, ' '), unicode15.ToLower(c)), false
		default:
			phrase = utf8.AppendRune(phrase, unicode15.ToLower(c))
		}
	}
	if last := len(phrase) - 1; last > 0 && phrase[last] == '.' {
		return phrase[:last]
	}
	return phrase
}
