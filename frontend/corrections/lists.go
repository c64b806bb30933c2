package corrections

import (
	"reflect"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// TakesPlaceOf reports whether a signer's newer claim has made an older one a previous value. many says that the
// predicate has many values.
func TakesPlaceOf(newer, older *assertion.Assertion, many bool) bool {
	return outranks(newer, older, many) && reflect.DeepEqual(newer.Qualifiers(), older.Qualifiers())
}

// outranks reports whether a signer's newer claim replaces an older one while both hold.
func outranks(newer, older *assertion.Assertion, many bool) bool {
	if newer.SourceHash != older.SourceHash || many && !newer.Complete() {
		return false
	}
	if newer.Qualifiers().Denies || older.Qualifiers().Denies {
		return false
	}

	list, olderList := newer.List(), older.List()
	return !assertion.StandsApart(list) && !assertion.StandsApart(olderList) && (list == "" || list != olderList)
}

// ListToJoin returns the list mark under which a value from a source holds together with the rest of the list
// of the claims that it replaces. It is empty if they are in none.
func ListToJoin(replaced []v1.Assertion, source assertion.Hash) (mark string) {
	for _, old := range replaced {
		switch list := old.Signed().List(); {
		case list != "" && old.SourceHash == source:
			return list
		case list != "":
			mark = assertion.AlsoList + old.Hash.Short()
		}
	}
	return mark
}
