package match

import "context"

// sameThing is the similarity from which a row that has changed is taken for the thing that it was.
const sameThing = 0.5

// Editions compares the rows of one edition with those of the next. Rows are named by their positions.
type Editions struct {
	matcher *matcher
	before  int
}

// CompareEditions prepares that. Rows that are never asked about still help, since they show which words are common.
func CompareEditions(columns []string, before, after [][]string) Editions {
	return Editions{newMatcher(editions(columns, before, after)), len(before)}
}

// Similarity is between 0 and 1.
func (e Editions) Similarity(before, after int) float64 {
	m := e.matcher
	return m.compare(&m.records[m.position[before]], &m.records[m.position[e.before+after]])
}

// MayDiffer reports whether two rows have so little in common that they may describe different things.
// It is false if no column has a value in both.
func (e Editions) MayDiffer(before, after int) bool {
	return e.matcher.lessAlike(before, e.before+after, sameThing)
}

// Similar returns the pairs of a row of before and a row of after that Match would join or propose.
func Similar(ctx context.Context, columns []string, before, after [][]string) ([]Pair, error) {
	result, err := Match(ctx, editions(columns, before, after))
	if err != nil {
		return nil, err
	}
	var pairs []Pair
	add := func(a, b int) { pairs = append(pairs, Pair{min(a, b), max(a, b) - len(before)}) }
	for _, group := range result.Groups {
		add(group[0], group[1])
	}
	for _, d := range result.Doubts {
		add(d.Pair[0], d.Pair[1])
	}
	return pairs, nil
}
