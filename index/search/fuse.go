package search

import (
	"math"
	"slices"
)

// Scores are mixed, not ranks, because the first match by words may be an exact name or merely one word
// that is meant in another sense. `make bench-recall` measures the result.
const (
	// wordsWeight is what a match of one rare word in a name adds to a similarity of at most 1. The
	// square of the score counts, so one word of a text adds little, and several or a whole name decide.
	wordsWeight = 0.6
	// plainWords is how many words a question has at most. A longer query matches more by chance.
	plainWords = 8
)

// fuse mixes a ranking by words with one by cosine, of which those from minSimilarity on are matches
// by themselves. The values of a question share its cosine, and what has none counts as average.
func (m *matcher) fuse(limit int, byWords, byVector []ranked, minSimilarity float64) []ranked {
	var mean float64 // differs from model to model
	for _, r := range byVector {
		mean += r.score / float64(len(byVector))
	}
	near := make(map[uint32]float64, len(byVector))
	for _, r := range byVector {
		near[r.doc] = (r.score - mean) / max(1-mean, 0.01)
	}
	words := len(slices.DeleteFunc(slices.Clone(m.words), func(w *word) bool { return w.stop }))
	weight := wordsWeight / max(1, float64(words)/plainWords) / math.Pow(m.rarity(1), 2)
	fused, worded := slices.Clone(byWords), map[uint32]bool{}
	for i, r := range fused {
		fused[i].score, worded[r.doc] = near[r.doc]+weight*r.score*r.score, true
	}
	for _, r := range similar(byVector, minSimilarity) {
		r.score = near[r.doc]
		if !worded[r.doc] {
			fused = append(fused, r)
		}
	}
	slices.SortStableFunc(fused, bestFirst)
	return fused[:min(len(fused), limit)]
}

// similar returns the beginning of a ranking by cosine.
func similar(byVector []ranked, minSimilarity float64) []ranked {
	if end := slices.IndexFunc(byVector, func(r ranked) bool { return r.score < minSimilarity }); end >= 0 {
		return byVector[:end]
	}
	return byVector
}
