package match

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/lens/measure"
)

// Record is one row of a source.
type Record struct {
	Source string
	// ID is never compared with that of another source.
	ID string
	// Values has one text for each of the input's Columns. A missing value is empty.
	Values []string
	// Equal are the values that must be equal, apart from case and spacing. An empty one is equal to all.
	Equal []string
	// Codes join the records that have the same one in the same position, whatever their Values are (codes.go).
	// An empty one joins none, so the caller empties placeholders.
	Codes []string
	// Unchanged says that the record was matched before as it is now. Two such records are not joined by
	// their likeness, but they can be a doubtful pair.
	Unchanged bool
	// Was names the group that the record was in before, if any. Neither a doubt nor a slightly better partner parts two records of one.
	Was string
}

// Pair names two records by their positions in the input.
type Pair [2]int

// Input is all that Match needs to know.
type Input struct {
	// Columns are the names of what is compared. They help to recognise coordinates, years and quantities.
	Columns []string
	Records []Record
	// Tolerances say, by the name of a column, which of its numbers are equal.
	Tolerances map[string]measure.Tolerance
	// Duplicates has the sources in which several records may describe the same thing.
	Duplicates map[string]bool
	// Same and Different are people's answers. Different prevails, and an earlier Same prevails over a later one.
	// Same may join two records of any source, whatever their values are.
	Same, Different []Pair
	// Groups were joined earlier. They stay as far as the answers allow.
	Groups [][]int
	// MaxGroup bounds the records of a group, unless it is 0.
	MaxGroup int
	// editions says that the sources are editions of one. Any value may have changed, so no difference is a contradiction.
	editions bool
}

// Doubt is a pair that is not joined until a person says so.
type Doubt struct {
	Pair Pair
	// Similarity is between 0 and 1.
	Similarity float64
	// Chance estimates how likely the records are one thing.
	Chance float64
	// Tied says that another record fits one of them just as well. It forms a tied pair with that one, among Doubts or Rivals.
	Tied bool
	// Reason says in full sentences why the pair is proposed, and why it was not joined.
	Reason string
}

// Result is what Match found.
type Result struct {
	// Groups are the things that have more than one record, including those of the input.
	Groups [][]int
	// Doubts has at most one pair for any two groups, the likeliest first. There is at most one for every ten
	// records, but small inputs may have three.
	Doubts []Doubt
	// MoreDoubts counts those that did not fit. They move up when others have been answered.
	MoreDoubts int
	// Rivals are the tied pairs that share a record with one of Doubts, and are not among those themselves.
	Rivals []Doubt
	// Ambiguous counts the records that are in no doubt because too many others fit them equally well.
	// Among thousands of equal records, it misses some.
	Ambiguous int
	// Refused are the pairs of Same that were not joined, because of a Different or of MaxGroup.
	Refused []Pair
}

// matcher holds the records in an order that depends only on what they hold.
type matcher struct {
	Input
	records    []record
	position   []int32 // in records, for each record of the input
	sourceOf   []int32 // for each of records, apart from them because the search reads nothing else of most
	sources    []source
	columns    []column
	vocabulary vocabulary
	// nearKm is how far apart the sources usually put one place.
	nearKm float64
	// spread has the weights of the pieces of the record that is being compared, by their numbers.
	spread []float32
	// tallies has one for each of features, by the numbers of two sources.
	features []feature
	tallies  map[[2]int32][]tally
}

type source struct {
	name       string
	duplicates bool
	size       int // without the records that have nothing to compare
}

type record struct {
	at, source int32 // in the input, and in sources
	words      []term
	pieces     []term
	// cells has a number for each column: a text's share of the record's weight, or else the value. NaN is missing.
	cells []float32
	equal []string
	// repeats says that the record before it is the same, in a source with duplicates. The index has only the first of them.
	repeats bool
	// vague says that several records of one source have all its words, and further ones.
	vague      bool
	neighbours []neighbour // by source, and then the most similar first
}

// Match groups the records. It fails only if the context ends.
func Match(ctx context.Context, in Input) (Result, error) {
	m := newMatcher(in)
	if err := m.findNeighbours(ctx); err != nil {
		return Result{}, err
	}
	g := newGroups(m)
	candidates := m.candidates(g)
	if !in.editions {
		m.tallySurePairs(candidates)
	}
	return g.join(candidates), nil
}

func newMatcher(in Input) *matcher {
	m := &matcher{Input: in, nearKm: 10, records: make([]record, len(in.Records)), position: make([]int32, len(in.Records))}
	order := make([]int32, len(in.Records))
	for i := range order {
		order[i] = int32(i)
	}
	slices.SortFunc(order, func(i, j int32) int {
		a, b := &in.Records[i], &in.Records[j]
		if c := slices.Compare(a.Values, b.Values); c != 0 {
			return c
		}
		return cmp.Or(slices.Compare(a.Equal, b.Equal), cmp.Compare(a.Source, b.Source), cmp.Compare(a.ID, b.ID), cmp.Compare(i, j))
	})
	numbers := map[string]int32{}
	for i, at := range order {
		from := &in.Records[at]
		if _, known := numbers[from.Source]; !known {
			numbers[from.Source] = int32(len(m.sources))
			m.sources = append(m.sources, source{name: from.Source, duplicates: in.Duplicates[from.Source]})
		}
		r := record{at: at, source: numbers[from.Source]}
		if i > 0 && in.Duplicates[from.Source] {
			before := &in.Records[order[i-1]]
			r.repeats = before.Source == from.Source && slices.Equal(before.Values, from.Values) && slices.Equal(before.Equal, from.Equal)
		}
		for _, value := range from.Equal {
			r.equal = append(r.equal, folded(value))
		}
		m.records[i], m.position[at], m.sourceOf = r, int32(i), append(m.sourceOf, r.source)
	}
	m.readColumns()
	return m
}

// folded is a text without regard to its case and spacing.
func folded(text string) string { return strings.ToLower(strings.Join(strings.Fields(text), " ")) }

// value is the text of a record in a column.
func (m *matcher) value(r *record, column int) string {
	if values := m.Records[r.at].Values; column < len(values) {
		return strings.TrimSpace(values[column])
	}
	return ""
}
