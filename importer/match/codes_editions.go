package match

import (
	"slices"
	"strings"
	"unicode"
)

// FollowCodes finds the records of an edition among earlier ones by their codes. Was must name the thing that a record
// belongs to. For each record of after, it returns the position of one in before, or -1.
//
// Codes count as they do between sources: one that two things have says nothing, Equal overrules it, and the first
// of several prevails. No thing is paired with two others.
func FollowCodes(before, after []Record) []int {
	earlier := slices.Repeat([]int{-1}, len(after))
	if len(before) == 0 {
		return earlier
	}

	taken, found := map[string]bool{}, map[string]bool{}
	for position := range before[0].Codes {
		had, has := soleHolders(before, position), soleHolders(after, position)
		for _, r := range after {
			text := folded(r.Codes[position])
			if len(had[text]) == 0 || len(has[text]) == 0 {
				continue
			}
			old := before[had[text][0]]
			if taken[old.Was] || found[r.Was] || unequal(allFolded(old.Equal), allFolded(r.Equal)) {
				continue
			}

			taken[old.Was] = true
			found[r.Was] = true
			for _, i := range has[text] {
				earlier[i] = had[text][0]
			}
		}
	}
	return earlier
}

// soleHolders returns the records that have each code in a position, without the codes that several things have.
func soleHolders(records []Record, position int) map[string][]int {
	holders := map[string][]int{}
	for i, r := range records {
		if text := folded(r.Codes[position]); text != "" {
			holders[text] = append(holders[text], i)
		}
	}

	for text, all := range holders {
		if slices.ContainsFunc(all, func(i int) bool { return records[i].Was != records[all[0]].Was }) {
			delete(holders, text)
		}
	}
	return holders
}

func allFolded(texts []string) (all []string) {
	for _, text := range texts {
		all = append(all, folded(text))
	}
	return all
}

// CompareCodes reports whether two records have a code in common, and whether they have different ones in some position.
func CompareCodes(a, b Record) (shared, different bool) {
	for i := range a.Codes {
		x, y := folded(a.Codes[i]), folded(b.Codes[i])
		if x != "" && y != "" {
			shared = shared || x == y
			different = different || x != y
		}
	}
	return shared, different
}

// Renamed reports whether two values are names that differ in more than case, accents and punctuation.
// A value without a letter, such as a coordinate, is no name.
func Renamed(before, after string) bool {
	areNames := strings.ContainsFunc(before, unicode.IsLetter) && strings.ContainsFunc(after, unicode.IsLetter)
	return areNames && strings.Join(wordsOf(before), "") != strings.Join(wordsOf(after), "")
}
