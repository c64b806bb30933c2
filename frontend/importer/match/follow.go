package match

import (
	"context"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// maxAlike bounds the rows that differ in only one column and are searched for a typing error there.
const maxAlike = 50

// Follow finds the rows of an edition in the edition before. It returns the position in before for each row
// of after, or -1 for a new one. Equal rows are paired in their order, and a doubtful row counts as new.
func Follow(ctx context.Context, columns []string, before, after [][]string) ([]int, error) {
	in := Input{Columns: columns}
	for _, row := range before {
		in.Records = append(in.Records, Record{Source: "before", Values: row})
	}
	for _, row := range after {
		in.Records = append(in.Records, Record{Source: "after", Values: row})
	}
	paired := make([]bool, len(in.Records))
	// pairUp pairs the rows that are equal apart from one column, or in all if that is -1.
	pairUp := func(column int) {
		waiting := map[string][]int{}
		for i, r := range in.Records {
			if paired[i] || column >= len(r.Values) {
				continue
			}
			key := strings.Join(slices.Concat(r.Values[:max(column, 0)], r.Values[column+1:]), "\x00")
			if i < len(before) {
				waiting[key] = append(waiting[key], i)
				continue
			}
			rows := waiting[key]
			at := slices.IndexFunc(rows[:min(len(rows), maxAlike)], func(old int) bool {
				return column < 0 || mistyped(before[old][column], r.Values[column])
			})
			if at >= 0 {
				in.Groups, paired[rows[at]], paired[i] = append(in.Groups, []int{rows[at], i}), true, true
				copy(rows[1:], rows[:at])
				waiting[key] = rows[1:]
			}
		}
	}
	pairUp(-1)
	if len(in.Groups) < min(len(before), len(after)) {
		result, err := Match(ctx, in)
		if err != nil {
			return nil, err
		}
		// A typing error leaves little of a short name, so Match hesitates. But an edition corrects more rows than it replaces.
		in.Groups = result.Groups
		for _, group := range in.Groups {
			paired[group[0]], paired[group[1]] = true, true
		}
		for column := range columns {
			pairUp(column)
		}
	}
	earlier := slices.Repeat([]int{-1}, len(after))
	for _, group := range in.Groups {
		earlier[slices.Max(group)-len(before)] = slices.Min(group)
	}
	return earlier, nil
}

// mistyped says whether two texts differ by one slip, which is not in a number.
func mistyped(a, b string) bool {
	digits := func(s string) string {
		return strings.Join(strings.FieldsFunc(s, func(r rune) bool { return !unicode.IsDigit(r) }), " ")
	}
	return max(utf8.RuneCountInString(a), utf8.RuneCountInString(b)) >= 4 && digits(a) == digits(b) && withinEdits(a, b, 1)
}
