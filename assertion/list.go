package assertion

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"slices"
	"strings"

	"github.com/zeebo/blake3"
)

// MetaList is the name in source_metadata of the mark on values that a source gives together. Its
// value is any text that is not empty. Claims of one agent on one question and source that have
// the same mark form a list, and do not replace each other.
const MetaList = "stemedb:list"

// The beginnings of the list marks for answers that one source gives side by side, as a text may.
const (
	// ApartList marks an answer that neither replaces the others of its source, nor is replaced by them.
	ApartList = "stemedb:apart:"
	// AlsoList does too, and adds its values to the answers that its agent has stored before, on any source.
	AlsoList = "stemedb:also:"
)

// StandsApart reports whether a list mark begins with ApartList or AlsoList.
func StandsApart(mark string) bool { return strings.HasPrefix(mark, ApartList) || IsAlso(mark) }

// IsAlso reports whether a list mark begins with AlsoList.
func IsAlso(mark string) bool { return strings.HasPrefix(mark, AlsoList) }

// List returns the claim's list mark, or "" if it has none.
func (a *Assertion) List() string {
	if !bytes.Contains(a.SourceMetadata, []byte(`"`+MetaList+`"`)) {
		return ""
	}
	var fields map[string]json.RawMessage
	var mark string
	if json.Unmarshal(a.SourceMetadata, &fields) != nil || json.Unmarshal(fields[MetaList], &mark) != nil {
		return ""
	}
	return mark
}

// MarkLists marks the claims that give several values for one subject, predicate and source.
// Denials are left out, as are claims that have a mark. The claims must not be signed yet. The
// mark follows from the values, so stating the same list again gives the same claims.
func MarkLists(claims ...*Assertion) error {
	type cell struct {
		Question
		source Hash
	}
	cells := map[cell][]*Assertion{}
	for _, a := range claims {
		if !a.Qualifiers().Denies && a.List() == "" {
			at := cell{Question{Subject: a.Subject, Predicate: a.Predicate}, a.SourceHash}
			cells[at] = append(cells[at], a)
		}
	}
	for _, list := range cells {
		values := make([][]byte, len(list))
		for i, a := range list {
			values[i] = a.Object.Canonical()
		}
		slices.SortFunc(values, bytes.Compare)
		values = slices.CompactFunc(values, bytes.Equal)
		if len(values) < 2 {
			continue
		}
		hash := blake3.Sum256(bytes.Join(values, nil))
		for _, a := range list {
			if err := a.JoinList(hex.EncodeToString(hash[:8])); err != nil {
				return err
			}
		}
	}
	return nil
}

// JoinList gives an unsigned claim the mark of a list, as when it corrects one of that list's values.
func (a *Assertion) JoinList(mark string) error { return a.setMark(MetaList, mark) }
