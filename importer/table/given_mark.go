package table

import (
	"fmt"
	"slices"
	"strings"
)

// A decimal mark may have been chosen for an earlier file, in a job or in the settings of a source. If the next
// file has the other mark, 1.255 would become 1255. So the mark is held against what the cells prove, as 2.5 does.

var markNames = map[string]string{".": "point", ",": "comma"}

// OutdatedMark returns the remembered decimal mark that InferColumns has replaced in all columns, or "".
func (t *Table) OutdatedMark() string { return t.outdatedMark }

// checkGivenMark fails if the columns that were given a mark show the other one, and it matters to some number.
// If it matters to none, and the whole file has left a remembered mark, the columns follow the file.
func (t *Table) checkGivenMark(mark string, columns []*Column, earlier *recall) error {
	other, remembered := otherMark(mark), t.options.Remembered.DecimalMarks
	showsMark := func(c *Column) bool { return c.seen.inAll().shows(mark) }
	unproven := slices.DeleteFunc(slices.Clone(columns), func(c *Column) bool { return c.DecimalMark != mark || showsMark(c) })

	hasChanged := func(c *Column) bool { return c.seen.inNumbers().shows(other) }
	fileHasChanged := remembered && slices.ContainsFunc(unproven, hasChanged) && !slices.ContainsFunc(columns, showsMark)

	if i := slices.IndexFunc(unproven, func(c *Column) bool { return c.disprovesMark(earlier) }); i >= 0 {
		return askForMark(unproven[i], unproven, false)
	}
	for _, c := range unproven {
		if all := c.seen.inAll(); all.ambiguous.count > 0 && (fileHasChanged || remembered && all.shows(other)) {
			return askForMark(c, unproven, true)
		}
	}

	if fileHasChanged {
		t.outdatedMark = mark
		for _, c := range unproven {
			c.DecimalMark = other
		}
	}
	return nil
}

// disprovesMark reports whether a column that nowhere shows its given mark would take the other for one of thousands,
// although more than a slip speaks for that: as many cells as are ambiguous, several that are a twentieth of those,
// or one together with the last edition.
func (c *Column) disprovesMark(earlier *recall) bool {
	all, other := c.seen.inAll(), otherMark(c.DecimalMark)
	proofs := all.points + all.commas
	if proofs == 0 || !strings.Contains(ambiguousFigure(all.ambiguous.text), other) {
		return false
	}

	if proofs >= all.ambiguous.count || proofs > 1 && 20*proofs >= all.ambiguous.count {
		return true
	}
	return sole(earlier.poll(c.doubts.ambiguous.kept, "", nearMark)) == other
}

// askForMark asks about all unproven columns at once, since they come from one file. mayStay says that the
// ambiguous numbers can keep their mark, once it is given for this file.
func askForMark(example *Column, unproven []*Column, mayStay bool) error {
	mark, other := example.DecimalMark, otherMark(example.DecimalMark)
	way := func(effect, ofAmbiguous string) Way {
		var flags, keys []string
		for _, c := range unproven {
			chosen := other
			if all := c.seen.inAll(); all.ambiguous.count > 0 {
				chosen = ofAmbiguous
			} else if !all.shows(other) {
				continue
			}
			flags = append(flags, "--decimal-mark "+ShellWord(c.Name+"="+markNames[chosen]))
			keys = append(keys, fmt.Sprintf("%s: {decimal_mark: %s}", YAMLWord(c.Name), markNames[chosen]))
		}
		return Way{Effect: effect, Flag: strings.Join(flags, " "), Key: "columns: {" + strings.Join(keys, ", ") + "}"}
	}

	ambiguous := example.seen.inAll().ambiguous
	doubt := &Ambiguity{
		Problem: fmt.Sprintf("column %s: %s would be read with the decimal mark %q, but other numbers have a %s. Unless those need correcting, the mark has changed",
			Name(example.Name), ambiguous.example(), mark, markNames[other]),
		Ways: []Way{way("read it with a decimal "+markNames[other], other)},
	}
	if mayStay {
		doubt.Ways = append(doubt.Ways, way("keep the decimal "+markNames[mark], mark))
	}
	return doubt
}
