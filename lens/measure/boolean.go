package measure

import (
	"slices"
	"strconv"

	"github.com/stemedb/stemedb/assertion"
)

// booleans has the folded spellings of true and false.
var booleans = map[bool][]string{
	true:  {"true", "yes", "t", "y", "1"},
	false: {"false", "no", "f", "n", "0"},
}

// Boolean reads a text that is declared to be a boolean, in any letter case.
func Boolean(text string) (truth, ok bool) {
	folded := foldText(text)
	truth = slices.Contains(booleans[true], folded)
	return truth, truth || slices.Contains(booleans[false], folded)
}

// BooleanFolds returns the folds of all texts that Boolean reads as a value.
func BooleanFolds(truth bool) []string { return slices.Clone(booleans[truth]) }

func (r *Reader) readBoolean(v assertion.ObjectValue) (text string, ok bool) {
	folded := Fold(v)
	if r.asInVersion6 && len(folded) == 1 {
		return "", false
	}

	truth, ok := Boolean(folded)
	return strconv.FormatBool(truth), ok
}
