package export

import (
	"bytes"
	"strconv"
)

// cutPlainLine takes apart the line of a claim or of an import's step, if it has exactly the form that a
// Writer gives it and no authority. Nearly all lines of a large export do, and encoding/json takes longer
// for them than verifying their signatures does.
//
// It does not look into the record. The line is valid only if the strict decoder of its kind accepts
// that as one JSON value, and if the position and the hash are what they must be.
func cutPlainLine(raw []byte) (l line, ok bool) {
	rest, ok := bytes.CutPrefix(raw, []byte(`{"kind":"`))
	upTo := func(end string) string {
		var value []byte
		if ok {
			value, rest, ok = bytes.Cut(rest, []byte(end))
		}
		return string(value)
	}
	l.Kind = upTo(`","position":"`)
	if l.Kind != "assertion" && l.Kind != "cosignature" && l.Kind != "import_step" {
		return l, false
	}
	l.Position = upTo(`","committed_at":`)
	committedAt := upTo(`,"hash":"`)
	l.Hash = upTo(`","record":`)
	var err error
	l.CommittedAt, err = strconv.ParseUint(committedAt, 10, 64)
	if !ok || err != nil || strconv.FormatUint(l.CommittedAt, 10) != committedAt { // JSON has no leading zeros
		return l, false
	}
	l.Record, ok = bytes.CutSuffix(rest, []byte("}\n"))
	return l, ok
}
