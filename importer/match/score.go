package match

import (
	"fmt"
	"math"
	"math/bits"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// farApart is the multiple of nearKm from which two places have nothing to do with each other.
const farApart = 20

// focus prepares the comparison of a record with others, and returns what ends it.
func (m *matcher) focus(a *record) (done func()) {
	for _, t := range a.pieces {
		m.spread[t.id] = t.weight
	}
	return func() {
		for _, t := range a.pieces {
			m.spread[t.id] = 0
		}
	}
}

// compare returns the similarity of any two records.
func (m *matcher) compare(a, b *record) float64 {
	defer m.focus(a)()
	return m.withNumbers(a, b, m.withWords(a, b, m.cosine(a, b)))
}

// cosine compares the pieces of the record in focus with another's. A column that only one of them has is left out.
func (m *matcher) cosine(a, b *record) float64 {
	var dot, inA, inB float32
	for _, t := range b.pieces {
		dot += m.spread[t.id] * t.weight
	}
	for i, c := range m.columns {
		if c.kind <= date && has(a.cells[i]) && has(b.cells[i]) {
			inA, inB = inA+a.cells[i], inB+b.cells[i]
		}
	}
	if inA == 0 {
		return float64(dot)
	}
	return min(1, float64(dot)/math.Sqrt(float64(inA*inB)))
}

// withWords refines a cosine. Words that one record adds to the other count little against the pair. It counts
// much more if each has words that the other lacks, as "University of Leeds" and "University of York" do.
func (m *matcher) withWords(a, b *record, cosine float64) float64 {
	x, y := m.explained(a, b), m.explained(b, a)
	return (cosine + 0.7*max(x, y) + 0.3*min(x, y)) / 2
}

// explained is the share of a's words that have a counterpart in b.
func (m *matcher) explained(a, b *record) float64 {
	var found, total float64
	for _, t := range a.words {
		best := 1.0
		if !slices.ContainsFunc(b.words, func(u term) bool { return u.id == t.id }) {
			if !has(b.cells[t.column]) {
				continue
			}
			best = 0
			for _, u := range b.words {
				best = max(best, alike(&m.vocabulary.words[t.id], &m.vocabulary.words[u.id], t.column == u.column))
			}
		}
		found, total = found+best*float64(t.weight), total+float64(t.weight)
	}
	return found / max(total, 1e-9)
}

// mostWords is the share of a record's words below which another record lacks something that matters.
const mostWords = 0.8

// vaguer says whether b has all the words of a and tells more, as "Elkton Toy Museum" does beside "Elkton Museum".
func (m *matcher) vaguer(a, b *record) bool {
	return m.explained(a, b) == 1 && m.explained(b, a) < mostWords
}

// alike says how well two different words can stand for each other.
func alike(v, w *word, sameColumn bool) float64 {
	if len(v.text) > len(w.text) {
		v, w = w, v
	}
	strange, code := bits.OnesCount64(v.letters&^w.letters), v.digits || w.digits
	if strange > 2 {
		return 0
	}
	length := utf8.RuneCountInString(v.text)
	switch {
	case strange == 0 && length >= 4 && strings.Contains(w.text, v.text):
		return 0.85
	case strange == 0 && !v.digits && sameColumn && v.text[0] == w.text[0] && abbreviates(v.text, w.text):
		return 0.7
	case length < 3, code && length < 5:
		return 0
	case code && !strings.ContainsFunc(w.text, unicode.IsLetter) && withinEdits(v.text, w.text, 1):
		return 0.5
	case !code && withinEdits(v.text, w.text, 1+min(length/7, 1)):
		return 0.85
	}
	return 0
}

// abbreviates accepts the beginning of a word, and a few of its letters up to the last, as in "ltd".
func abbreviates(short, long string) bool {
	if strings.HasPrefix(long, short) {
		return true
	}
	for _, r := range short {
		_, rest, found := strings.Cut(long, string(r))
		long = rest
		if !found {
			return false
		}
	}
	return long == ""
}

// withinEdits says whether so many added, dropped, changed or swapped characters turn one word into the other.
func withinEdits(a, b string, edits int) bool {
	x, i := utf8.DecodeRuneInString(a)
	y, j := utf8.DecodeRuneInString(b)
	for i > 0 && j > 0 && x == y {
		a, b = a[i:], b[j:]
		x, i = utf8.DecodeRuneInString(a)
		y, j = utf8.DecodeRuneInString(b)
	}
	if a == b || edits == 0 {
		return a == b
	}
	swapped := strings.HasPrefix(a[i:], b[:j]) && strings.HasPrefix(b[j:], a[:i])
	return withinEdits(a[i:], b[j:], edits-1) || withinEdits(a[i:], b, edits-1) || withinEdits(a, b[j:], edits-1) ||
		swapped && withinEdits(a[i+j:], b[i+j:], edits-1)
}

// withNumbers adds what places, years and quantities say to the similarity of the texts, and lowers it for missing texts.
func (m *matcher) withNumbers(a, b *record, texts float64) float64 {
	var sum, weights, shared, all float64
	for i, c := range m.columns {
		both := has(a.cells[i]) && has(b.cells[i])
		if c.kind <= date {
			all += c.weight
			if both {
				shared += c.weight
			}
		} else {
			agreement, weight := m.agreement(a, b, i)
			if both {
				sum, weights = sum+weight*agreement, weights+weight
			} else {
				sum, weights = sum+weight*texts/10, weights+weight/5 // a little worse than agreeing
			}
		}
	}
	if all > 0 {
		sum, weights = sum+texts*math.Pow(max(shared/all, 0.3), 0.3), weights+1
	}
	return math.Round(max(0, sum/max(weights, 1e-9))*1e4) / 1e4
}

// agreement is 1 for equal numbers, and negative for those that speak against a pair.
func (m *matcher) agreement(a, b *record, column int) (agreement, weight float64) {
	x, y := m.numbers(a, b, column)
	switch m.columns[column].kind {
	case latitude:
		// The slope within nearKm lets the nearer of two namesakes win.
		far := kilometres(a, b, column) / m.nearKm
		return 1 - 0.1*min(far, 1) - 2.4*min(math.Log(max(far, 1))/math.Log(farApart), 1), 0.5
	case year:
		return max(-2, 1-1.5*math.Abs(x-y)), 0.15
	case quantity:
		return max(-0.5, 1-3*math.Sqrt(math.Abs(x-y)/max(math.Abs(x)+math.Abs(y), 1e-30))), 0.1
	}
	return 0, 0
}

// kilometres is the distance between the places whose latitudes are in a column, or NaN.
func kilometres(a, b *record, column int) float64 {
	const radians = math.Pi / 180
	lat1, lat2 := float64(a.cells[column])*radians, float64(b.cells[column])*radians
	north, east := math.Sin((lat1-lat2)/2), math.Sin(float64(a.cells[column+1]-b.cells[column+1])*radians/2)
	return 2 * 6371 * math.Asin(min(1, math.Sqrt(north*north+math.Cos(lat1)*math.Cos(lat2)*east*east)))
}

// describe says how each column compares.
func (m *matcher) describe(a, b *record) string {
	var parts []string
	for i, c := range m.columns {
		inColumn := func(r *record) *record {
			return &record{cells: r.cells, words: slices.DeleteFunc(slices.Clone(r.words), func(t term) bool { return int(t.column) != i })}
		}
		x, y := m.explained(inColumn(a), inColumn(b)), m.explained(inColumn(b), inColumn(a))
		if c.kind > date {
			x, _ = m.agreement(a, b, i)
			y = x
		}
		switch {
		case c.kind == longitude:
		case !has(a.cells[i]) || !has(b.cells[i]):
			parts = append(parts, c.name+" is missing")
		case c.kind == latitude:
			parts = append(parts, fmt.Sprintf("the places are %.1f km apart", kilometres(a, b, i)))
		case min(x, y) == 1:
			parts = append(parts, c.name+" is the same")
		case x+y > 1:
			parts = append(parts, c.name+" is similar")
		case max(x, y) > 0.2 && c.kind <= date:
			parts = append(parts, c.name+" is partly the same")
		default:
			parts = append(parts, c.name+" differs")
		}
	}
	return strings.Join(parts, ", ")
}
