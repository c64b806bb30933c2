package measure

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/stemedb/stemedb/assertion"
)

// maxPhrase bounds the texts that may say that a value is missing, in bytes.
const maxPhrase = 32

// missing has the usual ways to say that a value is missing. Those marked false may also be names or codes,
// as NA is for Namibia, so they count only where a value has to be a number, a date or a boolean.
var missing = map[string]bool{
	"n/a": true, "n.a": true, "#n/a": true, "n/d": true, "n/r": true, "not applicable": true, "not available": true, "data not available": true,
	"no data": true, "no data available": true, "no information": true, "no info": true, "not known": true,
	"not reported": true, "not stated": true, "not specified": true, "not given": true, "not provided": true, "not recorded": true,
	"not disclosed": true, "not measured": true, "not assessed": true, "not determined": true, "not mentioned": true,
	"unreported": true, "unstated": true, "unspecified": true, "undisclosed": true,

	"na": false, "nd": false, "n.d": false, "nr": false, "tba": false, "tbd": false, "missing": false, "unavailable": false,
}

// Missing reports whether a value is a phrase such as "N/A" or "not reported", which means the same as "unknown".
// No value is if the description, which may be nil, makes the predicate a code.
func Missing(v assertion.ObjectValue, p *assertion.Predicate) bool {
	if p == nil || p.Removed {
		return missingAmong(v, "")
	}
	return missingAmong(v, p.Type)
}

func missingAmong(v assertion.ObjectValue, kind assertion.ValueType) bool {
	text, isText := v.Text()
	if !isText || len(text) > maxPhrase || kind == assertion.TypeCode {
		return false
	}
	var buffer [2 * maxPhrase]byte
	always, listed := missing[string(appendPhrase(buffer[:0], text))]
	return always || listed && kind != "" && kind != assertion.TypeText && kind != assertion.TypeEntity
}

// appendPhrase adds a text in lower case, with single spaces between its words, and without brackets or a final full stop.
func appendPhrase(phrase []byte, text string) []byte {
	gap := false
	for _, c := range text {
		switch {
		case unicode.IsSpace(c), strings.ContainsRune("_-()[]", c):
			gap = len(phrase) > 0
		case gap:
			phrase, gap = utf8.AppendRune(append(phrase, ' '), unicode.ToLower(c)), false
		default:
			phrase = utf8.AppendRune(phrase, unicode.ToLower(c))
		}
	}
	if last := len(phrase) - 1; last > 0 && phrase[last] == '.' {
		return phrase[:last]
	}
	return phrase
}
