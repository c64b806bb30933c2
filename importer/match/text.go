package match

import (
	"cmp"
	"html"
	"math"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// Only the beginning of a long value is compared.
const (
	maxValueBytes = 1000
	maxWords      = 40
	maxWordRunes  = 40
)

// digitsWeight is how many times a word with digits counts, since a number is often all that tells two things apart.
const digitsWeight = 4

// term is a word or a piece of a word in one record.
type term struct {
	id     uint32
	weight float32
	column int32
}

type word struct {
	text    string
	pieces  []uint32
	letters uint64 // a bit for each character, which quickly shows that two words are unlike
	digits  bool
	// numberForm is as in formOfNumber.
	numberForm string
	count      int
}

// vocabulary numbers the words of all records, and their pieces.
type vocabulary struct {
	wordIDs, pieceIDs map[string]uint32
	words             []word
}

var plainLetters = strings.NewReplacer("ß", "ss", "æ", "ae", "œ", "oe", "ø", "o", "ł", "l", "đ", "d", "ð", "d", "þ", "th", "ı", "i", "ς", "σ")

// wordsOf folds case, accents and punctuation. In scripts without spaces, any two neighbouring characters are a word.
func wordsOf(s string) []string {
	runes := []rune(plainLetters.Replace(strings.ToLower(norm.NFKD.String(html.UnescapeString(s[:min(len(s), maxValueBytes)])))))
	var words []string
	var current []rune
	end := func() {
		if len(current) > 0 {
			words, current = append(words, string(current[:min(len(current), maxWordRunes)])), current[:0]
		}
	}
	for i, r := range runes {
		switch {
		case r >= 0x300 && r < 0x370, r >= 0x591 && r < 0x660 && unicode.IsMark(r), r == '\'', r == '’':
			// The marks of other scripts are not accents, but parts of their letters.
		case unspaced(r):
			end()
			if i+1 < len(runes) && unspaced(runes[i+1]) {
				words = append(words, string(runes[i:i+2]))
			} else if i == 0 || !unspaced(runes[i-1]) {
				words = append(words, string(r))
			}
		case unicode.IsLetter(r), unicode.IsNumber(r), unicode.IsMark(r):
			current = append(current, r)
		case (r == '-' || r == '/' || r == '.') && inCode(runes, i):
			// "PS-LX350" is one word.
		default:
			end()
		}
	}
	end()
	return words[:min(len(words), maxWords)]
}

func unspaced(r rune) bool {
	return r >= 0xe00 && (r >= 0x3099 && r <= 0x30ff || unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Thai, unicode.Lao, unicode.Khmer, unicode.Myanmar))
}

// inCode says whether there is a digit between the spaces around a position, as in a model's number.
func inCode(runes []rune, at int) bool {
	for _, step := range []int{-1, 1} {
		for i := at; i >= 0 && i < len(runes) && runes[i] != ' '; i += step {
			if unicode.IsDigit(runes[i]) {
				return true
			}
		}
	}
	return false
}

// add gives a record the words of one of its values.
func (v *vocabulary) add(r *record, column int, value string) {
	if v.wordIDs == nil {
		v.wordIDs, v.pieceIDs = map[string]uint32{}, map[string]uint32{}
	}
	for _, text := range wordsOf(value) {
		id, known := v.wordIDs[text]
		if !known {
			id = uint32(len(v.words))
			v.wordIDs[text], v.words = id, append(v.words, v.newWord(text))
		}
		if t := (term{id: id, column: int32(column)}); !slices.Contains(r.words, t) {
			r.words = append(r.words, t)
			v.words[id].count++
		}
	}
}

// newWord cuts a word into overlapping pieces of three characters, or of one where a character is a syllable.
func (v *vocabulary) newWord(text string) word {
	w, runes, size := word{text: text, digits: strings.ContainsFunc(text, unicode.IsDigit), numberForm: formOfNumber(text)}, []rune(text), 1
	for _, r := range runes {
		w.letters |= 1 << (r % 61)
	}
	if !unicode.Is(unicode.Han, runes[0]) {
		runes, size = []rune(" "+text+" "), 3
	}
	for i := range len(runes) - size + 1 {
		piece := string(runes[i : i+size])
		id, known := v.pieceIDs[piece]
		if !known {
			id = uint32(len(v.pieceIDs))
			v.pieceIDs[piece] = id
		}
		w.pieces = append(w.pieces, id)
	}
	return w
}

// weigh gives rare words and pieces more weight than common ones, and makes each record's pieces a vector of length 1.
func (m *matcher) weigh() {
	words, counts := m.vocabulary.words, make([]int, len(m.vocabulary.pieceIDs))
	for _, w := range words {
		for _, id := range w.pieces {
			counts[id] += w.count
		}
	}
	rarity := func(count int) float32 {
		return float32(1 + math.Log(float64(len(m.records)+1)/float64(min(count, len(m.records))+1)))
	}
	rarities := make([]float32, len(counts))
	for id, count := range counts {
		rarities[id] = rarity(count)
	}
	m.spread = make([]float32, len(counts))
	var pieces []term
	sizes, sums := make([]float64, len(m.columns)), make([]float64, len(m.columns))
	for i := range m.records {
		r := &m.records[i]
		clear(sizes)
		clear(sums)
		for _, t := range r.words {
			for _, id := range words[t.id].pieces {
				sizes[t.column] += float64(rarities[id] * rarities[id])
			}
		}
		pieces = pieces[:0]
		total := 0.0
		for k, t := range r.words {
			// A long value counts for more than a short one, but not in proportion.
			scale := float32(math.Pow(sizes[t.column], -0.35))
			root := rarity(words[t.id].count) * scale
			r.words[k].weight = root * root
			if words[t.id].digits {
				r.words[k].weight *= digitsWeight
			}
			for _, id := range words[t.id].pieces {
				weight := rarities[id] * scale
				pieces, total = append(pieces, term{id: id, weight: weight}), total+float64(weight*weight)
				sums[t.column] += float64(weight * weight)
			}
		}
		for c, sum := range sums {
			if sum > 0 {
				r.cells[c] = float32(sum / total)
				m.columns[c].weight += sum / total
			}
		}
		r.pieces = unitVector(pieces)
		if slices.ContainsFunc(r.cells, has) && !r.repeats {
			m.sources[r.source].size++
		}
	}
}

func unitVector(terms []term) []term {
	slices.SortFunc(terms, func(a, b term) int { return cmp.Compare(a.id, b.id) })
	terms = slices.Clone(slices.CompactFunc(terms, func(a, b term) bool { return a.id == b.id }))
	var sum float32
	for _, t := range terms {
		sum += t.weight * t.weight
	}
	for i := range terms {
		terms[i].weight /= float32(math.Sqrt(float64(sum)))
	}
	return terms
}
