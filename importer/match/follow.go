package match

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// maxAlike bounds the rows that differ in only one column and are searched for a typing error there.
const maxAlike = 50

// Follow finds the rows of an edition in the edition before. It returns the position in before for each row
// of after, or -1 for a new one. Equal rows are paired in their order, and then those that alone have
// the same texts in the columns of by. A doubtful row counts as new.
func Follow(ctx context.Context, columns, by []string, before, after [][]string) ([]int, error) {
	in := editions(columns, before, after)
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
		for _, pair := range namesakes(in, by, paired) {
			in.Groups, paired[pair[0]], paired[pair[1]] = append(in.Groups, pair), true, true
		}
	}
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

func editions(columns []string, before, after [][]string) Input {
	in := Input{Columns: columns, editions: true}
	for _, row := range before {
		in.Records = append(in.Records, Record{Source: "before", Values: row})
	}
	for _, row := range after {
		in.Records = append(in.Records, Record{Source: "after", Values: row})
	}
	return in
}

// namesakes pairs the rows of two editions that no other unpaired row shares its texts with, unless their places are far apart.
func namesakes(all Input, by []string, paired []bool) (pairs [][]int) {
	in := Input{Columns: slices.DeleteFunc(slices.Clone(by), func(name string) bool { return !slices.Contains(all.Columns, name) })}
	for _, r := range all.Records {
		values := make([]string, len(in.Columns))
		for i, name := range in.Columns {
			values[i] = r.Values[slices.Index(all.Columns, name)]
		}
		in.Records = append(in.Records, Record{Source: r.Source, Values: values})
	}
	m, named := newMatcher(in), map[string][]int{}
	for i, at := range m.position {
		var name []byte
		for _, t := range m.records[at].words {
			name = fmt.Appendf(name, "%d:%d ", t.column, t.id)
		}
		if !paired[i] && name != nil {
			named[string(name)] = append(named[string(name)], i)
		}
	}
	for _, rows := range named {
		if len(rows) == 2 && in.Records[rows[0]].Source != in.Records[rows[1]].Source && !m.unlike(rows[0], rows[1]) {
			pairs = append(pairs, rows)
		}
	}
	return pairs
}

// unlike says whether two records of the input have something to compare, and are clearly different things.
func (m *matcher) unlike(i, j int) bool { return m.lessAlike(i, j, leastSimilarity) }

// lessAlike says whether two records of the input have something to compare, and fall short of a similarity.
func (m *matcher) lessAlike(i, j int, similarity float64) bool {
	a, b := &m.records[m.position[i]], &m.records[m.position[j]]
	for k := range m.columns {
		if has(a.cells[k]) && has(b.cells[k]) {
			return m.compare(a, b) < similarity
		}
	}
	return false
}

// Replaced finds the rows that are clearly something else than the row that had their id. The first n rows of both
// editions have the same ids. It also counts those among them that the edition before had under another id.
func Replaced(ctx context.Context, columns []string, before, after [][]string, n int) (replaced []int, moved int, _ error) {
	earlier, err := Follow(ctx, columns, columns, before, after)
	if err != nil {
		return nil, 0, err
	}
	m := newMatcher(editions(columns, before, after))
	for i, at := range earlier[:n] {
		switch {
		case slices.Equal(before[i], after[i]):
		case at >= 0 && !slices.Equal(before[at], before[i]):
			replaced, moved = append(replaced, i), moved+1
		case m.unlike(i, len(before)+i):
			replaced = append(replaced, i)
		}
	}
	return replaced, moved, nil
}

// mistyped says whether two texts differ by one slip, which is not in a number.
func mistyped(a, b string) bool {
	digits := func(s string) string {
		return strings.Join(strings.FieldsFunc(s, func(r rune) bool { return !unicode.IsDigit(r) }), " ")
	}
	return max(utf8.RuneCountInString(a), utf8.RuneCountInString(b)) >= 4 && digits(a) == digits(b) && withinEdits(a, b, 1)
}
